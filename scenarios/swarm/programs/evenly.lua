-- A parameter whose values a short campaign covers evenly.

---@generic T
---@param name string
---@param values T[] a value occurs as often as its weight
---@return T
return function(name, values) return param(name, choose_evenly(name, values)) end
