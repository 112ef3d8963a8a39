scenario "a put on an isolated leader" { run = function(c)
  local old = c:await_leader()
  local cli = c:client { endpoints = old }
  c:followers()[1]:clock { jump = 1*s }
  c:isolate(old)
  expect(cli:put("a", "1"))
end }
