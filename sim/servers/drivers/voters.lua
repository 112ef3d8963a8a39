-- SPDX-License-Identifier: Apache-2.0
-- Reads who votes, with a driver's `members`. Each member's own list explains how it behaves, however old that list is.
-- But a change of membership counts as made only by a list that follows an acknowledged write, if there are keys.
local require = ...
local native = require "native"
local check = require "drivers.check"
local inventory = require "drivers.inventory"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local shared = native.shared
local driver = shared.driver
local voters = {}

local TIMEOUT = 5
local POLL_ELECTIONS, WAIT_ELECTIONS = 2, 2
local WITNESS_KEY = "faultlinevoters"

---@type fun(m: table): integer
local function bit_of(m) return 1 << m.id - 1 end

---@param task driver.task of that member
---@param via table
---@return integer? set nil if the member has given no list
local function read_list(task, via)
  local is_ok, list = shared.call(task, function()
    return (driver.members(shared.connection_for("members", via), via))
  end, native.now() + TIMEOUT)
  if not is_ok then return nil end

  check.that(type(list) == "table", check.at("members"), list, "it to return a list of the voters")
  local set = 0
  for _, member in ipairs(list) do set = set | 1 << network.member_id(check.at("members"), member) - 1 end
  if set == 0 then return nil end

  inventory.count("members")
  native.report_voters(set)
  return set
end

---@param task driver.task
function voters.poll(task)
  local m, began = shared.members[task.scope.member], native.now()
  if shared.learned.lacks_founders then native.waive_founders() end
  while true do
    task.scope.voters = read_list(task, m)
    local pause = POLL_ELECTIONS * m.election
    -- c:await_healthy waits for the founders. One of them may never come, so the pauses grow.
    if native.awaits_founders() then pause = math.min(pause, math.max(shared.POLL, (native.now() - began) / 8)) end
    tasks.sleep(shared.is_first_boot and shared.POLL or pause)
  end
end

---A list may lack a change that is logged but not committed, or show one that will be undone. A write commits all that
---precedes it, and a follower hears of that commit by the next write.
---@type fun(task: driver.task, is_addition: boolean, m: table, via: table): boolean
local function is_made(task, is_addition, m, via)
  local function is_listed_as_wanted()
    local set = read_list(task, via)
    return set ~= nil and set & bit_of(via) ~= 0 and (set & bit_of(m) ~= 0) == is_addition
  end
  if not is_listed_as_wanted() then return false end

  if not shared.has_keys then -- Without a write, a list that lasts must do.
    tasks.sleep(via.election)
    return is_listed_as_wanted()
  end

  local awaits_newcomer = is_addition and driver.add_before_start and #m.peers <= 2
  for _ = 1, awaits_newcomer and 0 or 2 do
    local write = shared.ask(task, via.id, TIMEOUT, "put", WITNESS_KEY, native.unique_value())
    if not (write.is_ok and is_listed_as_wanted()) then return false end
  end
  return true
end

---Requests a change, and waits for a while until the list shows it. Without `add_member`, a member joins by starting.
---@param task driver.task of `via`
---@param name "add_member"|"remove_member"
---@param m table
---@param via table
---@return boolean is_made
---@return true|driver.failure
function voters.change(task, name, m, via)
  local is_accepted, result = true, true
  if driver[name] then is_accepted, result = shared.call_hook(task, name, m, via) end
  if is_accepted and result ~= true then return true, result end -- The caller reports that mistake.

  local has_sent = is_accepted or task.has_sent
  local deadline = native.now() + (is_accepted and WAIT_ELECTIONS * via.election or 0)
  while via ~= m do
    if is_made(task, name == "add_member", m, via) then return true, true end
    if native.now() >= deadline then break end
    tasks.sleep(via.election / 4)
  end

  task.has_sent = has_sent
  if not is_accepted then return false, result end
  return false, { kind = "fail", reason = ("the list of %s does not confirm the change"):format(via.name) }
end

---Asks a member to leave, and gives it time for that. Other members confirm the change afterwards.
---@param task driver.task of that member
---@param m table
---@return boolean is_accepted
---@return true|driver.failure
function voters.leave(task, _, m)
  local is_accepted, result = shared.call_hook(task, "leave", m, m)
  local deadline = native.now() + WAIT_ELECTIONS * m.election
  while is_accepted and native.now() < deadline do
    tasks.sleep(m.election / 4)
    local has_left = driver.members and (read_list(task, m) or 0) & bit_of(m) == 0
    if has_left then break end
  end
  return is_accepted, result
end

return voters
