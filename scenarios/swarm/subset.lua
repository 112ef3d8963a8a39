-- Draws the faults or workloads that a seed enables.

---@param name string a parameter that overrides the draw with a list separated by commas
---@param all string[]
---@param most integer
---@return string[]
return function(name, all, most)
  declare_param(name, { values = all, list = true })
  local chosen = {}
  for word in param(name, table.concat(shuffle(all), ",", 1, random(2, math.min(most, #all)))):gmatch("[^,]+") do
    chosen[#chosen + 1] = word
  end
  return chosen
end
