-- SPDX-License-Identifier: Apache-2.0
-- The phases from which the rows of a client check are made. They are a check.client of store.lua.
local require = ...
local evidence = require "lock_check.evidence"
local patterns = require "lock_check.patterns"
local programs = require "lock_check.programs"
local store = require "lock_check.store"
local verdict = require "lock_check.client_verdict"
local at, max, now, offers, random, sleep = at, math.max, now, offers, random, sleep

local OUTAGE_PERIODS, SHORTEST_OUTAGE = 2, 60 -- Nothing shows after how many retries a client gives up.
local POLL, IN_FLIGHT = 1, 0.5
local CHANGES_FOR_EACH_MEMBER = 2 -- A watcher that polls the members in turn must get to the failed one.

---@type check.client
local phases = { LONGEST_RESTART_DELAY = 5 }

-- --- before a fault ---

---@type fun(run: client.run)
function phases.launch(run)
  run.app = programs.add(run)
  run.sign.listen(run.app)
  if offers "native" then return end

  at("print", { member = run.app }, function(_, event)
    run.last_line = event.line
    local is_noted = run.sign.patterns and patterns.match(run.sign.patterns, event.line)
    if not is_noted then evidence.add_line(run, event.line) end
  end)
end

---@type fun(run: client.run)
function phases.measure(run)
  local sign = run.sign
  run.restarts_at_start = run.restarts
  run.period = sign.measure() or programs.give_up(run, sign.problem, sign.patterns)
  run.restarts_at_start = nil
  if not sign.meter then return end

  run.usual = sign.measure_work()
  if run.usual.rate == 0 then
    programs.give_up(run, ("the program worked at its start, but then not for %.0f s, without a fault")
      :format(run.usual.window))
  end
end

function phases.prepare(run)
  if run.sign.change then run.sign.change() end
  phases.launch(run)
  phases.measure(run)
  verdict.require_order(run, "its start")
end

function phases.begin_fault(run)
  if run.period then sleep(POLL + random()) end -- The seed decides what the program is doing.
  store.write_back(run) -- A write that the store loses is no fault of the program.
  run.unhealthy, run.fault_began = run.unhealthy or 0, now()
  evidence.begin(run, run.app)
end

-- --- in a fault ---

---`store_serves` is true if only the program has a fault.
function phases.outlast(run, store_serves)
  run.outage = run.options.outage or max(SHORTEST_OUTAGE, OUTAGE_PERIODS * (run.period or 0))
  local sign, deadline = run.sign, now() + run.outage
  local before = sign.successes and sign.successes()
  if store_serves and sign.is_missing then
    while now() + POLL < deadline and not sign.is_missing() do sleep(POLL) end
  end
  sleep(max(0, deadline - now()))
  if not before then return end

  -- A lease, or a job from before the fault, can keep the program working at first.
  local count, last = sign.successes()
  if count - before >= 2 and last > deadline - run.outage / 2 then run.works_without_store = true end
end

---One change for each fault, because a stream of changes would hide a missed one.
---@type fun(run: client.run)
function phases.change_and_compact(run)
  if run.sign.change then run.sign.change() end
  store.compact(run)
end

function phases.check_failover(run, cause, repair)
  local since = now()
  phases.change_and_compact(run)
  if not verdict.require_health(run, "no failover", cause) then return end

  -- A client may come back to the failed member only when it renews its connections.
  sleep(max(0, since + (run.options.outage or 0) - now()))
  if not run.sign.meter then
    verdict.require_steady(run, "no failover", cause, CHANGES_FOR_EACH_MEMBER * #run.c)
    return
  end

  local demand = { rule = "no failover", partial_rule = "partial failover", cause = cause, since = since,
    repair = repair }
  if verdict.require_share(run, demand) then verdict.qualify_failover(run, since) end
end

-- --- after a fault ---

---A watcher stays cut off until the key has changed, since it might otherwise be back first.
---@type fun(run: client.run, repair: function)
function phases.repair_store(run, repair)
  local cut
  if run.sign.change then
    sleep(IN_FLIGHT) -- The cut must not drop the resets of a store that has just failed.
    cut = run.c:inject("isolate", { on = run.app })
  end

  repair()
  phases.change_and_compact(run)
  if cut then cut:undo() end
end

---A watcher may read the key once when it reconnects, and yet not watch it again.
---@type fun(run: client.run, cause: string): boolean
function phases.require_recovery(run, cause)
  run.recovery = { rule = "no recovery", partial_rule = "partial recovery", cause = cause, since = now() }
  if not verdict.require_health(run, "no recovery", cause) then return false end
  if not run.sign.change then return verdict.require_use(run, cause) end

  sleep(POLL)
  run.sign.change()
  return verdict.require_health(run, "no recovery", "the next change after " .. cause)
end

---After a known finding, the next fault needs a healthy program.
---@type fun(run: client.run)
function phases.revive(run)
  programs.restart(run)
  sleep(phases.LONGEST_RESTART_DELAY)
  run.recovery = nil
end

function phases.check_recovery(run, cause, repair)
  if repair then phases.repair_store(run, repair) end
  if not phases.require_recovery(run, cause) then phases.revive(run) end
end

---Health must last. A loss that any fault of the row has left is still there after the last one.
---@type fun(run: client.run)
function phases.finish(run)
  if not run.recovery then return end
  if run.sign.meter then
    verdict.require_share(run, run.recovery)
  elseif run.sign.has_shown() then
    verdict.require_steady(run, "no recovery", run.recovery.cause, CHANGES_FOR_EACH_MEMBER)
  end
end

return phases
