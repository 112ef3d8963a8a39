-- The value of a write to a real server. A failure's report searches messages and files for it, so no value may be part
-- of another. Seven digits also suit a driver that takes only integers, or only a few bytes. The audit's values begin
-- with 8, and those of scenarios/procedures with 9.

local last = 6310000

---@param usual? any the value on a core, if the caller also runs there
---@return any
return function(usual)
  if usual and not offers("processes") then return usual end

  last = last + 1
  return tostring(last)
end
