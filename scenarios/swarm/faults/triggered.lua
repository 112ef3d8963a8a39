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

-- Call `inject` once or twice when a member reaches a random point, unless the cluster has been healed by then.
---@param swarm swarm.state
---@param inject fun(m: faultline.member)
function triggered.schedule(swarm, inject)
  local point, is_double = choose(swarm.world.points or points), random(3) == 1
  local round, is_over = swarm.round, false
  at(point[1], { nth = random(point[2]) }, function(m, event)
    if is_over or swarm.round ~= round then return end
    is_over = true
    inject(choose_victim(swarm, m, event))
    if is_double then inject(choose_victim(swarm, m, event)) end
  end)
end

return triggered
