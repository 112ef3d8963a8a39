-- SPDX-License-Identifier: Apache-2.0
-- The sign `watches`: the program is healthy if its last line has the number of the last change.
local require = ...
local native = require "native"
local evidence = require "lock_check.evidence"
local patterns = require "lock_check.patterns"
local programs = require "lock_check.programs"
local signs = require "lock_check.signs.common"
local store = require "lock_check.store"
local max, min, now, offers, sleep = math.max, math.min, now, offers, sleep

local FIRST_VALUE, FIRST_CHANGE_DELAY = 101, 2 -- Values are unlike other numbers in a line, yet fit an IPv4 address.
local LONGEST_START, CHANGES_IN_LIMIT = 10, 10

---@alias client.showing { number: integer, time: number }
---@alias client.regression { older: client.showing, newer: client.showing }

---@type fun(text: string, number: integer): boolean
local function has_number(text, number) return text:find("%f[%d]" .. number .. "%f[%D]") ~= nil end

---A line that names two values, such as the old and the new one, does not say which of them the program has.
---@type fun(text: string, written: table<string, integer>): integer?
local function only_value(text, written)
  local found
  for digits in text:gmatch "%d+" do
    if found and written[digits] and written[digits] ~= found then return nil end
    found = found or written[digits]
  end
  return found
end

---A write with an unknown outcome may have arrived, and a second one would be a second change.
---@type fun(run: client.run, value: string)
local function write(run, value)
  local key, is_retry = run.options.watches, false
  store.insist(run, "take a write", function()
    if type(key) == "function" then return key(run.c, value) end
    local observer = store.observer(run)
    if not observer then return false end

    if is_retry and observer:get(key) == value then return true end
    is_retry = true
    return observer:put(key, value)
  end)
end

---Returns nil if the check cannot delete the key.
---@type fun(run: client.run): (fun(): any)?
local function deletion_of(run)
  local key, deletes = run.options.watches, run.options.deletes
  if deletes then return function() return deletes(run.c) end end
  if type(key) == "function" or not offers "delete" then return nil end

  return function()
    local observer = store.observer(run)
    return observer and observer:delete(key)
  end
end

---@type fun(run: client.run, value: string): boolean
local function has_store_lost(run, value)
  local key = run.options.watches
  if type(key) == "function" then return false end

  local stored
  store.insist(run, "answer", function()
    local observer = store.observer(run)
    if not observer then return false end
    stored = observer:get(key)
    return stored ~= false
  end)
  return stored ~= value
end

---@type fun(run: client.run): client.sign
return function(run)
  signs.require_keys(run, "watches")
  local options = run.options
  local sign = { symptom = "did not show the new value", patterns = options.shows,
    problem = ("no line that matches shows = %s had the new value, without a fault")
      :format(patterns.describe(options.shows)) }
  local number, value, changed, shown = FIRST_VALUE - 1, nil, 0, nil
  local written, newest, regression = {}, nil, nil
  local pace = FIRST_CHANGE_DELAY

  ---@param seen integer?
  local function follow_order(seen)
    if not seen then return end
    local showing = { number = seen, time = now() }
    if not newest or seen > newest.number then
      newest = showing
    elseif seen < newest.number then
      regression = regression or { older = showing, newer = newest }
    end
  end

  function sign.listen(app)
    app:on(options.shows, function(_, capture)
      follow_order(only_value(tostring(capture), written))
      if not has_number(tostring(capture), number) then
        shown = nil
      elseif not shown then
        shown = now()
      end
    end)
  end

  -- A new process may replay the store's history, or begin with a copy on its disk.
  function sign.forget() shown, newest = nil, nil end
  function sign.has_shown() return shown ~= nil end

  function sign.has_regressed() return regression ~= nil end

  function sign.take_regression()
    local found = regression
    regression = nil
    if not found or not has_store_lost(run, value) then return found end
    native.note_limit("the store itself lost a watched value, so the program could return to an older one")
  end

  function sign.change()
    repeat number = number + 1 until not has_number(options.value, number)
    value, shown, written[tostring(number)] = options.value:gsub("{value}", number), nil, number
    evidence.add_action(run, "the watched value becomes " .. value)
    write(run, value)
    changed = now()
  end

  local deletion = deletion_of(run)
  if deletion then
    function sign.delete()
      evidence.add_action(run, "the watched key is deleted")
      store.insist(run, "take a deletion", deletion)
    end
  end

  ---@type fun(limit: number?): boolean
  local function await(limit)
    programs.wait(run, function() return shown or programs.never_starts(run) end, limit)
    signs.count_unhealthy(run, changed, shown or now())
    return shown ~= nil
  end

  -- A return to an older value decides the row, so the caller need not wait any longer.
  function sign.await()
    local is_hopeless = programs.hopelessness(run)
    programs.wait(run, function() return shown or regression or is_hopeless() end)
    signs.count_unhealthy(run, changed, shown or now())
    return shown ~= nil
  end

  function sign.keep(count) programs.wait(run, function() return regression end, count * pace) end

  function sign.await_any_change()
    local since, delay = now(), FIRST_CHANGE_DELAY
    local deadline = since + programs.limit(run)
    repeat
      sign.change()
      await(min(delay, deadline - now()))
      delay = min(2 * delay, programs.limit(run) / CHANGES_IN_LIMIT)
    until shown or now() >= deadline or programs.never_starts(run)

    signs.count_unhealthy(run, since, shown or now())
    return shown ~= nil
  end

  -- A program may show only the changes after its start, and may poll for them.
  function sign.measure()
    sign.reads_at_start = await(LONGEST_START)
    if not shown and not sign.await_any_change() then return nil end

    sleep(FIRST_CHANGE_DELAY) -- Many programs read the key first, and then begin to watch it.
    sign.change()
    if not await() then return nil end
    pace = max(shown - changed, 0) + FIRST_CHANGE_DELAY
    return max(pace, native.lease_of(run.app.name) or 0)
  end

  return sign
end
