-- majority.lua: a majority fails, and the cluster refuses writes until a quorum returns.
scenario "a majority loses power" { seeds = 10, run = function(c)
  local survivor = c:await_leader()
  local followers = c:followers()
  local client = c:client { endpoints = survivor, timeout = 2*s }
  expect(client:put("color", "red"))
  if offers("leases") then expect(client:put("owner", "a", { lease = client:grant(5*s) })) end

  for _, follower in ipairs(followers) do follower:power_off() end
  expect(not client:put("size", "large"), "one of three members accepts no write")
  sleep(10*s)

  for _, follower in ipairs(followers) do follower:restart() end
  c:await_leader()
  expect(client:get("color") == "red", "the acknowledged write survives")
  if not offers("leases") then return end

  expect(client:get("owner") == "a", "the lease outlasts an outage of twice its TTL")
  eventually(function() return client:get("owner") == nil end, { within = 10*s })
end }
