-- The leader proposes a lease's remaining time, and renews the lease before it has applied that checkpoint. The next
-- leader goes by the checkpoint. See reports/checkpoint-after-renewal.md.
scenario "a lease is renewed while its checkpoint is in flight" {
  seeds = 10,
  -- Rare heartbeats make five idle minutes cheap. With its default logger, 3.4 panics on the checkpoint flag.
  cluster = { lease_checkpoint = true, heartbeat = 1*s, election = 5*s, args = "--logger=zap" },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local lease = assert(c:client { endpoints = leader }:grant(5*min + 10*s))
    sleep(5*min - 1*s)
    for _, m in ipairs(c:followers()) do m:disk { stall = 2.5*s } end
    sleep(2*s)
    expect(lease:keepalive())
    sleep(1*s)
    expect(c:move_leader(c:followers()[1]))
    sleep(1*s)
    lease:ttl()
  end,
}
