-- A renewal waits until its checkpoint is committed. The lease expires meanwhile, and its revocation follows that
-- checkpoint. See reports/renewal-behind-checkpoint.md.
scenario "a lease expires while its renewal waits for a checkpoint" {
  seeds = 2, needs = { "processes" },
  -- Rare heartbeats make five idle minutes cheap. With its default logger, 3.4 panics on the checkpoint flag.
  cluster = { lease_checkpoint = true, heartbeat = 1*s, election = 5*s, args = "--logger=zap" },
  run = function(c)
    c:await_healthy()
    local lease = assert(c:client { endpoints = c:leader(), timeout = 20*s }:grant(5*min + 10*s))
    sleep(5*min + 7*s)
    for _, m in ipairs(c:followers()) do m:disk { stall = param("stall", 4*s) } end
    lease:keepalive()
    sleep(5*s)
    lease:ttl()
  end,
}
