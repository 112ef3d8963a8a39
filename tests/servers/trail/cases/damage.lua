-- The damage shares its instant with a power loss and a cut, and harmless cuts follow.
local damage = param("damage", "wipe")

scenario "damage long before an assertion" { run = function(c)
  c:await_healthy()
  local m = c[1]
  if damage == "lie" then m:disk { lie = true } end
  expect(c:client { endpoints = m }:put("color", "purple"))

  sleep(1*s)
  m:power_off()
  if damage == "lie" then m:disk { lie = false } end
  if damage == "wipe" then m:wipe() end
  if damage == "remove" then m:disk { remove = true, file = "/state" } end
  m:restart()

  for round = 1, 12 do
    c:isolate(c[2 + round % 2])
    sleep(100*ms)
    c:heal()
  end
  expect(false)
end }
