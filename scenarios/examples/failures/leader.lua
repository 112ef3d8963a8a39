-- leader.lua: the leader fails, and its successor keeps the writes and extends the leases.
scenario "the leader crashes" { seeds = 10, run = function(c)
  local old = c:await_leader()
  local client = c:client { endpoints = c:followers() }
  if offers("leases") then expect(client:put("owner", "a", { lease = client:grant(5*s) })) end -- Nobody renews it.
  sleep(3*s)
  expect(client:put("color", "red"))

  old:crash()
  c:await_leader { other_than = old }
  expect(client:get("color") == "red", "the acknowledged write survives")
  if not offers("leases") then return end

  sleep(3*s)
  expect(client:get("owner") == "a", "the new leader starts the TTL again")
  eventually(function() return client:get("owner") == nil end, { within = 10*s })
end }
