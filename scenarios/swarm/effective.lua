-- Refuses faults that a user has asked for, but that cannot take effect in this campaign.

local NUMBERS = { "one", "two", "three" }

-- Call it after `faults` has been drawn.
---@param members integer the size of the cluster, if every seed has it; otherwise 0
---@param obstacles table<string, string> why each further kind cannot take effect
---@param requested? string the list from --faults
return function(members, obstacles, requested)
  for name, kind in pairs(fault_kinds()) do
    if members > 0 and members < kind.members then
      obstacles[name] = ("needs at least %s members"):format(NUMBERS[kind.members])
    end
  end
  for _, kind in ipairs { "disk_failure", "replace" } do
    obstacles[kind] = "exists only in the built-in core's fuzzer"
  end
  local option = requested and "--faults" or "--param faults"
  for kind in (requested or param("faults", "")):gmatch "[^,]+" do
    if obstacles[kind] then error(("%s: %s %s"):format(option, kind, obstacles[kind]), 0) end
  end
end
