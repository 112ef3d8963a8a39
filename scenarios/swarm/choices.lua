-- What a seed draws, and how a user's parameters and --faults replace that. A fuzzer draws first and decides
-- afterwards, so that a parameter shifts no other draw.

local kit = require "toolkit"

local choices = {}

---@param set table<string, any>
---@param first? string
---@return string[] # `first`, then the keys of `set` in alphabetical order
function choices.keys(set, first)
  local keys = { first }
  for key in pairs(set) do keys[#keys + 1] = key end
  return keys
end

-- A parameter whose values a short campaign covers evenly.
---@generic T
---@param name string
---@param values T[] a value occurs as often as its weight
---@return T
function choices.evenly(name, values) return param(name, choose_evenly(name, values)) end

-- Declares these parameters.
---@param list string[]
---@return string? name of the first that the user has given
function choices.first_given(list)
  local first
  for _, name in ipairs(list) do
    if declare_param(name, {}) then first = first or name end
  end
  return first
end

-- A parameter that is a list with commas, or `none`.
---@type fun(name: string, drawn: string[]): string[]
function choices.list(name, drawn) return kit.split(param(name, #drawn > 0 and table.concat(drawn, ",") or "none")) end

-- --- faults ---

-- A fuzzer may define a fault under its alias.
---@param word string
---@param kinds table<string, fuzz.step>
---@return string? # its key in `kinds`
function choices.fault(word, kinds)
  if kinds[word] then return word end
  local kind = fault_kinds()[word] or {}
  for _, name in ipairs { kind.name, kind.alias } do
    if kinds[name] then return name end
  end
end

---@param kinds table<string, fuzz.step>
---@return string[]? # the keys that --faults names; nil without it, and for `all`
function choices.requested_faults(kinds)
  local option, list = requested_faults() or "all", {}
  if option == "all" then return nil end
  for _, word in ipairs(kit.split(option)) do
    list[#list + 1] = choices.fault(word, kinds) or error(("--faults: this fuzzer has no fault %s"):format(word), 0)
  end
  return list
end

-- Declares `faults` for the fuzzers of servers.
---@param kinds table<string, fuzz.step>
---@return string? given
function choices.declare_faults(kinds)
  -- The last three need the built-in core, and a run that asks for them says so.
  local unlisted = { "disk", "clock", "delay", "compound", "disk_failure", "replace" }
  local offered = kit.others(choices.keys(kinds), table.unpack(unlisted))
  return declare_param("faults", { values = offered, unlisted = unlisted, list = true })
end

-- Call it once all kinds are defined.
---@param kinds table<string, fuzz.step>
---@return string? requested the list from --faults, which is empty for `none`
---@return boolean are_pinned the user has chosen the faults, so the fuzzer adds none
function choices.pinned_faults(kinds)
  local given, requested = choices.declare_faults(kinds), choices.requested_faults(kinds)
  if given and requested then error("found --faults and --param faults, expected one of them", 0) end
  return requested and table.concat(requested, ","), (given or requested) ~= nil
end

-- Refuses faults that a user has asked for, but that cannot take effect. Call it after `faults` has been drawn.
---@param members integer the size of the cluster, if every seed has it; otherwise 0
---@param obstacles table<string, string> why each further kind cannot take effect
---@param requested? string the list from --faults
function choices.check_faults(members, obstacles, requested)
  for name, kind in pairs(fault_kinds()) do
    if members > 0 and members < kind.members then
      obstacles[name] = ("needs at least %s members"):format(({ "one", "two", "three" })[kind.members])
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

-- --- subsets ---

-- Draws the faults or workloads that a seed enables. Each is enabled once in every few seeds.
---@param name string a parameter that overrides the draw with a list separated by commas
---@param all string[]
---@param most integer the subsets have between 2 and about so many items
---@param defined table<string, any> by name, everything that a user may ask for, also if no seed draws it
---@param requested? string a list that overrides the draw, unless the parameter does
---@return string[]
---@return boolean is_drawn false if the user has replaced the draw
function choices.subset(name, all, most, defined, requested)
  local given
  if name == "faults" then
    given = choices.declare_faults(defined)
  else
    given = declare_param(name, { values = choices.keys(defined), list = true })
  end

  local turns, drawn, rest = kit.pad({ true }, math.floor(2 * #all / (2 + most) + 0.5), false), {}, {}
  for _, item in ipairs(shuffle { table.unpack(all) }) do
    table.insert(choose_evenly(name .. " " .. item, turns) and drawn or rest, item)
  end
  while #drawn < 2 and #rest > 0 do drawn[#drawn + 1] = table.remove(rest) end

  local chosen = {}
  for word in param(name, requested or table.concat(drawn, ",")):gmatch("[^,]+") do
    chosen[#chosen + 1] = name == "faults" and choices.fault(word, defined) or word
  end
  return chosen, not (given or requested)
end

-- --- short and long seeds ---

-- A user who sets the faults or one of these has chosen what a seed of a server does, and gets all of it.
choices.ACTIVITIES = {
  "workloads", "duration", "triggered", "chains", "sequence", "ending", "handovers", "turns", "rounds",
}

-- A short seed fails about as often as a long one, at a sixth to a half of its cost, but some bugs need the long ones.
-- Call this before any other draw, so that each length covers the values of `choose_evenly` by itself.
---@param pattern string has a letter for each boot, "s" or "L", and repeats
---@param is_tuned any the user has chosen what a seed does
---@return boolean is_short this seed is
---@return boolean has_short the campaign has short seeds
function choices.length(pattern, is_tuned)
  declare_param("length", { values = { "mixed", "short", "long" } })
  local length = param("length", is_tuned and "long" or "mixed")
  if length ~= "mixed" then return length == "short", length == "short" end

  local turns = {}
  for letter in pattern:gmatch "%S" do table.insert(turns, letter) end
  return choose_in_turn(turns) == "s", true
end

return choices
