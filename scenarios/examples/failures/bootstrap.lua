-- bootstrap.lua: the members disagree about their cluster, and the operator starts again.
scenario "a bootstrap fails" { seeds = 10, cluster = { start = "none" }, run = function(c)
  if not offers("token") then not_applicable("needs a token that keeps clusters apart") end
  c:bootstrap { member = { [2] = { token = "typo" }, [3] = { token = "other" } } }
  local client = c:client { timeout = 5*s }
  expect(not client:put("color", "blue"), "members with different tokens accept no write")
  if offers("leases") then expect(not client:grant(5*s), "and grant no lease") end

  for _, member in ipairs(c:members()) do
    member:crash()
    member:wipe()
  end
  c:bootstrap { token = "second" }
  c:await_healthy()

  expect(client:get("color") == nil, "nothing remains of the first attempt")
  if not offers("leases") then return end

  expect(client:put("owner", "a", { lease = client:grant(5*s) }))
  eventually(function() return client:get("owner") == nil end, { within = 10*s })
end }
