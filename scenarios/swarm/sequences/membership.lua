-- Membership sequences: interrupted changes, demoted leaders and replaced machines.

local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.sequence>

-- A change must complete without other writes to drive it, and a demoted leader must transfer leadership.
all.change_while_idle = { changes = "joint", voters = 4, moves = 1, run = function(swarm, c, leader, m)
  swarm:pause_clients()
  swarm:clean_network() -- MsgTimeoutNow is sent only once.
  sleep(7*s + 3 * E)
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
  swarm:resume()
end }

-- A demoted leader must not count itself when committing, even while one voter is slow.
all.demoted_leader = { changes = "joint", voters = 3, moves = 1, run = function(swarm, c, leader, m)
  swarm:clean_network()
  local is_over = false
  at("after:apply ConfChange", { member = leader }, function()
    if is_over then return end
    if m.alive then m:disk { stall = E / 2 } end
    kit.async_writes(c, leader, 5)
  end)
  c:change_members { demote = { leader } }
  sleep(2 * E)
  is_over = true
  swarm:set_network(swarm.world.network)
end }

-- A promoted learner's vote is needed before it has applied the promotion.
all.promoted_voter_needed = { changes = "change", run = function(swarm, c, leader)
  if #kit.voters(c) > 5 then return false end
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
      for _, other in ipairs(kit.others(kit.voters(c), leader, m)) do
        while other.alive and other.applied < index and not is_late do sleep(1*ms) end
      end
      is_crashing = not is_late
      if is_crashing then setup.crash_to_quorum(swarm, leader, m) end
      is_crashing = false
    end)
  end)
  setup.command(swarm, function() c:promote(m) end)
  sleep(2 * E)
  c:await_leader { within = 20 * E + 5*s }
  is_over, is_late = true, true
  while is_crashing do sleep(1*ms) end -- It lists the members before crashing any.
  m:slow(1, "apply")
end }

-- So many members fail after an addition that the quorum needs the new member, which has not joined yet.
all.added_voter_needed = { changes = "change", voters = 3, is_whole = true, is_quiet = true, run = function(swarm, c)
  local up = kit.voters(swarm.c)
  local fresh, left = c:add_member { start = false, within = 5*s }, {}
  if fresh then
    local needed_count = #kit.bare_quorum(c, { fresh, table.unpack(shuffle(up)) }) - 1
    for i, other in ipairs(up) do
      if i <= needed_count then left[i] = other elseif other.alive then other:crash() end
    end
    c:start(fresh)
    left[#left + 1] = fresh
    eventually(function()
      return (c:client { endpoints = left, timeout = 2*s }:put("needed", "x"))
    end, { within = 60*s + 60 * E, every = 1*s })
    kit.revive(up)
    sleep(6*s + E)
    setup.remove_member(c, fresh)
  end
end }

-- Whether the voters are odd in number, and every other member is a running learner.
---@type fun(swarm: swarm.state): boolean
local function is_odd_and_whole(swarm)
  local voters = kit.voters(swarm.c)
  for _, m in ipairs(kit.others(swarm.c:members { removed = true }, table.unpack(voters))) do
    if not (m.alive and m.role == "learner") then return false end
  end
  return #voters % 2 == 1
end

---@param c faultline.cluster
---@param leader faultline.member
---@return faultline.member[] down as many followers as can fail
---@return faultline.member healthy a voter that the quorum needs
local function leave_bare_quorum(c, leader)
  local followers = kit.others(kit.voters(c), leader)
  local down = { table.unpack(followers, 1, c:spare(#followers + 1)) }
  kit.crash(down)
  return down, #down < #followers and followers[#followers] or leader
end

-- Adding a voter to a bare quorum must be rejected.
all.unsafe_add = { changes = "change", voters = 3, applies = is_odd_and_whole, run = function(swarm, c, leader)
  local down = leave_bare_quorum(c, leader)
  sleep(random(6.0, 9.0) + 2 * E) -- A member counts as down after 5 s of silence.
  local done, err
  for _ = 1, 3 do -- A corrupted frame resets the connection that would have carried the refusal.
    done, err = c:add_member {}
    if done or err.code ~= "timeout" or swarm.world.network.corrupt == 0 then break end
  end
  for _, m in ipairs(down) do -- Undoing an earlier fault may have restarted it.
    if m.alive then return kit.revive(down) end
  end
  expect(not done and err.code ~= "timeout", "a bare quorum rejects a new voter")
  kit.revive(down)
end }

-- Removing a healthy member from a bare quorum must be rejected.
all.unsafe_remove = { changes = "change", voters = 3, applies = is_odd_and_whole, run = function(swarm, c, leader)
  local network = swarm.world.network -- Removing a briefly disconnected member is allowed.
  if network.corrupt > 0 or network.queue < 4096 then return false end
  local down, healthy = leave_bare_quorum(c, leader)
  setup.quiesce(swarm) -- A member counts as down after 5 s of silence.
  local done = c:remove_member(healthy)
  for _, m in ipairs(down) do -- Undoing an earlier fault may have restarted it.
    if m.alive then done = nil end
  end
  expect(not done, "a bare quorum rejects the removal of a healthy member")
  kit.revive(down)
  swarm:resume()
end }

-- A removal shrinks the quorum so that a pending entry has enough replicas. It must commit without another write.
all.shrinking_quorum = { changes = "change", run = function(swarm, c, leader, m)
  if #kit.voters(c) ~= 4 then return false end
  local gone, far = table.unpack(kit.others(kit.voters(c), leader, m))
  swarm:pause_clients()
  swarm:clean_network()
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
    expect(try:await() or not kit.leads(leader, term), "an entry held by the new quorum commits")
  end
  leader:slow(1, "apply")
  swarm:resume()
end }

-- Returns a machine to its address under a new id, once or twice.
---@type fun(swarm: swarm.state, m: faultline.member)
local function add_again(swarm, m)
  local c, within = swarm.c, { within = 30 * E + 60*s }
  swarm:clean_network() -- Message loss could fail the health check for adding members.
  for _ = 1, random(2) do
    setup.remove_member(c, m)
    eventually(function() return not m.alive end, within)
    m:wipe()
    eventually(function() return m.alive or (c:add_member { on = m, within = 10*s }) end, within)
  end
  swarm:set_network(swarm.world.network)
end

-- Adding a wiped member without removing it first must fail, because its address is in use.
all.duplicate_address = { changes = "model", voters = 3, is_whole = true, moves = 1, run = function(swarm, c, _, m)
  m:crash()
  m:wipe()
  sleep(7*s + E)
  expect(not c:add_member { on = m, start = false, within = 5*s }, "a duplicate address is rejected")
  add_again(swarm, m)
end }

-- Promote the members again, after waiting for any unanswered demotion to take effect.
---@param swarm swarm.state
---@param members faultline.member[]
local function promote_again(swarm, members)
  local c = swarm.c
  sleep(7*s + 2 * E)
  eventually(function()
    local done, err = c:change_members { promote = members }
    return done or err.code == "member is not a learner"
  end, { within = 60*s + 30 * E, every = E })
end

-- During a joint change, the only member with the full log is an outgoing voter. It must be able to lead.
all.outgoing_voter_leads = { changes = "joint", voters = 3, is_whole = true, run = function(swarm, c, leader, m)
  local up = kit.voters(c)
  if #up % 2 == 0 or swarm.world.cluster.max_learners < 2 then return false end
  local late, crashed, is_over = {}, { leader }, false
  for _, other in ipairs(kit.others(up, leader, m)) do
    local list = #late < c:spare(#up) and late or crashed
    list[#list + 1] = other
  end
  setup.quiesce(swarm)
  swarm.moves = swarm.moves + 1
  at("after:apply ConfChange", { member = m }, function()
    if is_over then return end
    is_over = true
    kit.crash(crashed)
    spawn(function() c:heal() end)
  end)
  for _, other in ipairs(late) do c:isolate(other) end
  setup.command(swarm, function() c:change_members { demote = { leader, m } } end)
  sleep(E)
  if is_over then swarm:await_leader(30 * E + 10*s) end
  is_over = true
  c:heal()
  kit.revive(crashed)
  swarm:await_leader(30 * E + 10*s)
  promote_again(swarm, { leader, m })
  swarm:resume()
end }

-- An isolated member learns of its demotion from a snapshot.
all.demotion_by_snapshot = { changes = "joint", voters = 3, is_whole = true, run = function(swarm, c, leader, m)
  local count = setup.writes_to_compact(swarm)
  if not count then return false end
  c:isolate(m)
  local rest = kit.others(kit.voters(c), m)
  c:change_members { demote = { m } } -- This may fail during a leader change.
  for _ = 1, 2 do setup.write(c, rest, count) end
  c:heal()
  local index = leader.commit
  eventually(function() return not m.alive or m.applied >= index end, { within = 30*s + 30 * E, every = 100*ms })
  promote_again(swarm, { m })
end }

-- Replace a dead member, on the same machine or a new one.
all.replace_dead_member = { is_by_name = true, changes = "change", voters = 3, moves = 1 }
function all.replace_dead_member.applies(swarm) return #kit.running(swarm.c) == #swarm.c:members() end
function all.replace_dead_member.run(swarm, c, _, m)
  m:crash()
  sleep(2 * E)
  if offers("model") and random(2) == 1 then return add_again(swarm, m) end
  setup.remove_member(c, m)
  c:add_member {}
end

-- A re-added machine asks for its id from a member that missed its removal.
all.reused_address = { is_by_name = true, changes = "model", voters = 4, moves = 1, run = function(_, c, leader, m)
  local late = choose(kit.others(kit.voters(c), leader, m))
  c:isolate(late)
  if not c:remove_member(m) then return end

  eventually(function() return not m.alive end, setup.patience())
  m:wipe()
  c:heal()
  for _, other in ipairs(kit.others(c:members { removed = true }, m, late)) do
    c:cut(other, late)
    c:cut(late, other)
  end
  c:add_member { on = m }
end }

-- The old majority is partitioned as a joint change begins; neither configuration may decide alone.
all.partitioned_joint_change = { is_by_name = true, changes = "joint", moves = 1 }
function all.partitioned_joint_change.applies(swarm) return #kit.voters(swarm.c) == 3 end
function all.partitioned_joint_change.run(swarm, c, leader)
  local old = kit.others(kit.voters(c), leader)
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

  local writes = c:load { clients = 2, rate = 50, mix = { put = 1 }, keys = 1, endpoints = old }
  local reads = c:load { clients = 2, rate = 50, mix = { get = 1 }, keys = 1, endpoints = { leader } }
  setup.command(swarm, function()
    c:change_members { promote = fresh, remove = is_together and old or { old[1] } }
  end)
  sleep(random(2.0, 8.0) * E)
  is_over = true
  writes:stop()
  reads:stop()

  if random(2) == 1 then kit.crash { leader } end
  sleep(random(1.0, 6.0) * E)
  for _, m in ipairs(old) do m:slow(1, "apply") end
  kit.revive(c:members())
end

return all
