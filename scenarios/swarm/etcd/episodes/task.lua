-- One performance of an operation. The episode can see whether it has ended, and whether it waits on purpose. A task
-- that does neither is in a call to the cluster.

local POLL = 2*ms

---@class episodes.task
---@field name string of its operation
---@field c faultline.cluster
---@field state episodes.state
---@field dice episodes.dice
---@field on_begin? fun()
---@field is_interrupted boolean it is an episode's own operation, or the rehearsal of that
---@field is_waiting boolean
---@field is_done boolean
local Task = {}
Task.__index = Task

---@param state episodes.state
---@param name string
---@param dice episodes.dice
---@param on_begin? fun()
---@return episodes.task
function Task.new(state, name, dice, on_begin)
  local task = { name = name, c = state.c, state = state, dice = dice, on_begin = on_begin }
  task.is_interrupted, task.is_waiting, task.is_done = on_begin ~= nil, false, false
  return setmetatable(task, Task)
end

-- Says that the operation's preparation is over, and that its own steps follow. Only the first call counts.
function Task:begin()
  local on_begin = self.on_begin
  self.on_begin = nil
  if on_begin then on_begin() end
end

---@param duration number
function Task:sleep(duration)
  self.is_waiting = true
  sleep(math.max(0, duration))
  self.is_waiting = false
end

-- Unlike `eventually`, this expects nothing.
---@param within number
---@param condition fun(): any
---@return any # the condition's last value
function Task.poll(within, condition)
  local deadline = now() + within
  while not condition() and now() < deadline do sleep(POLL) end
  return condition()
end

---@param within number
---@param condition fun(): any
---@return any
function Task:await(within, condition)
  self.is_waiting = true
  local result = Task.poll(within, condition)
  self.is_waiting = false
  return result
end

-- For a part of the operation that does not belong to its steps, or that runs beside it.
---@return episodes.task
function Task:helper() return Task.new(self.state, self.name, self.dice:split()) end

return Task
