-- Draws the faults or workloads that a seed enables.

local names = require "names"

---@param name string a parameter that overrides the draw with a list separated by commas
---@param all string[]
---@param most integer
---@param defined table<string, any> by name, everything that a user may ask for, also if no seed draws it
---@return string[]
---@return boolean is_drawn false if the parameter has replaced the draw
return function(name, all, most, defined)
  local meanings = {}
  if name == "faults" then
    meanings = names.faults
    names.declare_faults(defined)
  else
    declare_param(name, { values = names.keys(defined), list = true })
  end
  local chosen, drawn = {}, table.concat(shuffle(all), ",", 1, random(math.min(2, #all), math.min(most, #all)))
  local list = param(name, drawn)
  for word in list:gmatch("[^,]+") do chosen[#chosen + 1] = meanings[word] or word end
  return chosen, list == drawn
end
