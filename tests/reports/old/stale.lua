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
