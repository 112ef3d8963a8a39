-- A large value for a real server, which a failure's report can follow by its start.

---@param size integer
---@return string
return function(size)
  local value = unique_value()
  return value .. ("x"):rep(size - #value)
end
