-- m3 misses a write, and then takes one. On quorum.py both get the same version, so the second is lost.
scenario "a member that was cut off takes a write" { seeds = 2, run = function(c)
  c:await_healthy()
  c:isolate(c[3])
  expect(c:client { endpoints = c[1] }:put("color", "yellow"))
  c:heal()
  expect(c:client { endpoints = c[3] }:put("color", "purple"))
  c:client { endpoints = c[2] }:get("color")
end }
