-- The final reads ask all members at one instant, and only the first lacks the value.
scenario "one copy is lost" { run = function(c)
  c:await_healthy()
  expect(c:client { endpoints = c[2] }:put("color", "purple"))
  c[1]:crash()
  c[1]:disk { remove = true, file = "/state" }
  c[1]:restart()
end }
