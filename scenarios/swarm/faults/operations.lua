-- The rows of faults/kinds.lua that are an operator's requests: maintenance, and changes of the members.

local compaction_requests = require "programs.compaction_requests"
local kit = require "toolkit"
local operator = require "programs.operator"

local kinds = {} ---@type table<string, fuzz.step>

-- --- maintenance ---

-- The peer URL of an update stays, so that the member remains reachable whether or not it takes effect.
for _, name in ipairs { "defrag", "move_leader", "update_member" } do
  kinds[name] = { needs_victim = true, act = function(swarm, m)
    if m.member_id or name == "defrag" then swarm.c:inject(name, { on = m }) end
  end }
end

kinds.compact = { act = function(swarm, m)
  if kit.IS_DRIVER then return m and compaction_requests.send(m) end
  m = m or choose(swarm.c:members())
  if m.revision > 2 then swarm.c:inject("compact", { on = m, amount = random(m.revision - 1) }) end
end }

-- --- the members ---

-- A change needs the majority that a ruined disk, or an address that nobody knows yet, has left.
---@type fun(swarm: swarm.state): boolean
local function is_settled(swarm)
  return swarm.is_beyond or not (swarm.is_ruined or swarm.is_moving or swarm.is_changing)
end

-- It comes back elsewhere, and an operator tells the others as soon as they listen. One at a
-- time: two that have moved do not find each other. And a minority at most: clients that never
-- look would be left without anybody to call.
kinds.move = { needs_victim = true, act = function(swarm, m)
  local left = swarm.c:spare(swarm.world.cluster.members) - swarm.moves
  if swarm.is_moving or swarm.operators > 0 or not is_settled(swarm) or left <= 0 then return end
  if m.applied == 0 then return end -- Who has no log yet cannot begin elsewhere.
  swarm.is_moving, swarm.moves = true, swarm.moves + 1
  m:move()
  spawn(function()
    local late = 0
    repeat
      local told, err = swarm.c:update_member(m)
      if swarm.is_over then late = late + 1 end
      if not told then sleep(0.5*s) end
    until told or err.code == "member not found" or late > 10
    swarm.is_moving = false
  end)
end }

-- What an operator asks for: now, or of whoever becomes leader next and may have inherited
-- a change. Machines fail while it is on its way.
local function ask(swarm, action)
  if random(2) == 1 then
    swarm.waiting[#swarm.waiting + 1] = action
  else
    spawn(action)
  end
  if random(2) == 1 then
    sleep(random() * E / 50)
    swarm:strike()
  end
end

-- Of two, whoever is taken out stops as soon as it knows. The other may lose its power before its disk knows that
-- this was committed, and then asks for a vote that nobody gives any more (core/raft/README.md §1.11).
local function may_leave(swarm) return swarm.world.cluster.members > 1 end

-- One more member for a while: a learner first, or a voter at once. Operators do not wait
-- for each other. Who of the first ones is ruined leaves a majority of whole disks with
-- the newcomers, too.
kinds.membership = { act = function(swarm)
  if kit.IS_DRIVER then return operator.change_members(swarm) end
  if not is_settled(swarm) or swarm.operators >= 3 or swarm.newcomers >= 8 then return end
  swarm.operators, swarm.newcomers = swarm.operators + 1, swarm.newcomers + 1
  local c, is_learner, leaves = swarm.c, random(2) == 1, random(3) > 1
  leaves, is_learner = leaves and may_leave(swarm), is_learner or swarm.adds_only_learners or false
  local m
  local function is_done() swarm.operators = swarm.operators - 1 end
  local function remove()
    c:remove_member(m)
    is_done()
  end
  local function stay()
    sleep(random(0.0, 3.0))
    if leaves then ask(swarm, remove) else is_done() end
  end
  local function promote()
    if m.member_id then c:promote(m) end -- It may have died before it knew its name.
    stay()
  end
  local function add()
    local added, err = c:add_member { learner = is_learner }
    m = added or err.member -- A strict run returns no member that a fault has killed.
    if not m then return is_done() end
    sleep(random(0.0, 2.0))
    if is_learner then ask(swarm, promote) else stay() end
  end
  spawn(ask, swarm, add)
end }

-- Several at once, through a joint configuration: some come, may change places, and may
-- leave together.
kinds.joint = { act = function(swarm)
  if not is_settled(swarm) or swarm.operators >= 3 or swarm.newcomers >= 6 then return end
  local c, voters, learners = swarm.c, random(2), random(0, 1)
  swarm.operators, swarm.newcomers = swarm.operators + 1, swarm.newcomers + voters + learners
  local stays, swaps = random(3) == 1, random(2) == 1
  stays = stays or not may_leave(swarm)
  spawn(ask, swarm, function()
    local fresh = c:change_members { add = voters, learners = learners }
    if fresh then
      sleep(random(0.0, 3.0))
      if swaps and learners > 0 then
        c:change_members { promote = { fresh[voters + 1] }, demote = { fresh[1] } }
        sleep(random(0.0, 2.0))
      end
      if not stays then c:change_members { remove = fresh } end
    end
    swarm.operators = swarm.operators - 1
  end)
end }

-- By the book: a member whose disk nobody need trust (the atlas names it) is taken out of
-- the cluster, its machine wiped once it knows or is past knowing, and added again at the
-- same address, as somebody else. A voter comes back as one, or a learner first; a learner
-- stays one, for the atlas counts voters.
kinds.replace = { act = function(swarm)
  local m = #swarm.doomed > 0 and choose(swarm.doomed) or nil
  if not m or not m.member_id or swarm.is_changing or swarm.is_moving then return end
  swarm.is_changing = true
  spawn(function()
    local c = swarm.c
    local known = m.member_id
    local is_voter, learner = m.id <= swarm.world.cluster.members, random(3) == 1
    if not c:remove_member(m) then -- Or nobody knows: it may still come true, and later.
      swarm.is_changing = false
      return
    end
    while m.alive or kit.comes_back(m) do -- It may be down for good, and never learn of it.
      if swarm.is_over then return end
      sleep(0.5*s)
    end
    m:wipe()
    repeat
      if swarm.is_over then return end
      sleep(random(0.0, 2.0))
    until m.alive or c:add_member { on = m, learner = learner or not is_voter, within = 10*s }
    if learner and is_voter then c:promote(m) end
    sometimes("a replaced member has a new id", m.member_id ~= known)
    swarm.is_changing = false
  end)
end }

return kinds
