-- Stage 3: persistence. Members crash and recover from their disks.

local function trial(name, run)
  scenario(name) { tags = { "tutorial" }, seeds = 100, cluster = { members = 3 }, run = run }
end

trial("all crash, and what was acknowledged is there", function(c)
  local cli = c:client()
  cli:put("answer", "42")
  for _, m in ipairs(c:members()) do m:crash() end
  for _, m in ipairs(c:members()) do m:restart() end
  expect(cli:get("answer") == "42", "an acknowledged write survives a crash of all members")
end)

local function restart(m)
  if not m.alive then m:restart() end
end

trial("members die as they vote", function(c)
  for _ = 1, 5 do
    local leader = c:await_leader()
    at("after:send MsgVoteResp", { nth = 1 }, function(m)
      m:crash()
      spawn(function()
        sleep(random(0.0, 0.1))
        restart(m)
      end)
    end)
    if leader.alive then leader:crash() end
    sleep(random(0.0, 3.0))
    restart(leader)
  end
end)

trial("members die under load", function(c)
  c:load { clients = random(2, 10), keys = 3, timeout = 2*s }
  for _ = 1, 8 do
    sleep(random(0.0, 2.0))
    local m = random(2) == 1 and c:leader() or choose(c:members())
    m:power_off()
    sleep(random(0.0, 3.0))
    m:restart()
  end
end)
