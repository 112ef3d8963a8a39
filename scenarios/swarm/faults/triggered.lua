-- Faults triggered at injection points. A randomly timed fault rarely lands between two particular steps.

local triggered = {}

-- Sensitive protocol steps, each with the largest occurrence number on which to fire.
local points = {
  { "role:pre-candidate", 2 }, { "role:candidate", 2 }, { "role:candidate", 1 }, { "role:leader", 1 },
  { "role:leader", 2 }, { "promote", 1 }, { "demote", 1 }, { "snapshot", 2 }, { "commit", 20 },
  { "after:append HardState", 3 }, { "before:sync HardState", 3 }, { "after:sync Entry", 20 },
  { "after:append Snapshot", 2 }, { "after:rename snap", 2 }, { "before:sync segment", 20 },
  { "after:receive MsgVote", 2 }, { "after:send MsgVoteResp", 2 }, { "after:receive MsgVoteResp", 2 },
  { "after:receive MsgSnap", 1 }, { "after:receive SnapshotChunk", 2 }, { "after:send SnapshotChunk", 2 },
  { "after:receive MsgTimeoutNow", 1 }, { "after:send MsgTimeoutNow", 1 }, { "after:receive MsgApp", 30 },
  { "after:receive MsgAppResp", 30 }, { "after:receive MsgReadIndex", 10 }, { "after:receive MsgHeartbeatResp", 30 },
  { "before:apply ConfChange", 2 }, { "after:apply ConfChange", 2 }, { "after:apply ConfChange", 1 },
  { "after:apply Empty", 2 }, { "after:apply Grant", 5 }, { "after:apply Revoke", 3 }, { "after:apply Compact", 2 },
  { "after:receive PeerAnswer", 2 }, { "after:send LeaseForward", 3 }, { "after:receive ChangeForward", 1 },
}

-- Choose the member at the injection point, its peer, or the leader.
---@param swarm swarm.state
---@param m faultline.member
---@param event { peer: faultline.member? }
---@return faultline.member
local function choose_victim(swarm, m, event)
  local draw = random(6)
  return draw > 3 and event.peer or draw == 3 and swarm.c:leader() or m
end

-- Injects one or two faults when a member reaches a random point, unless the cluster has been healed by then.
---@param swarm swarm.state
function triggered.schedule(swarm)
  local point, is_double = choose(swarm.world.points or points), random(3) == 1
  local round, is_over = swarm.round, false
  at(point[1], { nth = random(point[2]) }, function(m, event)
    if is_over or swarm.round ~= round then return end
    is_over = true
    for _ = 1, is_double and 2 or 1 do swarm:inflict(choose_victim(swarm, m, event), true) end
  end)
end

-- Most runs never take these steps, and a point costs nothing until it is reached, so all are armed. Each gets a fault
-- or an operation at one of its first occurrences, on any member.
---@param swarm swarm.state
---@param rare_points string[]
---@param extras string[] what may happen at any time, whichever faults the seed has enabled
function triggered.arm_rare(swarm, rare_points, extras)
  local has_extras = not swarm.world.has_pinned_faults and #extras > 0
  for _, point in ipairs(rare_points) do
    local is_done = false
    at(point, { every = 1 }, function(m)
      if is_done or swarm.is_over or random(2) == 1 then return end
      is_done = true
      local delay = choose { 0, 10*ms, 100*ms } * random()
      local kind = has_extras and random(2) == 1 and choose(extras) or nil
      if delay == 0 then return swarm:inflict(m, true, kind) end
      spawn(function()
        sleep(delay)
        if not swarm.is_over then swarm:inflict(m, false, kind) end
      end)
    end)
  end
end

-- --- short chains of faults that start at one point ---

local NETWORK = { "isolate", "late", "lag" } -- Both directions fail, or one of them is slow.
local PROCESS = { "pause", "pause", "pause", "disk_stall", "crash" }

---@param swarm swarm.state
---@param m faultline.member
---@param is_midway boolean
---@param kinds string[]
---@param shortest number in election timeouts; the longest is two more
local function inflict_one(swarm, m, is_midway, kinds, shortest)
  local kind, length = choose(kinds), random(shortest, shortest + 2) * E
  if swarm.c:tolerates(kind) then swarm:inflict(m, is_midway, kind, length) end
end

-- Between two faults, the member has time to act on what it has just received. The second lasts long enough for
-- the other members to elect a leader.
---@param swarm swarm.state
---@param m faultline.member
local function follow_up(swarm, m)
  for _, kinds in ipairs { PROCESS, random(6) == 1 and NETWORK or nil } do
    sleep(random() * choose { 10*ms, 50*ms })
    if not swarm.is_over then inflict_one(swarm, m, false, kinds, 1.2) end
  end
end

-- One chain is armed at a time, and gives way to the next if its point is not reached soon.
---@param swarm swarm.state
---@param first_points string[] steps after which a member waits for its peers or for its disk
function triggered.run_chains(swarm, first_points)
  while not swarm.is_over do
    local is_armed, has_fired = true, false
    local options = { nth = random(2), member = random(4) > 1 and swarm.c:leader() or nil }
    at(choose(first_points), options, function(m)
      if not is_armed or swarm.is_over then return end
      is_armed, has_fired = false, true
      inflict_one(swarm, m, true, NETWORK, 2.0)
      spawn(follow_up, swarm, m)
    end)
    sleep(500*ms)
    is_armed = false
    if has_fired then sleep(random(2.5, 4.5) * E) end
  end
end

return triggered
