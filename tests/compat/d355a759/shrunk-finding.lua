-- Violates "history", which checks that client operations are linearizable.
-- stale result: client 1's read returned revision 114, but revision 116 had been seen before
-- it was called
--
-- Shrunk from scenarios/examples/10-random.lua, "example: a nemesis
-- for a minute", seed 9:
-- 16 actions → 2, 3 members → 3, 14.0 s → 5.7 s.
-- 97 of 100 other seeds also fail; without the faults, 0 of 20.
-- A plain run has 2 seeds, and meets the failure with 99% probability.
--
--   faultline run shrunk.lua --seed 9

scenario "shrunk: example: a nemesis for a minute" {
  cluster = { members = 3, read = "lease" },
  seeds = 2,
  intends = { "expired_wait", "idle_fault" },
  run = function(c)
    c:load { rate = 50 }
    local leader = c:await_leader()
    local follower1 = c:followers()[1]
    local follower2 = c:followers()[2]
    sleep(2*s)
    c:inject("partition", { on = { follower2, follower1 }, to = { leader } })
    sleep(3*s)
  end,
}
