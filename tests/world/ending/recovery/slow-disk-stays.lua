scenario "a member restarts with a disk that stays slow" { run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  c:measure_failure(function()
    c[3]:disk { sync = 20*ms }
    c[3]:crash()
    c[3]:restart()
  end)
end }
