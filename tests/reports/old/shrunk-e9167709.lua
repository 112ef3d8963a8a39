-- Violates "expect", which checks that the scenario's own expectations hold.
-- expected color == "blue" (found color = "red")
--
-- Shrunk from stale.lua, "a local read is fresh", seed 1:
-- 7 actions → 7, 3 members → 3, 3.2 s → 3.2 s.
-- The script already is the regression test, so it is kept whole.
-- 100 of 100 other seeds also fail.
-- A plain run has 1 seed, and meets the failure with 99% probability.
--
--   faultline run shrunk-e9167709.lua --seed 1

regression {
  seeds = 1,
  assertion = "expect(color == \"blue\")",
}

-- The scenarios whose results, known findings, trace and shrunk test release 0.15.0 wrote.
scenario "a local read is fresh" { strict = true, seeds = 2, run = function(c)
  local old = c:await_leader()
  c:client():put("color", "red")
  c:isolate(old)
  local new = c:await_leader { other_than = old }
  c:client { endpoints = new }:put("color", "blue")
  local color = c:client { endpoints = old }:get("color", { serializable = true })
  expect(color == "blue")
end }

scenario "a leader is elected" { strict = true, seeds = 5, run = function(c)
  c:await_leader()
  record("election_time", now())
  expect(c:client():put("color", "red"))
end }
