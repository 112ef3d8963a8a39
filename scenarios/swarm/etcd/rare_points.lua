-- Faults and operations at steps that most runs never take. A point costs nothing until it is reached, so all are
-- armed, and each gets its first occurrence on any member.

local faults = require "faults"

local POINTS = {
  "receive MsgSnap", "send MsgSnap", "after:syscall fsync /snap/tmp", "after:syscall renameat",
  "after:syscall unlinkat", "after:syscall fdatasync /snap/db.tmp", "after:syscall fsync .snap",
  "receive MsgTimeoutNow",
}

---@param swarm swarm.state
return function(swarm)
  for _, point in ipairs(POINTS) do
    local is_done = false
    at(point, { every = 1 }, function(m)
      if is_done or swarm.is_over or random(2) == 1 then return end
      is_done = true
      local delay = choose { 0, 10*ms, 100*ms } * random()
      if delay == 0 then return faults.inflict(swarm, m, true) end
      spawn(function()
        sleep(delay)
        if not swarm.is_over then faults.inflict(swarm, m, false) end
      end)
    end)
  end
end
