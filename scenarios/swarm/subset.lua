-- Draws the faults or workloads that a seed enables. Each is enabled once in every few seeds.

local names = require "names"

---@param name string
---@param all string[]
---@param most integer the subsets have between 2 and about so many items
---@return string[]
local function draw(name, all, most)
  local turns, chosen, rest = { true }, {}, {}
  for i = 2, math.floor(2 * #all / (2 + most) + 0.5) do turns[i] = false end
  for _, item in ipairs(shuffle { table.unpack(all) }) do
    table.insert(choose_evenly(name .. " " .. item, turns) and chosen or rest, item)
  end
  while #chosen < 2 and #rest > 0 do chosen[#chosen + 1] = table.remove(rest) end
  return chosen
end

---@param name string a parameter that overrides the draw with a list separated by commas
---@param all string[]
---@param most integer
---@param defined table<string, any> by name, everything that a user may ask for, also if no seed draws it
---@param requested? string a list that overrides the draw, unless the parameter does
---@return string[]
---@return boolean is_drawn false if the user has replaced the draw
return function(name, all, most, defined, requested)
  local given
  if name == "faults" then
    given = names.declare_faults(defined)
  else
    given = declare_param(name, { values = names.keys(defined), list = true })
  end
  local chosen, drawn = {}, table.concat(draw(name, all, most), ",")
  for word in param(name, requested or drawn):gmatch("[^,]+") do
    chosen[#chosen + 1] = name == "faults" and names.fault(word, defined) or word
  end
  return chosen, not (given or requested)
end
