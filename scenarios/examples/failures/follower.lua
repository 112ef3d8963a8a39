-- follower.lua: a minority of followers fails, and the cluster keeps serving.
scenario "a follower loses power" { seeds = 10, run = function(c)
  local leader = c:await_leader()
  local follower = c:followers()[1]
  local client = c:client { endpoints = leader }
  if offers("leases") then
    local lease = client:grant(5*s)
    lease:auto(true) -- Renew it in the background.
    expect(client:put("owner", "a", { lease = lease }))
  end

  follower:power_off()
  expect(client:put("color", "red"), "two of three members accept a write")
  sleep(10*s)
  if offers("leases") then expect(client:get("owner") == "a", "the renewed lease outlives its TTL") end

  follower:restart()
  c:await_healthy()
  expect(c:client { endpoints = follower }:get("color") == "red", "the follower catches up")
end }
