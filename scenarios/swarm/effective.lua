-- Refuses faults that a user has asked for, but that cannot take effect in this campaign.

local NEEDS_PEERS = { "partition", "cut", "hold", "late", "lag", "move", "snapshot", "move_leader" }

-- Call it after `faults` has been drawn.
---@param members integer the size of the cluster, if every seed has it; otherwise 0
---@param obstacles table<string, string> why each further kind cannot take effect
return function(members, obstacles)
  for _, kind in ipairs(members == 1 and NEEDS_PEERS or {}) do obstacles[kind] = "needs at least two members" end
  for _, kind in ipairs { "ruin", "replace" } do obstacles[kind] = "exists only in the built-in core's fuzzer" end
  for kind in param("faults", ""):gmatch "[^,]+" do
    if obstacles[kind] then error(("--param faults: %s %s"):format(kind, obstacles[kind]), 0) end
  end
end
