-- A leader that is stuck in fdatasync still expires leases, and revokes one that its successor renews.
-- https://github.com/etcd-io/etcd/issues/15247
scenario "a lease is renewed while the old leader's disk stalls" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local client = c:client { endpoints = c:followers()[1] }
    local lease = client:grant(5*s)
    expect(client:put("k", "v", { lease = lease }))
    client:watch("k")
    old:disk { stall = 7*s }
    client:put("other", "v") -- Blocks the leader in its next sync.
    sleep(2.5*s)
    lease:auto(true)
    sleep(6*s)
  end,
}
