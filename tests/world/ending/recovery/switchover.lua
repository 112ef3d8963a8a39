scenario "a former primary restarts" { run = function(c)
  c:await_healthy()
  expect(c:client { endpoints = c[1] }:put("primary", "m2"))
  c:await_leader { other_than = c[1] }
  expect(c:client { endpoints = c[2] }:put("k", "v"))
  c[1]:crash()
  c[1]:restart()
end }
