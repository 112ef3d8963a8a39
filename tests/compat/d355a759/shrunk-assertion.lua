-- Violates "expect", which checks that the scenario's own expectations hold.
-- expected c:client { endpoints = old }:get("color", { serializable = true }) == "blue" (found
-- c:client { endpoints = old }:get("color", { serializable = t = "red", c = cluster, old = m2)
--
-- Shrunk from stale.lua, "a local read is fresh", seed 1:
-- 7 actions → 7, 3 members → 3, 3.2 s → 3.2 s.
-- The script already is the regression test, so it is kept whole.
-- 100 of 100 other seeds also fail.
-- A plain run has 1 seed, and meets the failure with 99% probability.
--
--   faultline run shrunk-assertion.lua --seed 1

regression {
  seeds = 1,
}

scenario "a local read is fresh" { seeds = 1, run = function(c)
  local old = c:await_leader()
  c:client():put("color", "red")
  c:isolate(old)
  c:client { endpoints = c:await_leader { other_than = old } }:put("color", "blue")
  expect(c:client { endpoints = old }:get("color", { serializable = true }) == "blue")
end }
