-- SPDX-License-Identifier: Apache-2.0
-- Runs for raft_trace.py. Those of tla.lua are short, because TLC is slow.
local function case(name, options, body)
  options.run = function(c)
    c:await_converged()
    local followers = c:followers()
    body(c, c:leader(), followers[1], followers[2])
    sleep(300*ms)
  end
  scenario(name)(options)
end

local function put(c, m) return c:client { endpoints = m, timeout = 300*ms }:put("k", "v") end

for name, is_guarded in pairs { ["elections"] = false, ["elections with PreVote"] = true } do
  case(name, {
    cluster = { members = 4, pre_vote = is_guarded, check_quorum = is_guarded, election = 500*ms,
                async_storage = true },
    network = { latency = { 1*ms, 60*ms }, loss = 0.1, duplicate = 0.2, reorder = 0.5 },
    disk = { sync = { 1*ms, 60*ms } },
  }, function(c)
    local load = c:load { rate = 8, mix = { put = 1 } }
    for _ = 1, 4 do
      local victim = choose { c:leader() or c[1], choose(c:members { removed = true }) }
      for _, m in ipairs(c:members { removed = true }) do
        if m ~= victim then
          c:hold(victim, m)
          c:hold(m, victim)
        end
      end
      sleep(random(0.5, 1.5))
      c:heal()
      sleep(0.5)
    end
    load:stop()
  end)
end

case("rivals", { cluster = { pre_vote = false, check_quorum = false } }, function(c)
  c:inject("drop", { type = { "MsgVoteResp", "MsgHeartbeat" } })
  c:inject("hold", { type = "MsgVote" })
  sleep(5*s)
  c:heal()
  c:await_converged()
end)

case("changes", { cluster = { strict_reconfig = false } }, function(c, leader, follower, other)
  local learner = c:add_member { learner = true }
  c:await_converged()
  follower:crash()
  follower:restart()
  c:await_converged()
  c:promote(learner)
  c:update_member(follower)
  c:remove_member(other)
  if other.alive then other:crash() end
  other:wipe()
  c:add_member { on = other }
  put(c, leader)
end)

case("overwritten change", { cluster = { strict_reconfig = false } }, function(c, leader)
  c:inject("drop", { on = leader, type = "MsgApp" })
  spawn(function() local _ = c:add_member { learner = true, start = false, within = 1*s } end)
  sleep(200*ms)
  c:isolate(leader)
  c:await_leader { other_than = leader }
  c:heal()
  sleep(1*s)
  c:remove_member(leader)
end)

for _, fault in ipairs { "crash", "power_off" } do
  case(fault, { disk = { sync = { 5*ms, 40*ms } }, cluster = { pre_vote = false } }, function(c)
    local load = c:load { rate = 20, mix = { put = 1 } }
    for _ = 1, 6 do
      local m = choose(c:members { removed = true })
      local term = m.term
      if random() < 0.5 then
        c:isolate(m)
        eventually(function() return m.term > term end, { every = 2*ms })
      end
      m[fault](m)
      m:restart()
      c:heal()
      sleep(random())
    end
    load:stop()
  end)
end

-- --- what the specification lacks ---

case("joint consensus", {}, function(c) sleep(5*s) c:change_members { add = 2 } end)
case("starts with learners", { cluster = { learners = 1 } }, function() end)

case("installation of a snapshot", {
  cluster = { snapshot_entries = 5, catchup_entries = 1 },
  network = { tcp = false }, -- TCP would deliver the entries after the cut.
}, function(c, leader, follower)
  c:isolate(follower)
  for _ = 1, 12 do put(c, leader) end
  c:heal()
  c:await_converged()
end)

for name, has_election in pairs { ["lost state"] = true, ["lost state: entries"] = false } do
  case(name, { tolerance = "lossy" }, function(c, leader, follower, other)
    local image = follower:image()
    if has_election then c:move_leader(other) end
    put(c, leader)
    c:await_converged()
    follower:crash()
    follower:restart { image = image }
  end)
end
