-- Short chains of faults that start at one injection point, and goroutines that are held up in rare steps.

local faults = require "faults"

local chains = {}

local POINTS = {
  "receive MsgProp", "receive MsgReadIndex", "receive MsgAppResp", "receive MsgApp", "receive MsgReadIndexResp",
  "role:leader", "before:syscall fdatasync",
}
local NETWORK = { "isolate", "hold", "late", "lag" }
local PROCESS = { "pause", "pause", "disk_stall", "crash" }

-- Between two faults, the member has time to act on what it has just received.
---@param swarm swarm.state
---@param m faultline.member
local function follow_up(swarm, m)
  for _, kinds in ipairs { PROCESS, random(4) == 1 and NETWORK or nil } do
    sleep(random() * choose { 5*ms, 50*ms })
    if not swarm.is_over then faults.inflict(swarm, m, false, choose(kinds)) end
  end
end

-- One chain is armed at a time, and gives way to the next if its point is not reached soon.
---@param swarm swarm.state
function chains.run(swarm)
  while not swarm.is_over do
    local is_armed, has_fired = true, false
    at(choose(POINTS), { nth = random(3) }, function(m)
      if not is_armed or swarm.is_over then return end
      is_armed, has_fired = false, true
      faults.inflict(swarm, m, true, choose(NETWORK))
      spawn(follow_up, swarm, m)
    end)
    sleep(500*ms)
    is_armed = false
    if has_fired then sleep(random(2.0, 5.0)) end
  end
end

-- Steps that are short and rare, so that a second one, or a request, hardly ever overlaps them.
local FUNCTIONS = {
  system_name():find "^etcd 3%.[45]%." and "etcdserver.openSnapshotBackend" or "storage.OpenSnapshotBackend",
  "mvcc.(*store).scheduleCompaction", "mvcc.(*watchableStore).Restore", "auth.(*authStore).Recover",
  "etcdserver.(*EtcdServer).createMergedSnapshotMessage", "etcdserver.(*EtcdServer).applyConfChange",
  "lease.(*lessor).Promote", "lease.(*lessor).Revoke",
}

-- A hold cannot be disarmed, so it may also fall into the recovery.
function chains.hold_goroutines()
  for _, name in ipairs(FUNCTIONS) do
    if random(2) == 1 then
      at("before:func " .. name, { nth = random(2), hold = random() * choose { 100*ms, 5*s } }, function() end)
    end
  end
end

return chains
