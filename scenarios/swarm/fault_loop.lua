-- The fault loop of the two server fuzzers.

local faults = require "faults"

-- Inject overlapping faults, then stop the workloads and heal.
---@param swarm swarm.state
---@param unit number scales the duration and the gaps between faults
---@param units? integer a shorter default duration; it also has a shorter period without new faults
return function(swarm, unit, units)
  local stop = now() + param("duration", (units or 12) * unit)
  while now() < stop - (units and 2 or 3) * unit do
    sleep(random() * 2.5 * unit)
    faults.strike(swarm)
  end
  sleep(math.max(0, stop - now()))
  swarm.is_over = true
  faults.heal(swarm)
end
