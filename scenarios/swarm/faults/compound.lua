-- Compound faults: short combinations that independent random faults rarely produce. They run alongside other
-- faults, and each may return a function that undoes it.

local kit = require "toolkit"

local compound = {}

---@type table<string, fuzz.act>
local patterns = {}

-- The cuts of one compound fault, which it ends without ending those of other faults.
---@param c faultline.cluster
---@return fun(kind: string, on: faultline.member, to: faultline.member?) cut
---@return fun() reconnect
local function own_cuts(c)
  local injected = {}
  local function cut(kind, on, to) table.insert(injected, (c:inject(kind, { on = on, to = to }))) end
  local function reconnect()
    for _, fault in ipairs(injected) do fault:undo() end
  end
  return cut, reconnect
end

-- Isolate one or two successive leaders with uncommitted writes, so that the longest log is not the most up to
-- date.
function patterns.uncommitted_tail(swarm)
  local c = swarm.c
  local cut, reconnect = own_cuts(c)
  local round = swarm.round
  spawn(function()
    for _ = 1, random(2) do
      local leader = c:leader()
      if not leader or swarm.round ~= round then return end
      cut("isolate", leader)
      kit.async_writes(c, leader, random(12))
      sleep(random() * E / 2)
      if random(3) == 1 and leader.alive and swarm.round == round then leader:crash() end
      sleep(random(1.0, 4.0) * E)
      if swarm.round == round and random(2) == 1 then reconnect() end
    end
  end)
  return function()
    reconnect()
    kit.revive(c:members { removed = true })
  end
end

-- An isolated candidate raises its term while the others commit in a lower one. Then their leader crashes.
function patterns.hidden_candidate(swarm, m)
  local c = swarm.c
  local cut, reconnect = own_cuts(c)
  local round, leader = swarm.round, c:leader()
  if not leader or leader == m then return end
  at("role:candidate", { member = m, nth = 1 }, function()
    if swarm.round == round then cut("isolate", m) end
  end)
  cut("cut", leader, m)
  spawn(function()
    sleep(random(2.0, 5.0) * E)
    if swarm.round ~= round then return end
    cut("isolate", m)
    kit.async_writes(c, leader, random(5))
    sleep(E / 2)
    if swarm.round ~= round then return end
    if leader.alive then leader:crash() end
    reconnect()
  end)
  return function()
    reconnect()
    kit.revive { leader }
  end
end

-- The up-to-date members crash while a lagging member receives a snapshot.
function patterns.crash_during_snapshot(swarm, m)
  local c = swarm.c
  local cut, reconnect = own_cuts(c)
  local round, leader, crashed = swarm.round, c:leader(), {}
  if not leader or leader == m then return end
  cut("isolate", m)
  spawn(function()
    kit.async_writes(c, leader, random(20, 60))
    sleep(random(1.0, 3.0) * E)
    if swarm.round ~= round then return end
    at("after:receive SnapshotChunk", { member = m, nth = random(2) }, function()
      if swarm.round ~= round then return end
      if random(2) == 1 then m:disk { stall = random(1.0, 4.0) * E } end
      local peers = kit.others(c:members { removed = true }, m)
      crashed = kit.filter(peers, function(other) return kit.is_active(other) and random(4) > 1 end)
      kit.crash(crashed)
    end)
    reconnect()
  end)
  return function()
    reconnect()
    kit.revive(crashed)
  end
end

-- A member with an apply backlog becomes a transfer target or loses its leader.
function patterns.apply_backlog(swarm, m)
  local c, round = swarm.c, swarm.round
  local cut, reconnect = own_cuts(c)
  m:slow(choose { 1000, 100000 }, "apply")
  spawn(function()
    if random(2) == 1 and offers("change") then
      local fresh = c:add_member { learner = true, start = false }
      if fresh then spawn(function() c:remove_member(fresh) end) end
    end
    if swarm.round ~= round then return end
    if random(2) == 1 and offers("transfer") then
      if m.member_id then c:move_leader(m) end
    else
      local leader = c:leader()
      if leader and leader ~= m then cut("isolate", leader) end
    end
  end)
  return function()
    m:slow(1, "apply")
    reconnect()
  end
end

-- Override a link's options, by default with the run's own, and remember it: c:network no longer affects it.
---@param swarm swarm.state
---@param from faultline.member
---@param to faultline.member
---@param options faultline.network_options?
function compound.override_link(swarm, from, to, options)
  swarm.c:link(from, to, options or swarm.world.network)
  swarm.bent[from.id .. " " .. to.id] = { from, to }
end

-- Drop the leader's whole in-flight window to one follower.
function patterns.drop_window(swarm, m)
  local c, leader = swarm.c, swarm.c:leader()
  if not leader or leader == m then return end
  c:link(leader, m, { loss = 1 })
  swarm.late[#swarm.late + 1] = { leader, m }
  spawn(function()
    sleep(random() * E)
    compound.override_link(swarm, leader, m)
  end)
end

-- Delay one message type on a link so that later messages, which use the options `usual`, overtake it. Returns a
-- function that ends the fault.
---@param swarm swarm.state
---@param from faultline.member
---@param to faultline.member
---@param kind string
---@param delay faultline.delay
---@param usual faultline.network_options?
---@return fun()
function compound.delay_messages(swarm, from, to, kind, delay, usual)
  local c, round, is_over = swarm.c, swarm.round, false
  at("before:send " .. kind, { member = from, peer = to }, function()
    is_over = is_over or swarm.round ~= round -- The cluster has been healed.
    if is_over then return end
    c:link(from, to, { latency = delay, reorder = 1 })
    spawn(function()
      sleep(0.1*ms) -- The message is in flight by then.
      if not is_over then compound.override_link(swarm, from, to, usual) end
    end)
  end)
  return function()
    is_over = true
    compound.override_link(swarm, from, to)
  end
end

local responses = { "MsgAppResp", "MsgHeartbeatResp", "MsgVoteResp", "MsgPreVoteResp", "MsgReadIndexResp" }

-- Deliver responses long after their requests have timed out.
function patterns.late_responses(swarm, m)
  local kind, undos = choose(responses), {}
  for i, other in ipairs(kit.others(swarm.c:members { removed = true }, m)) do
    undos[i] = compound.delay_messages(swarm, m, other, kind, { 0, 4 * E })
  end
  return kit.together(undos)
end

local all = {
  patterns.uncommitted_tail, patterns.uncommitted_tail, patterns.hidden_candidate, patterns.crash_during_snapshot,
  patterns.apply_backlog, patterns.drop_window, patterns.late_responses,
}

-- Inject a random compound fault involving `m`.
---@type fuzz.act
function compound.inject(swarm, m) return choose(all)(swarm, m) end

return compound
