-- The flaw is the election timeout of 5 s. With 1 s, the scenario holds.
scenario "writes resume within 4.5 s of the leader's crash" {
  cluster = { election = 5*s }, run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:followers(), timeout = 300*ms }
  c:leader():crash()
  local crashed = now()
  eventually(function() return cli:put("k", "v") end)
  expect(now() - crashed < 4.5*s)
end }
