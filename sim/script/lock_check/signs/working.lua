-- SPDX-License-Identifier: Apache-2.0
-- The sign `working`: each success is a line of the program, or a probe of the scenario that has returned true.
local require = ...
local native = require "native"
local evidence = require "lock_check.evidence"
local patterns = require "lock_check.patterns"
local programs = require "lock_check.programs"
local share = require "lock_check.share"
local signs = require "lock_check.signs.common"
local store_use = require "lock_check.store_use"
local max, now, sleep, spawn = math.max, now, sleep, spawn

local MARGIN = 1.25
local PROBE_INTERVAL, OPEN_PROBES_MAX = 1, 60
local ENOUGH_LINES, ENOUGH_PROBES = 0.85, 0.95 -- The pace of probes is the check's own, so only failures change it.

---Probes do not wait for each other, so one that hangs costs one success.
---@type fun(run: client.run, app: faultline.application, on_result: fun(is_success: boolean))
local function probe(run, app, on_result)
  local open_count = 0
  local function ask()
    open_count = open_count + 1
    local result, detail = run.options.working(run.c, app)
    open_count = open_count - 1
    if not result then evidence.add_failed_probe(run, detail) end
    on_result(result ~= nil and result ~= false)
  end

  while not run.is_over do
    if open_count < OPEN_PROBES_MAX then spawn(ask) else on_result(false) end
    sleep(PROBE_INTERVAL)
  end
end

---@type fun(run: client.run): client.sign
return function(run)
  local working = run.options.working
  local is_probed = type(working) == "function"
  local sign = { symptom = "did not work again", loss = "did only part of its work" }
  local count, last, interval = 0, 0, 0
  local results = {} ---@type { time: number, is_success: boolean }[]

  local function succeed()
    signs.count_unhealthy(run, last, now())
    count, last, interval = count + 1, now(), now() - last
  end

  if is_probed then
    sign.problem = "the function `working` returned true fewer than twice, without a fault"
    sign.meter = { enough = ENOUGH_PROBES, slack = 1 }
    function sign.listen(app)
      spawn(probe, run, app, function(is_success)
        results[#results + 1] = { time = now(), is_success = is_success }
        if is_success then succeed() end
      end)
    end

    function sign.describe_failures(since)
      local failed, total = 0, 0
      for _, result in ipairs(results) do
        if result.time >= since then total = total + 1 end
        if result.time >= since and not result.is_success then failed = failed + 1 end
      end
      return ("%d of %d probes failed"):format(failed, total)
    end
  else
    sign.problem = ("fewer than two lines matched working = %s, without a fault"):format(patterns.describe(working))
    sign.meter, sign.patterns = { enough = ENOUGH_LINES, slack = 1 }, working
    function sign.listen(app) app:on(working, succeed) end
  end

  function sign.successes() return count, last end

  function sign.meter.observe(duration)
    local before = count
    sleep(duration)
    signs.count_unhealthy(run, last, now())
    return count - before
  end

  -- One success can be that of a job from before the fault, so health takes two.
  function sign.await()
    sleep(MARGIN * (run.period or 0)) -- The program may work on until its lease ends.
    local wanted = count + 2
    for line = count + 1, wanted do
      local is_hopeless = programs.hopelessness(run)
      programs.wait(run, function() return count >= line or is_hopeless() end)
      if count < line then break end
    end
    signs.count_unhealthy(run, last, now())
    return count >= wanted
  end

  function sign.measure()
    if sign.await() then return max(interval, native.lease_of(run.app.name) or 0) end
  end

  function sign.measure_work()
    local use, replies, before = store_use.watch(run.app), native.exchanges(run.app), count
    local usual = share.measure(sign.meter, interval)
    if not is_probed then run.replies_per_success = (native.exchanges(run.app) - replies) / max(count - before, 1) end
    run.use_gap = store_use.conclude(use, share.longest_window(interval))
    return usual
  end

  return sign
end
