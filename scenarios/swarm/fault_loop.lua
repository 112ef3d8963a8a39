-- The fault loop of the two server fuzzers.

local faults = require "faults"

-- Inject overlapping faults, then stop the workloads and heal.
---@param swarm swarm.state
---@param unit number scales the duration and the gaps between faults
---@param spent? number the time that sequences have taken, which shortens the default duration
return function(swarm, unit, spent)
  local stop = now() + param("duration", math.max(12 - math.floor((spent or 0) / unit), 5) * unit)
  while now() < stop - 3 * unit do
    sleep(random() * 2.5 * unit)
    faults.strike(swarm)
  end
  sleep(math.max(0, stop - now()))
  swarm.is_over = true
  faults.heal(swarm)
end
