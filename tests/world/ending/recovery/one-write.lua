scenario "one write" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  c:client():put("k", "v")
end }
