scenario "a local read is fresh" { seeds = 1, run = function(c)
  local old = c:await_leader()
  c:client():put("color", "red")
  c:isolate(old)
  c:client { endpoints = c:await_leader { other_than = old } }:put("color", "blue")
  expect(c:client { endpoints = old }:get("color", { serializable = true }) == "blue")
end }
