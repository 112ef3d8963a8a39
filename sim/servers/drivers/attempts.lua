-- SPDX-License-Identifier: Apache-2.0
-- Shows each attempt at a key to Raft's rules, and its reply to the report of a lack of progress.
local require = ...
local native = require "native"
local network = require "drivers.network"
local shared = native.shared
local attempts = {}

local IS_ABOUT_KEY = { put = true, cas = true, get = true, get_own = true }

---@class driver.attempt
---@field name string of the driver's function
---@field key? string
---@field id? integer nil unless the rules observe it

---@param name string of the driver's function
---@param request { made_at: number, key: string?, value: string?, expected: string?, arguments: string? }
---@return driver.attempt
function attempts.begin(name, request)
  local attempt = { name = name, key = request.key }
  if request.arguments then return attempt end -- An operation of the driver's own may have any name.

  if name == "put" or name == "cas" then
    attempt.id = native.begin_call(request.made_at, name, request.key, request.value, request.expected)
  elseif IS_ABOUT_KEY[name] then
    attempt.id = native.begin_call(request.made_at, name, request.key)
  end
  return attempt
end

---@type fun(task: driver.task, ok: boolean, result: any): string
local function outcome_of(task, ok, result)
  if ok then return "ok" end
  if result.kind == "reject" or result.kind == "redirect" or not task.has_sent then return "no effect" end
  return "unknown"
end

---@type fun(attempt: driver.attempt, task: driver.task, member: integer, ok: boolean, result: any)
local function note_reply(attempt, task, member, ok, result)
  if task.received then
    native.note_reply(member, ("%s ← %s"):format(attempt.name, network.quote(task.received)))
  elseif ok then
    native.note_reply(member, ("%s ← %s"):format(attempt.name, native.describe(result)))
  elseif result.kind == "timeout" and task.has_sent then
    native.note_reply(member, nil)
  elseif task.has_sent then
    native.note_reply(member, ("%s ← %s"):format(attempt.name, result.reason))
  end
end

---@param attempt driver.attempt
---@param task driver.task
---@param member integer to which it was sent
---@param ok boolean
---@param result any what the function has returned, or its failure
function attempts.finish(attempt, task, member, ok, result)
  member = task.performer or member
  if attempt.id then
    local is_direct = shared.is_template[attempt.name] or shared.is_maelstrom
    native.end_call(attempt.id, member, outcome_of(task, ok, result), result, is_direct, attempt.key)
  end
  if native.wants_replies() then note_reply(attempt, task, member, ok, result) end
end

return attempts
