-- Restarts around changes of membership, for cores and servers. Unlike the sequences of lasting.lua, these leave other
-- members behind, so a run has at most one, and no faults after it.

local kit = require "toolkit"

local changes = {}

-- A core stores a batch of entries and its commit index in one write, which can tear, or in two.
local CATCH_UP_POINTS = { { "before:sync", 1 }, { "before:append", 2 } }

-- The operator stops a removed member, if it does not stop by itself.
---@param c faultline.cluster
---@param m faultline.member
---@return boolean is_removed
local function retire(c, m)
  if not c:remove_member(m) then return false end
  kit.retired[m.name] = true
  kit.await(2 * E, function() return not m.alive end)
  if m.alive then m:crash() end
  return true
end

-- The cluster shrinks from an even number of voters, so that its quorum shrinks too, and no write follows. After a
-- blackout, only that smaller quorum returns.
---@param on swarm.stage
---@return boolean is_complete false if a change has failed
function changes.idle_restart(on)
  local c, voters = on.c, on:voters()
  local may_shrink = #voters > 3 or #voters > 1 and offers("revisions")
  if not may_shrink then
    local added = c:add_member {}
    if not added then return false end
    table.insert(voters, added)
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
  end
  repeat
    if not retire(c, table.remove(voters)) then return false end
  until #voters % 2 == 1

  local idle_time = random(1.0, 3.0) * E
  if offers("model") then idle_time = idle_time / 10 end -- The core syncs any commit index within a second.
  sleep(idle_time)
  kit.kill(voters)
  local quorum = kit.bare_quorum(c, shuffle(voters))
  kit.revive(quorum)
  local leader = kit.elect(quorum, 30 * E)
  reached("a quorum restarted in a cluster that had been idle since a removal", true)
  expect(leader or not checker_runs("progress"), "a quorum that restarts after a removal elects a leader")
  kit.revive(voters)
  return true
end

-- The victim has missed some changes, and is about to log them. It dies as it does, and then returns to a side of a
-- partition that lacks the leader.
---@param on swarm.stage
---@param victim faultline.member
---@param near faultline.member[] the victim's side, which already hears nothing from the leader
---@param catch_up fun() returns once the victim has had time to log the changes
---@param point? string the sync of the log, if a member has several files
function changes.come_back(on, victim, near, catch_up, point)
  local nth = 1
  if not point then point, nth = table.unpack(choose(CATCH_UP_POINTS)) end
  local disarm = kit.kill_at_sync(victim, nth, point)
  catch_up()
  disarm()
  reached("a member died while it caught up with changes, and returned without the leader", not victim.alive)

  if victim.alive then kit.kill { victim } end
  on:separate { victim, table.unpack(kit.others(near, victim)) }
  kit.revive { victim }
  on:write(on.leader)
  sleep(4 * E)
  on:send_reads { victim }
  on.c:heal()
end

-- The largest minority fails for good, so no member that returns can end a deadlock. The final checks then demand a
-- leader if one of the others can win.
---@param c faultline.cluster
---@param voters faultline.member[]
---@param voter_count integer the fewest that the cluster can have
function changes.lose_minority(c, voters, voter_count)
  local victims = { table.unpack(shuffle(voters), 1, c:spare(voter_count)) }
  for _, m in ipairs(victims) do
    if m.alive then m:power_off() end
    m:wipe()
  end
  reached("a minority of the voters failed for good", #victims > 0)
end

return changes
