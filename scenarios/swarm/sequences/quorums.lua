-- Sequences that offer a leader something just short of a quorum. They assert nothing themselves, so they suit any
-- protocol; the checkers detect the stale read or lost write.

local kit = require "toolkit"
local sequences = require "programs.sequences"
local setup = require "sequences.setup"
local stage = require "programs.stage"

local all = {} ---@type table<string, swarm.sequence>

-- This one is that of servers. On a core, further learners may stay with the old leader, whose timers may stall.
all.largest_minority = { voters = 3, run = function(swarm, c, leader)
  for _ = 1, setup.may_change(swarm, "change") and random(0, 2) or 0 do c:add_member { learner = true } end
  if leader.alive and random(2) == 1 then leader:stall { timer = 5 * E } end
  stage.new(swarm, leader):play(sequences.all.largest_minority)
end }

-- One voter serves the new leader, and then returns to the old one, possibly after a power loss. Unlike in the sequence
-- of servers, it has missed the election if the cluster is large enough; mistakes of Paxos need that. Finally the old
-- side gains a majority, and must recover what the new leader committed.
all.switch_sides = { voters = 3, run = function(swarm, c, leader)
  local on = stage.new(swarm, leader)
  local near, far = on:split()
  on:separate(near)
  local new = kit.await(5 * E, function() return kit.leader_among(far) end)
  if not new then return end

  local absent = kit.others(far, new)[1]
  local pivot, alone = near[2] or absent, near[2] and { absent } or {}
  on:separate({ pivot, table.unpack(kit.others(far, absent)) }, alone)
  setup.write(c, { new }, 2)
  near[2] = pivot
  on:separate(near, alone)
  if pivot.alive and random(2) == 1 then pivot:power_off() end
  kit.revive { pivot }
  kit.async_writes(c, leader, 20)
  sleep(1.5 * E)
  on:separate(kit.join(near, alone))
  sleep(4 * E)
end }

-- The leader removes itself while the voters that the new configuration needs are slow.
all.remove_leader = { changes = "change", is_whole = true, moves = 1, run = function(swarm, c, leader)
  local on = stage.new(swarm, leader)
  local _, far = on:split(#kit.minority(c, on:voters()) + 1)
  for _, m in ipairs(far) do m:disk { stall = random(0.5, 2.0) * E } end
  c:remove_member(leader)
end }

-- A leader in a minority is asked for two removals, which together would make that minority a quorum.
all.two_removals = { changes = "change", voters = 5, is_whole = true, moves = 2, run = function(swarm, c, leader)
  local on = stage.new(swarm, leader)
  local _, far = on:split()
  c:cut(leader, far) -- One-way, so that forwarded requests still arrive.
  for i = 1, 2 do setup.command(swarm, function() c:remove_member(far[i]) end) end
  sleep(E / 4)
  c:heal()
  on:separate(far)
  on:write(kit.elect(far))
  on:send_reads { leader }
  on:send_writes(leader, 3)
  sleep(E / 2)
end }

return all
