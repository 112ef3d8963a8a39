-- The final reads wait for a lease that is nearly due. The restart renews it, so it outlasts the 40 s of the probes.
scenario "a lease is left at the end" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local client = c:client()
  expect(client:put("k", "v", { lease = client:grant(45*s) }))
  sleep(40*s)
  c[1]:crash()
  c[1]:restart()
end }
