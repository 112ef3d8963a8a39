-- Membership sequences: interrupted changes, demoted leaders and replaced machines.

local faults = require "faults"
local compound = require "faults.compound"
local setup = require "sequences.setup"
local sides = require "sides"

-- The old majority is partitioned as a joint change begins; neither configuration may decide alone. This counts in
-- `swarm.moves`, because clients with fixed endpoints lose a member.
---@type swarm.sequence
local function partitioned_joint_change(swarm, leader)
  local c, E = swarm.c, swarm.world.cluster.election
  local old = setup.others(setup.voters(c), leader)
  if #old ~= 2 or not setup.may_change(swarm, "joint") then return false end
  local fresh = c:change_members { learners = 2 }
  if not fresh then return false end
  sleep(3 * E)
  local is_over, is_together = false, random(3) > 1
  at("after:apply ConfChange", { member = leader }, function()
    -- Without the leader, the remaining members could never finish the change (core/member/README.md §2.9).
    if is_over or leader.role ~= "leader" then return end
    is_over = true
    if is_together then -- The old voters may hold an election before they apply the joint configuration.
      for _, m in ipairs(old) do m:slow(choose { 1000, 10000, 100000 }, "apply") end
      leader:stall { timer = random(3.0, 8.0) * E } -- Keep the leader from stepping down.
      c:partition({ leader, table.unpack(fresh) }, old)
    else
      for _, m in ipairs(old) do c:isolate(m) end
    end
  end)
  swarm.moves = swarm.moves + 1
  local rest = setup.probe_stale_reads(c, old, { leader })
  setup.command(swarm, function()
    c:change_members { promote = fresh, remove = is_together and old or { old[1] } }
  end)
  sleep(random(2.0, 8.0) * E)
  is_over = true
  rest()
  if random(2) == 1 and leader.alive then leader:crash() end
  sleep(random(1.0, 6.0) * E)
  for _, m in ipairs(old) do m:slow(1, "apply") end
  compound.revive(c:members())
end

-- A change must complete without other writes to drive it, and a demoted leader must transfer leadership.
---@type swarm.sequence
local function change_while_idle(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 4 or not setup.may_change(swarm, "joint") then return false end
  setup.pause_clients(swarm)
  c:network { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0 } -- MsgTimeoutNow is sent only once.
  sleep(7*s + 3 * E)
  swarm.moves = swarm.moves + 1
  local change = choose { { remove = { m } }, { demote = { leader } }, {} }
  local t = now()
  local done, err
  if next(change) then
    done, err = c:change_members(change)
  else -- The leader must respond before it exits; the `reply` checker verifies this.
    done, err = c:remove_member(leader)
  end
  expect(done or err.code ~= "timeout", "a membership change completes in an idle cluster")
  expect(now() - t < 5*s, "the membership change needs no retry")
  if done and change.demote then c:await_leader { other_than = leader, within = E / 2 + 100*ms } end
  sleep(3 * E)
  setup.resume(swarm)
end

-- A demoted leader must not count itself when committing, even while one voter is slow.
---@type swarm.sequence
local function demoted_leader(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or not setup.may_change(swarm, "joint") then return false end
  c:network { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0 }
  swarm.moves = swarm.moves + 1
  local is_over = false
  at("after:apply ConfChange", { member = leader }, function()
    if is_over then return end
    if m.alive then m:disk { stall = E / 2 } end
    compound.async_writes(c, leader, 5)
  end)
  c:change_members { demote = { leader } }
  sleep(2 * E)
  is_over = true
  c:network(swarm.world.network)
end

---@param swarm swarm.state
---@param m faultline.member
local function remove_member(swarm, m)
  eventually(function()
    local done, err = swarm.c:remove_member(m)
    return done or err.code == "member not found"
  end, { within = 30 * swarm.world.cluster.election + 30*s })
end

-- Re-add a removed machine at the same address under a new id, once or twice.
---@param swarm swarm.state
---@param m faultline.member
local function add_again(swarm, m)
  local c, within = swarm.c, { within = 30 * swarm.world.cluster.election + 60*s }
  setup.clean_network(swarm) -- Message loss could fail the health check for adding members.
  for i = 1, random(2) do
    if i > 1 then
      remove_member(swarm, m)
      eventually(function() return not m.alive end, within)
      m:wipe()
    end
    eventually(function() return m.alive or (c:add_member { on = m, within = 10*s }) end, within)
  end
  setup.set_network(swarm, swarm.world.network)
end

-- Replace a dead member, on the same machine or a new one.
---@type swarm.sequence
local function replace_dead_member(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or not setup.may_change(swarm, "change") then return false end
  for _, other in ipairs(c:members()) do
    if not other.alive then return false end
  end
  swarm.moves = swarm.moves + 1
  m:crash()
  sleep(2 * E)
  remove_member(swarm, m)
  if random(2) == 1 or not offers("model") then return c:add_member {} end
  m:wipe()
  add_again(swarm, m)
end

-- A re-added machine asks for its id from a member that missed its removal.
---@type swarm.sequence
local function rejoin_through_stale_peer(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 4 or not (offers("model") and setup.may_change(swarm, "change")) then return false end
  local late = choose(setup.others(setup.voters(c), leader, m))
  swarm.moves = swarm.moves + 1
  c:isolate(late)
  if c:remove_member(m) then
    eventually(function() return not m.alive end, { within = 30 * E + 30*s })
    m:wipe()
    c:heal()
    for _, other in ipairs(c:members { removed = true }) do
      if other ~= m and other ~= late then
        c:cut(other, late)
        c:cut(late, other)
      end
    end
    c:add_member { on = m }
  end
end

-- A promoted learner's vote is needed before it has applied the promotion.
---@type swarm.sequence
local function unaware_voter(swarm, leader, _, prober)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) > 5 or not setup.may_change(swarm, "change") then return false end
  local m = c:add_member { learner = true }
  if not m then return end
  sleep(6*s + 3 * E)
  if random(2) == 1 then m:slow(1000000, "apply") else c:cut(leader, m) end
  local is_over, is_late, is_crashing = false, false, false
  at("after:apply ConfChange", {}, function(first)
    if is_over or first == m then return end
    is_over = true
    local index = leader.commit
    spawn(function()
      -- The others request its vote only after applying the change.
      for _, other in ipairs(setup.others(setup.voters(c), leader, m)) do
        while other.alive and other.applied < index and not is_late do sleep(1*ms) end
      end
      is_crashing = not is_late
      if is_crashing then setup.crash_to_quorum(swarm, prober, leader, m) end
      is_crashing = false
    end)
  end)
  setup.command(swarm, function() c:promote(m) end)
  sleep(2 * E)
  c:await_leader { within = 20 * E + 5*s }
  is_over, is_late = true, true
  while is_crashing do sleep(1*ms) end -- It lists the members before crashing any.
  m:slow(1, "apply")
end

-- So many members fail after an addition that the quorum needs the new member, which has not joined yet.
---@type swarm.sequence
local function joiner_in_quorum(swarm)
  local c, E, up = swarm.c, swarm.world.cluster.election, setup.voters(swarm.c)
  if #up < 3 or #up ~= #c:members { removed = true } or not setup.may_change(swarm, "change") then return false end
  setup.quiesce(swarm)
  local fresh, left = c:add_member { start = false, within = 5*s }, {}
  if fresh then
    local needed_count = #sides.bare_quorum(c, { fresh, table.unpack(shuffle(up)) }) - 1
    for i, other in ipairs(up) do
      if i <= needed_count then left[i] = other elseif other.alive then other:crash() end
    end
    c:start(fresh)
    left[#left + 1] = fresh
    eventually(function()
      return (c:client { endpoints = left, timeout = 2*s }:put("needed", "x"))
    end, { within = 60*s + 60 * E, every = 1*s })
    compound.revive(up)
    sleep(6*s + E)
    eventually(function()
      local done, err = c:remove_member(fresh)
      return done or err.code == "member not found"
    end, { within = 60*s + 30 * E, every = E })
  end
  setup.resume(swarm)
end

-- Adding a voter to a bare quorum must be rejected.
---@type swarm.sequence
local function unsafe_add(swarm, leader)
  local c, E = swarm.c, swarm.world.cluster.election
  local up = setup.voters(c)
  if #up < 3 or #up % 2 == 0 or not setup.may_change(swarm, "change") then return false end
  if not setup.all_running(c, up) then return false end
  local down = {}
  for _, m in ipairs(setup.others(up, leader)) do
    if #down < c:spare(#up) then down[#down + 1] = m end
  end
  for _, m in ipairs(down) do m:crash() end
  sleep(random(6.0, 9.0) + 2 * E) -- A member counts as down after 5 s of silence.
  local done, err
  for _ = 1, 3 do -- A corrupted frame resets the connection that would have carried the refusal.
    done, err = c:add_member {}
    if done or err.code ~= "timeout" or swarm.world.network.corrupt == 0 then break end
  end
  for _, m in ipairs(down) do -- Undoing an earlier fault may have restarted it.
    if m.alive then return compound.revive(down) end
  end
  expect(not done and err.code ~= "timeout", "a bare quorum rejects a new voter")
  compound.revive(down)
end

-- Removing a healthy member from a bare quorum must be rejected.
---@type swarm.sequence
local function unsafe_remove(swarm, leader)
  local c = swarm.c
  local up = setup.voters(c)
  local network = swarm.world.network -- Removing a briefly disconnected member is allowed.
  if network.corrupt > 0 or network.queue < 4096 then return false end
  if #up < 3 or #up % 2 == 0 or not setup.may_change(swarm, "change") then return false end
  if not setup.all_running(c, up) then return false end
  local down, healthy = {}, nil
  for _, m in ipairs(setup.others(up, leader)) do
    if #down < c:spare(#up) then down[#down + 1] = m else healthy = m end
  end
  healthy = healthy or leader
  for _, m in ipairs(down) do m:crash() end
  setup.quiesce(swarm) -- A member counts as down after 5 s of silence.
  local done = c:remove_member(healthy)
  for _, m in ipairs(down) do -- Undoing an earlier fault may have restarted it.
    if m.alive then done = nil end
  end
  expect(not done, "a bare quorum rejects the removal of a healthy member")
  compound.revive(down)
  setup.resume(swarm)
end

-- A removal shrinks the quorum so that a pending entry has enough replicas. It must commit without another write.
---@type swarm.sequence
local function shrinking_quorum(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) ~= 4 or not setup.may_change(swarm, "change") then return false end
  local gone, far = table.unpack(setup.others(setup.voters(c), leader, m))
  setup.pause_clients(swarm)
  c:network { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0 }
  swarm.moves = swarm.moves + 1
  gone:crash()
  sleep(7*s + 3 * E)
  leader:slow(20000, "apply")
  local writer, try, is_over = c:client { endpoints = leader, timeout = 5*s }, nil, false
  writer:get("fewer", { serializable = true }) -- Establish the connection.
  at("after:receive MsgAppResp", { member = leader, peer = far, nth = 1 }, function()
    if is_over then return end
    c:isolate(far)
    try = writer:async("put", "fewer", "x")
  end)
  local term, removed = leader.term, c:remove_member(gone)
  is_over = true
  if removed and try then
    expect(try:await() or not setup.leads(leader, term), "an entry held by the new quorum commits")
  end
  leader:slow(1, "apply")
  setup.resume(swarm)
end

-- Adding a wiped member without removing it first must fail, because its address is in use.
---@type swarm.sequence
local function duplicate_address(swarm, _, m)
  local c, E = swarm.c, swarm.world.cluster.election
  if #setup.voters(c) < 3 or #setup.voters(c) ~= #c:members { removed = true } then return false end
  if not (offers("model") and setup.may_change(swarm, "change")) then return false end
  swarm.moves = swarm.moves + 1
  m:crash()
  m:wipe()
  sleep(7*s + E)
  expect(not c:add_member { on = m, start = false, within = 5*s }, "a duplicate address is rejected")
  remove_member(swarm, m)
  add_again(swarm, m)
end

-- Promote the members again, after waiting for any unanswered demotion to take effect.
---@param swarm swarm.state
---@param members faultline.member[]
local function promote_again(swarm, members)
  local c, E = swarm.c, swarm.world.cluster.election
  sleep(7*s + 2 * E)
  eventually(function()
    local done, err = c:change_members { promote = members }
    return done or err.code == "member is not a learner"
  end, { within = 60*s + 30 * E, every = E })
end

-- During a joint change, the only member with the full log is an outgoing voter. It must be able to lead.
---@type swarm.sequence
local function outgoing_voter_leads(swarm, leader, m)
  local c, E = swarm.c, swarm.world.cluster.election
  local up = setup.voters(c)
  if #up % 2 == 0 or #up < 3 or #up ~= #c:members { removed = true } or not setup.may_change(swarm, "joint") then
    return false
  end
  if swarm.world.cluster.max_learners < 2 then return false end
  local late, crashed, is_over = {}, { leader }, false
  for _, other in ipairs(setup.others(up, leader, m)) do
    local list = #late < c:spare(#up) and late or crashed
    list[#list + 1] = other
  end
  setup.quiesce(swarm)
  swarm.moves = swarm.moves + 1
  at("after:apply ConfChange", { member = m }, function()
    if is_over then return end
    is_over = true
    for _, other in ipairs(crashed) do
      if other.alive then other:crash() end
    end
    spawn(function() c:heal() end)
  end)
  for _, other in ipairs(late) do c:isolate(other) end
  setup.command(swarm, function() c:change_members { demote = { leader, m } } end)
  sleep(E)
  if is_over then faults.await_leader(swarm, 30 * E + 10*s) end
  is_over = true
  c:heal()
  compound.revive(crashed)
  faults.await_leader(swarm, 30 * E + 10*s)
  promote_again(swarm, { leader, m })
  setup.resume(swarm)
end

-- An isolated member learns of its demotion from a snapshot.
---@type swarm.sequence
local function demotion_by_snapshot(swarm, leader, m)
  local c, E, count = swarm.c, swarm.world.cluster.election, setup.writes_to_compact(swarm)
  local up = setup.voters(c)
  if not count or #up < 3 or #up ~= #c:members { removed = true } or not setup.may_change(swarm, "joint") then
    return false
  end
  c:isolate(m)
  local rest = setup.others(up, m)
  c:change_members { demote = { m } } -- This may fail during a leader change.
  for _ = 1, 2 do setup.write(c, rest, count) end
  c:heal()
  local index = leader.commit
  eventually(function() return not m.alive or m.applied >= index end, { within = 30*s + 30 * E, every = 100*ms })
  promote_again(swarm, { m })
end

return {
  partitioned_joint_change = partitioned_joint_change,
  change_while_idle = change_while_idle,
  demoted_leader = demoted_leader,
  replace_dead_member = replace_dead_member,
  reused_address = rejoin_through_stale_peer,
  promoted_voter_needed = unaware_voter,
  added_voter_needed = joiner_in_quorum,
  unsafe_add = unsafe_add,
  unsafe_remove = unsafe_remove,
  shrinking_quorum = shrinking_quorum,
  duplicate_address = duplicate_address,
  outgoing_voter_leads = outgoing_voter_leads,
  demotion_by_snapshot = demotion_by_snapshot,
}
