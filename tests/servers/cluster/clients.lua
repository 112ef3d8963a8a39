-- The failures in which ten real kube-schedulers were observed (README.md).
local function failure(name, mode, members, fault)
  scenario(name) { failure_mode = mode, cluster = { members = members }, network = { tcp = true }, seeds = 11,
    run = function(c)
      c:await_healthy()
      c:measure_failure(function() fault(c, c:await_leader(), c:followers()) end)
    end,
  }
end

local function lose_power(lost, duration)
  for _, m in ipairs(lost) do m:power_off() end
  sleep(duration)
  for _, m in ipairs(lost) do m:restart() end
end

failure("the leader loses power for 8 s", "leader", 3, function(_, leader) lose_power({ leader }, 8*s) end)

failure("the leader is cut off for 8 s", "partition", 3, function(c, leader)
  c:isolate(leader)
  sleep(8*s)
  c:heal()
end)

failure("two of five lose power for 15 s", "site", 5, function(_, leader, followers)
  lose_power({ leader, followers[1] }, 15*s)
end)

failure("a majority loses power for 8 s", "majority", 3, function(_, _, followers) lose_power(followers, 8*s) end)

-- In the second trial, a machine was silent for 25 or 62 s.
for _, role in ipairs { "leader", "follower" } do
  failure(("the %s's machine is silent"):format(role), role, 3, function(_, leader, followers)
    lose_power({ role == "leader" and leader or followers[1] }, choose_evenly("silence", { 25*s, 62*s }))
  end)
end
