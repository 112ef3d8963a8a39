-- SPDX-License-Identifier: Apache-2.0
-- The sign `registers`: a key that the program keeps alive.
local require = ...
local native = require "native"
local programs = require "lock_check.programs"
local signs = require "lock_check.signs.common"
local store = require "lock_check.store"
local max, min, now, offers, sleep = math.max, math.min, now, offers, sleep

local POLL, MARGIN = 0.5, 1.25
local LEASE_SLACK = 3 -- A new leader extends every lease, and takes a moment to end one.
local ENOUGH, SHORTEST_WINDOW, WINDOW_LEASES = 0.95, 30, 2

---Returns nil if the store does not answer.
---@type fun(run: client.run): boolean?
local function is_registered(run)
  local key = run.options.registers
  if type(key) == "function" then return key(run.c) end

  local observer = store.observer(run)
  if not observer then return nil end
  if offers "revisions" then
    local records = observer:get(key, { prefix = true })
    if records then return #records > 0 end
  else
    local value = observer:get(key)
    if value ~= false then return value ~= nil end
  end
end

---An abandoned key looks healthy until its lease ends, so a key counts only once it has outlived a lease.
---@type fun(run: client.run): client.sign
return function(run)
  signs.require_keys(run, "registers")
  local sign = { symptom = "did not stay registered", loss = "stayed registered for only part of the time",
    listen = function() end }
  local missing_since

  local key = "the key that the function `registers` looks for"
  if type(run.options.registers) == "string" then
    key = ('the key of registers = "%s"'):format(run.options.registers)
  end

  function sign.is_missing()
    local is_present = is_registered(run)
    if missing_since then signs.count_unhealthy(run, missing_since, now()) end
    if is_present == nil then return nil end

    if is_present then missing_since = nil else missing_since = missing_since or now() end
    return not is_present
  end

  ---Waits until `is_missing` has given that answer for `duration`. The limit counts from the first other answer.
  ---@type fun(answer: boolean, duration: number, limit: number): boolean
  local function await_answer(answer, duration, limit)
    local deadline, since, is_hopeless = math.huge, nil, programs.hopelessness(run)
    while since or now() < deadline do
      if sign.is_missing() == answer then
        since = since or now()
      else
        since, deadline = nil, min(deadline, now() + limit)
      end
      if since and now() >= since + duration then return true end
      if programs.never_starts(run) or (answer == false and missing_since and is_hopeless()) then return false end
      sleep(POLL)
    end
    store.insist(run, "answer", function() return sign.is_missing() ~= nil end)
    return false
  end

  function sign.await()
    local lease = run.period or native.lease_of(run.app.name) or run.outage
    return await_answer(false, MARGIN * lease + LEASE_SLACK, programs.limit(run))
  end

  -- The work of a registration is the time for which its key exists.
  sign.meter = { enough = ENOUGH, slack = 0 }
  function sign.meter.observe(duration)
    local deadline, absence = now() + duration, 0
    while now() < deadline do
      local began, is_missing = now(), sign.is_missing()
      sleep(POLL)
      if is_missing then absence = absence + now() - began end
    end
    return max(duration - absence, 0)
  end

  function sign.measure_work() return { rate = 1, window = max(SHORTEST_WINDOW, WINDOW_LEASES * run.period) } end

  -- The lease is the time for which a new key outlives its program.
  function sign.measure()
    sign.problem = key .. " never appeared, without a fault"
    if not await_answer(false, 0, programs.limit(run)) then return nil end

    sign.problem = key .. " appeared, but did not stay registered without a fault"
    local began, limit = now(), max(programs.limit(run), 2 * (native.lease_of(run.app.name) or 0))
    programs.kill(run, run.apps)
    if not await_answer(true, 0, limit) then
      native.give_up_on_program(
        ("the key outlived the program by %.0f s (the option within), so it is no sign of health"):format(limit))
    end

    run.period = now() - began + POLL
    programs.start(run, run.apps)
    if sign.await() then return run.period end
  end

  return sign
end
