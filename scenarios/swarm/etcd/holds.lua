-- Holds goroutines in steps that are short and rare, so that another step or a request overlaps them.

local faults = require "faults"

local holds = {}

local OPEN_SNAPSHOT = system_name():find "^etcd 3%.[45]%." and "etcdserver.openSnapshotBackend"
  or "storage.OpenSnapshotBackend"

-- Each function comes with the fault or operation that makes a member call it.
local STEPS = {
  { OPEN_SNAPSHOT, "snapshot" }, { "mvcc.(*watchableStore).Restore", "snapshot" },
  { "auth.(*authStore).Recover", "snapshot" }, { "etcdserver.(*EtcdServer).createMergedSnapshotMessage", "snapshot" },
  { "mvcc.(*store).scheduleCompaction", "compact" }, { "backend.(*backend).defrag", "defrag" },
  { "etcdserver.(*EtcdServer).applyConfChange", "update_member" }, { "lease.(*lessor).Promote", "move_leader" },
  { "lease.(*lessor).Revoke" },
}

-- While the step is held, its cause occurs again, or one of the seed's own faults does.
---@param swarm swarm.state
---@param name string
---@param cause? string
local function arm(swarm, name, cause)
  local duration = random() * choose { 100*ms, 10*s, 10*s }
  at("before:func " .. name, { nth = 1, hold = duration }, function(m)
    spawn(function()
      sleep(random() * math.min(duration, 500*ms))
      if not swarm.is_over then faults.inflict(swarm, m, false, random(3) > 1 and cause or nil) end
    end)
  end)
end

-- A hold cannot be disarmed, so it may also fall into the recovery.
---@param swarm swarm.state
function holds.start(swarm)
  local steps = shuffle(table.move(STEPS, 1, #STEPS, 1, {}))
  for i = 1, random(4) do arm(swarm, steps[i][1], steps[i][2]) end
  faults.inflict(swarm, choose(swarm.c:members()), false, steps[1][2])
end

return holds
