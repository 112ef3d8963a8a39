scenario "a reliable member restarts" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  for _ = 1, 20 do expect(c:client():get("k") == "v") end
  c[1]:crash()
  c[1]:restart()
end }
