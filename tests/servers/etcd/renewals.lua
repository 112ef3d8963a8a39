-- The client's stream of renewals requires a leader for as long as it lasts, like that of etcd's Go client.
scenario "a lease survives the isolation of the member that renews it" {
  run = function(c)
    c:await_healthy()
    local victim, other = table.unpack(c:followers())
    local lease = c:client { endpoints = other }:grant(10*s)
    local client = c:client()
    c:cut(client, { c:leader(), other }) -- So the renewals start on the victim.
    client:lease(lease.id):auto(true)
    sleep(1*s)
    c:heal()
    sleep(2.5*s) -- Just after a renewal, which leaves no time for the next one to wait for its timeout.
    c:isolate(victim)
    sleep(13*s)
    expect(lease:ttl())
  end,
}
