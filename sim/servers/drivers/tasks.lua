-- SPDX-License-Identifier: Apache-2.0
-- Runs a driver's functions as coroutines that wait for sockets, timers and programs.
local require = ...
local native = require "native"
local coroutine = coroutine
local tasks = {}

local INSTANT, INSTANT_SLEEPS_MAX = 1e-5, 200000

---@class driver.scope a member's incarnation or a client's session
---@field handles table<integer, driver.handle>
---@field [string] any

---@class driver.handle
---@field id integer
---@field scope driver.scope
---@field pieces string[] what has arrived and is unread
---@field result? string set when it has ended
---@field code? integer the status of a call of gRPC
---@field text? string and its message
---@field waiter? driver.task

---@class driver.task
---@field scope driver.scope
---@field thread thread
---@field owned driver.handle[] closed when the current call of the driver ends
---@field deadline? number
---@field is_connecting? boolean what the current call opens outlasts it
---@field instant_sleeps? integer in a row
---@field has_sent? boolean a request may have reached a server
---@field sent? string the current call's last request, for messages
---@field received? string and the reply to it
---@field reply? driver.reply that reply, if the request was a template's
---@field reply_end? "line"|"close"|"silence"
---@field is_malformed? boolean the reply has broken the protocol
---@field is_grpc? boolean the task has begun a call of gRPC
---@field has_tls? boolean the last such call used TLS
---@field follows_redirects? boolean a template's request may go on to another member
---@field performer? integer the last member that it has gone to
---@field is_unsupported? boolean a node of Maelstrom has said so of the request

---@class driver.failure an expected error, unlike a mistake in the driver
---@field kind "fail"|"info"|"timeout"|"reject"|"redirect"
---@field reason string
---@field target? integer
local Failure = { __tostring = function(failure) return failure.reason end }

---@type driver.task?
local current

---@param what string
---@return driver.task
function tasks.current(what)
  return current or error(what .. ": can be called only inside a function of the driver", 0)
end

---@param kind string
---@param reason string
---@param target? integer
function tasks.raise(kind, reason, target)
  tasks.current(kind)
  error(setmetatable({ kind = kind, reason = reason, target = target }, Failure))
end

---@param err any
---@return driver.failure|string
local function on_error(err)
  return getmetatable(err) == Failure and err or native.locate_error(err)
end

---Like pcall, but mistakes pass through.
---@param fn function
---@return boolean ok
---@return any ... the results, or the failure
function tasks.try(fn, ...)
  local results = table.pack(xpcall(fn, on_error, ...))
  local err = results[2]
  if not results[1] and getmetatable(err) ~= Failure then
    local has_drivers_line = err:find("^[^\n]*%.lua:%d+:") and not err:find("^sim/servers/drivers/")
    local place = not has_drivers_line and native.place(fn) -- A tail call left no line.
    error(place and place .. ": " .. err or err, 0)
  end
  return table.unpack(results, 1, results.n)
end

---@param task driver.task
local function resume(task, ...)
  local outer = current
  current = task
  local ok, err = coroutine.resume(task.thread, ...)
  current = outer
  if not ok then error(err, 0) end
end

---@param scope driver.scope
---@param fn fun(task: driver.task, ...)
function tasks.spawn(scope, fn, ...)
  local task = { scope = scope, owned = {}, thread = coroutine.create(fn) }
  resume(task, task, ...)
end

---@param id integer
---@return driver.handle
function tasks.handle(id)
  local scope = tasks.current("handle").scope
  scope.handles[id] = { id = id, scope = scope, pieces = {} }
  return scope.handles[id]
end

---@param handles driver.handle[]
function tasks.close(handles)
  for _, handle in ipairs(handles) do
    native.close(handle.id)
    handle.scope.handles[handle.id], handle.result = nil, handle.result or ""
  end
end

---@param handle driver.handle
function tasks.wake(handle)
  if handle.waiter then resume(handle.waiter) end
end

---Waits for the handle's next event, or fails at the timeout or the task's deadline.
---@param handle driver.handle
---@param what string
---@param timeout? number
function tasks.wait(handle, what, timeout)
  local task = tasks.current(what)
  if what ~= "sleep" then task.instant_sleeps = 0 end
  local left = math.min(timeout or math.huge, (task.deadline or math.huge) - native.now())
  if left < 0 then tasks.raise("timeout", what .. ": timed out") end
  local timer = left < math.huge and tasks.handle(native.timer(left)) or {}
  handle.waiter, timer.waiter = task, task
  coroutine.yield()
  handle.waiter = nil
  local is_late = timer.result
  if timer.id then tasks.close { timer } end
  if is_late then tasks.raise("timeout", what .. ": timed out") end
end

---@param seconds number
function tasks.sleep(seconds)
  local task = tasks.current("sleep")
  task.instant_sleeps = seconds < INSTANT and (task.instant_sleeps or 0) + 1 or 0
  if task.instant_sleeps > INSTANT_SLEEPS_MAX then
    error("sleep: an endless loop of sleeps that let almost no time pass; sleep for 1 ms or more", 0)
  end
  local timer = tasks.handle(native.timer(seconds))
  tasks.wait(timer, "sleep")
  tasks.close { timer }
end

return tasks
