-- Adds the faults and operations that only the etcd fuzzer uses to `faults.kinds`.

local faults = require "faults"
local new_value = require "programs.new_value"
require "programs.host_faults"

local kinds = faults.kinds
faults.add_plain("etcd")

-- The seed's workloads may write too little for the other members to take a snapshot.
---@param swarm swarm.state
---@param isolated faultline.member
local function write_past_snapshot(swarm, isolated)
  local interval, leader = swarm.world.cluster.snapshot_entries, swarm.c:leader()
  if interval > 20 or not leader or leader == isolated then return end
  local cli = swarm.c:client { endpoints = leader, timeout = 1*s }
  for _ = 0, interval + 2 do
    if swarm.is_over or not cli:put("filler", new_value()) then return end
  end
end

-- A restarted etcd keeps no log before its snapshot, so the isolated member needs a transfer.
---@param swarm swarm.state
---@param m? faultline.member
---@return function? undo
function kinds.snapshot(swarm, m)
  if not m then return end
  local reconnect = faults.inject(swarm, "isolate", { on = m })
  spawn(write_past_snapshot, swarm, m)
  return function()
    for _, other in ipairs(swarm.c:members()) do
      if other ~= m and other.alive then
        other:crash()
        other:restart()
      end
    end
    reconnect()
  end
end

-- A rotation, or a certificate that has expired.
---@param m? faultline.member
---@return function? undo
function kinds.certificate(_, m)
  if not m then return end
  m:certificate { expires = choose { -1*s, 1*hour } }
  spawn(function()
    sleep(random() * 3*s)
    m:certificate()
  end)
end

-- The peer URL stays, so that the member remains reachable whether or not the update takes effect.
---@param swarm swarm.state
---@param m? faultline.member
function kinds.update_member(swarm, m)
  if m and m.member_id then spawn(function() swarm.c:update_member(m) end) end
end
