-- Faults and operations that overlap by design. Drawn independently, two short activities would rarely meet.

local faults = require "faults"

local overlaps = {}

-- Steps that most runs never take. A point costs nothing until it is reached, so all are armed.
local RARE_POINTS = {
  "receive MsgSnap", "send MsgSnap", "after:syscall fsync /snap/tmp", "after:syscall renameat",
  "after:syscall unlinkat", "after:syscall fdatasync /snap/db.tmp", "after:syscall fsync .snap",
  "after:syscall ftruncate /wal/", "receive MsgTimeoutNow",
}

-- An operator may do these at any time, and a machine may always fail, whichever faults the seed has enabled.
local OPERATIONS = { "defrag", "compact", "move_leader" }
local KILLS = { "crash", "power_off" }

---@param swarm swarm.state
---@param kinds string[]
---@return string? nil stands for one of the seed's own faults
local function sometimes_from(swarm, kinds)
  return not swarm.world.has_pinned_faults and random(2) == 1 and choose(kinds) or nil
end

-- Each rare point gets a fault or an operation at one of its first occurrences, on any member.
---@param swarm swarm.state
function overlaps.arm_rare_points(swarm)
  for _, point in ipairs(RARE_POINTS) do
    local is_done = false
    at(point, { every = 1 }, function(m)
      if is_done or swarm.is_over or random(2) == 1 then return end
      is_done = true
      local delay, kind = choose { 0, 10*ms, 100*ms } * random(), sometimes_from(swarm, OPERATIONS)
      if delay == 0 then return faults.inflict(swarm, m, true, kind) end
      spawn(function()
        sleep(delay)
        if not swarm.is_over then faults.inflict(swarm, m, false, kind) end
      end)
    end)
  end
end

-- Call it before an operation that rewrites the database in several steps. A fault may follow one of them.
---@param swarm swarm.state
function overlaps.interrupt(swarm)
  if not swarm.world.ambushes or random(3) > 1 then return end
  local is_done = false
  at("after:syscall fdatasync /snap/db", { nth = random(8) }, function(m)
    if is_done or swarm.is_over then return end
    is_done = true
    faults.inflict(swarm, m, true, sometimes_from(swarm, KILLS))
  end)
end

for _, name in ipairs { "defrag", "compact" } do
  local operation = faults.kinds[name]
  faults.kinds[name] = function(swarm, ...)
    overlaps.interrupt(swarm)
    return operation(swarm, ...)
  end
end

-- A host in trouble affects its process and its network at once.
---@param swarm swarm.state
---@param m? faultline.member
function faults.kinds.sick_host(swarm, m)
  local leader = swarm.c:leader()
  m = random(2) == 1 and leader or m
  faults.inflict(swarm, m, true, choose { "isolate", "hold", "late", "lag" })
  faults.inflict(swarm, m, true, choose { "pause", "disk_stall", "slow" })
end

return overlaps
