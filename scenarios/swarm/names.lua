-- Declares the fuzzers' parameters, and reads the faults that a user has named.

local names = {}

---@param set table<string, any>
---@param first? string
---@return string[] # `first`, then the keys of `set` in alphabetical order
function names.keys(set, first)
  local keys = { first }
  for key in pairs(set) do keys[#keys + 1] = key end
  return keys
end

-- A fuzzer may define a fault under its alias.
---@param word string
---@param kinds table<string, function>
---@return string? # its key in `kinds`
function names.fault(word, kinds)
  if kinds[word] then return word end
  local kind = fault_kinds()[word] or {}
  for _, name in ipairs { kind.name, kind.alias } do
    if kinds[name] then return name end
  end
end

---@param kinds table<string, function>
---@return string[]? # the keys that --faults names; nil without it, and for `all`
function names.requested_faults(kinds)
  local option, list = requested_faults() or "all", {}
  if option == "all" then return nil end
  for word in (option == "none" and "" or option):gmatch "[^,]+" do
    list[#list + 1] = names.fault(word, kinds) or error(("--faults: this fuzzer has no fault %s"):format(word), 0)
  end
  return list
end

-- Declare `faults` for the fuzzers of servers.
---@param kinds table<string, function>
---@return string? given
function names.declare_faults(kinds)
  -- The last three need the built-in core, and a run that asks for them says so.
  local unlisted, offered = { "disk", "clock", "delay", "compound", "disk_failure", "replace" }, {}
  for kind in pairs(kinds) do offered[kind] = true end
  for _, kind in ipairs(unlisted) do offered[kind] = nil end
  return declare_param("faults", { values = names.keys(offered), unlisted = unlisted, list = true })
end

-- Declare the parameters that world.lua draws.
function names.declare()
  declare_param("latency", { values = { "lan", "wan", "exponential", "lognormal", "pareto" } })
  declare_param("sync", { values = { "fast", "usual", "slow", "exponential" } })
  declare_param("mix", { values = { "1", "2", "3", "4" } })
  declare_param("workload", { values = { "values", "watches", "leases", "requests" } })
  declare_param("action", { values = { "none", "reconfigure", "isolate", "transfer" } })
end

return names
