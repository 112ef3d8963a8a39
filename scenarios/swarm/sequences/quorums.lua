-- Sequences that offer a leader something just short of a quorum. They assert nothing themselves, so they suit any
-- protocol; the checkers detect the stale read or lost write.

local compound = require "faults.compound"
local setup = require "sequences.setup"
local sides = require "sides"

-- Return the leader's side and the other voters. That side is the largest that lets the others serve, with `surplus`
-- more voters. It has at least the leader.
---@param c faultline.cluster
---@param leader faultline.member
---@param surplus? integer
---@return faultline.member[], faultline.member[]
local function split(c, leader, surplus)
  local near, far = { leader }, shuffle(setup.others(setup.voters(c), leader))
  local order = { leader }
  for place = #far, 1, -1 do table.insert(order, far[place]) end

  local size = #sides.minority(c, order) + (surplus or 0)
  while #near < size and #far > 0 do near[#near + 1] = table.remove(far) end
  return near, far
end

-- Wait a few election timeouts for one of `group` to lead.
---@param swarm swarm.state
---@param group faultline.member[]
---@return faultline.member?
local function elect(swarm, group)
  for _ = 1, 100 do
    for _, m in ipairs(group) do
      if m.role == "leader" then return m end
    end
    sleep(swarm.world.cluster.election / 20)
  end
end

-- Write through the new leader, then read and write through the old one.
---@param swarm swarm.state
---@param old faultline.member
---@param new faultline.member?
local function probe(swarm, old, new)
  local c, E = swarm.c, swarm.world.cluster.election
  if new then c:client { endpoints = new, timeout = E }:put("quorum", tostring(now())) end
  c:client { endpoints = old, timeout = E }:get("quorum")
  compound.async_writes(c, old, 3)
  sleep(E / 2)
end

-- Cut `group` off from every other member.
---@param c faultline.cluster
---@param group faultline.member[]
local function separate(c, group)
  c:heal()
  local rest = setup.others(c:members(), table.unpack(group))
  if #rest > 0 then c:partition(group, rest) end
end

-- The old leader keeps the largest minority that lets the others elect, and possibly learners.
---@type swarm.sequence
local function largest_minority(swarm, leader)
  local c, count = swarm.c, #setup.voters(swarm.c)
  if count < 3 then return false end
  local near, far = split(c, leader)
  for _ = 1, setup.may_change(swarm, "change") and random(0, 2) or 0 do
    near[#near + 1] = c:add_member { learner = true } or nil
  end
  separate(c, near)
  if leader.alive and random(2) == 1 then leader:stall { timer = 5 * swarm.world.cluster.election } end
  probe(swarm, leader, elect(swarm, far))
end

-- One voter serves the new leader, then returns to the old one, possibly after a power loss. In larger clusters it
-- has missed the election. Finally the old side gains a majority and must recover what the new leader committed.
---@type swarm.sequence
local function switch_sides(swarm, leader)
  local c, E, count = swarm.c, swarm.world.cluster.election, #setup.voters(swarm.c)
  if count < 3 then return false end
  local near, far = split(c, leader)
  separate(c, near)
  local new = elect(swarm, far)
  if not new then return end
  local absent = setup.others(far, new)[1]
  local pivot = near[2] or absent
  local quorum = { pivot, table.unpack(setup.others(far, absent)) }
  separate(c, quorum)
  if pivot ~= absent then c:isolate(absent) end
  setup.write(c, { new }, 2)
  if pivot == absent then near[2] = pivot end
  separate(c, near)
  if pivot ~= absent then c:isolate(absent) end
  if pivot.alive and random(2) == 1 then pivot:power_off() end
  compound.revive { pivot }
  compound.async_writes(c, leader, 20)
  sleep(1.5 * E)
  separate(c, { absent, table.unpack(setup.others(near, absent)) })
  sleep(4 * E)
end

-- The leader removes itself while a voter that the new configuration needs is slow.
---@type swarm.sequence
local function remove_leader(swarm, leader)
  local c, E, count = swarm.c, swarm.world.cluster.election, #setup.voters(swarm.c)
  if not setup.may_change(swarm, "change") or count ~= #c:members { removed = true } then return false end
  local _, far = split(c, leader, 1)
  swarm.moves = swarm.moves + 1
  for _, m in ipairs(far) do m:disk { stall = random(0.5, 2.0) * E } end
  c:remove_member(leader)
end

-- A leader in a minority is asked for two removals, which together would make that minority a quorum.
---@type swarm.sequence
local function concurrent_removals(swarm, leader)
  local c, count = swarm.c, #setup.voters(swarm.c)
  if count < 5 or count ~= #c:members { removed = true } or not setup.may_change(swarm, "change") then return false end
  local near, far = split(c, leader)
  swarm.moves = swarm.moves + 2
  for _, m in ipairs(far) do c:cut(leader, m) end -- One-way, so that forwarded requests still arrive.
  for i = 1, 2 do setup.command(swarm, function() c:remove_member(far[i]) end) end
  sleep(swarm.world.cluster.election / 4)
  separate(c, near)
  probe(swarm, leader, elect(swarm, far))
end

return {
  largest_minority = largest_minority,
  switch_sides = switch_sides,
  remove_leader = remove_leader,
  two_removals = concurrent_removals,
}
