-- Unless checkpoints are persisted, a restart makes one member forget them. As the leader, it then sees nothing to
-- clear at a renewal, and its successor goes by the old checkpoint. See reports/checkpoint-after-renewal.md.
scenario "a lease is renewed by a leader that has forgotten its checkpoint" {
  seeds = 10,
  cluster = { lease_checkpoint = true, heartbeat = 1*s, election = 5*s, args = "--logger=zap" },
  run = function(c)
    c:await_healthy()
    local client, forgetful = c:client { endpoints = c:leader() }, c:followers()[1]
    local lease = assert(client:grant(6*min))
    sleep(5*min + 2*s)
    expect(client:put("k", "v")) -- The restart will not replay the entries up to here.
    sleep(500*ms)
    forgetful:crash()
    forgetful:restart()
    c:await_healthy()
    expect(c:move_leader(forgetful))
    sleep(1*s)
    expect(lease:keepalive())
    expect(c:move_leader(c:followers()[1]))
    sleep(1*s)
    lease:ttl()
  end,
}
