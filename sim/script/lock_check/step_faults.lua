-- SPDX-License-Identifier: Apache-2.0
-- Tries one fault at each chosen step of a tenure. An attempt has five parts:
--
--   1. All copies are killed, and the lock becomes free.
--   2. The victim starts alone, so that its steps repeat. Its rivals start at its grant, or just after the fault.
--   3. The fault strikes in the step's system call, and lasts until a rival works and the victim's lease is over.
--   4. The victim returns: while a rival has the lock, or once the lock is free again.
--   5. The victim serves another term, among running rivals.
local require = ...
local native = require "native"
local history = require "lock_check.history"
local patterns = require "lock_check.patterns"
local programs = require "lock_check.programs"
local verdict = require "lock_check.verdict"
local copies = require "lock_check.copies"
local steps = require "lock_check.steps"
local at, note, now, random, shuffle, sleep, spawn = at, note, now, random, shuffle, sleep, spawn
local assert = native.assert
local max, min = math.max, math.min
local step_faults = {}

local RECORDED_PERIODS, FAULT_PERIODS = 3, 1.25
local MARGIN = 1.25
local SHORTEST_GRACE, SHORTEST_TRIP, LONGEST_TRIP, SHORTEST_FAILOVER = 10, 0.05, 0.5, 1

---@class lock.stage
---@field run lock.run
---@field victim faultline.application
---@field rivals faultline.application[]
---@field attempt lock.attempt the current one
---@field counts table<string, integer> its steps so far, by class
---@field granted? number when the victim got the lock in it
---@field on_step? fun(step: lock.step)
---@field interval number the longest between two lines of the recorded tenure

---@class lock.injection
---@field verb string
---@field strike fun(run: lock.run, victim: faultline.application, step: lock.step): fun(): function
---  runs in the system call; its result completes the fault outside it, and returns the repair
---@field needs_request? boolean
---@field is_brief? boolean the victim may keep the lock
---@field is_fatal? boolean

---After this time, a lease that is not renewed has ended.
---@type fun(run: lock.run): number
local function expiry(run) return run.expiry or run.period end

-- --- faults ---

---Long enough for a request and its reply, yet short beside the lease.
---@type fun(run: lock.run): number
local function round_trip(run) return min(max(SHORTEST_TRIP, run.failover / 10), LONGEST_TRIP) end

---@type fun(kind: string): function
local function taking_down(kind)
  return function(run, victim)
    local repair = programs.take_down(run, kind, victim)
    return function() return repair end
  end
end

---@type lock.injection
step_faults.DEATH = { verb = "lost power", strike = taking_down "power_off", is_fatal = true }

---@type lock.injection
step_faults.CUT = { verb = "was cut off", strike = taking_down "isolate" }

---A pause at a request also delays its reply.
---@type lock.injection
step_faults.PAUSE = { verb = "was paused", strike = function(run, victim, step)
  local began, resume = now(), programs.take_down(run, "pause", victim)
  local function repair()
    if step.class ~= "action" then copies.note_delay(run, victim, began, now() - began) end
    resume()
  end
  return function() return repair end
end }

---@type lock.injection
step_faults.STOP = { verb = "got SIGTERM", is_fatal = true, strike = function(run, victim)
  return function() -- A signal cannot be sent inside a system call.
    local total, repair = native.fault_total(), programs.take_down(run, "stop", victim)
    if victim.alive and native.fault_total() == total then return repair end

    run.grace = run.options.grace or max(SHORTEST_GRACE, MARGIN * run.period)
    programs.wait(run, function() return not victim.alive end, run.grace)
    programs.kill(run, { victim })
    return repair
  end
end }

---The reset keeps TCP from sending the reply again.
---@type lock.injection
step_faults.LOST_REPLY = { verb = "lost a reply", needs_request = true, is_brief = true, strike = function(run, victim)
  local cut = run.c:inject("cut", { on = run.store, to = victim })
  return function()
    sleep(round_trip(run))
    run.c:reset(victim)
    return cut.undo
  end
end }

---The store never sees the request, but the victim cannot tell that from a lost reply.
---@type lock.injection
step_faults.LOST_REQUEST = { verb = "lost a request", needs_request = true, is_brief = true }
function step_faults.LOST_REQUEST.strike(run, victim)
  local cut = run.c:inject("cut", { on = victim, to = run.store })
  return function()
    run.c:reset(victim)
    sleep(round_trip(run))
    return cut.undo
  end
end

---The late reply is the victim's last, so a deadline that counts from it outlasts the lease.
---@type fun(share: number): lock.injection
function step_faults.late_reply(share)
  return { verb = "got a late reply and was cut off", needs_request = true, strike = function(run, victim)
    local began, held = now(), run.c:inject("delay", { on = run.store, to = victim })
    return function()
      sleep(share * max(run.failover, SHORTEST_FAILOVER))
      local cut = run.c:inject("cut", { on = victim, to = run.store })
      held:undo()
      copies.note_delay(run, victim, began, now() - began)
      return cut.undo
    end
  end }
end

-- --- tenures ---

---@type fun(stage: lock.stage)
local function listen(stage)
  local run, is_store = stage.run, {}
  for _, machine in ipairs(run.store) do is_store[machine] = true end

  ---@type fun(class: string, size: integer?)
  local function pass(class, size)
    stage.counts[class] = stage.counts[class] + 1
    stage.on_step { class = class, number = stage.counts[class], size = size }
  end

  at("after:request", { member = stage.victim }, function(_, event)
    if not stage.on_step or not is_store[event.peer] then return end
    if stage.granted then pass("hold", event.size) else pass("acquire", event.size) end
  end)
  at("print", { member = stage.victim }, function(_, event)
    if not stage.on_step then return end
    local is_action = patterns.match(run.options.working, event.line)
    if not stage.granted and (is_action or patterns.match(run.options.acquired, event.line)) then
      stage.granted = now()
      spawn(programs.start, run, stage.rivals)
    end
    if is_action then pass("action") end
  end)
end

---@type fun(stage: lock.stage, on_step: fun(step: lock.step), is_contended: boolean?)
local function begin_tenure(stage, on_step, is_contended)
  local run = stage.run
  programs.kill(run, run.apps)
  if run.needs_reset then copies.reset_connections(run, stage.victim) end
  sleep(expiry(run))

  note("a new attempt begins; all copies were killed for it")
  stage.attempt = { from = now() }
  run.attempts[#run.attempts + 1] = stage.attempt
  if is_contended then
    programs.start(run, stage.rivals)
    if not copies.await_grant(run, stage.rivals, now(), "all copies had been killed") then verdict.abandon(run) end
  end

  stage.counts, stage.granted, stage.on_step = { acquire = 0, hold = 0, action = 0 }, nil, on_step
  programs.start(run, { stage.victim })
end

---@type fun(stage: lock.stage): lock.tenure
local function await_first_term(stage)
  local tenure = copies.await_grant(stage.run, { stage.victim }, stage.attempt.from, "all copies had been killed")
  return tenure or verdict.abandon(stage.run)
end

---Returns the steps to try.
---@type fun(stage: lock.stage, limit: integer): lock.step[]
local function record_tenure(stage, limit)
  local run, recorded = stage.run, {}
  local tenures = run.history.tenures
  begin_tenure(stage, function(step) recorded[#recorded + 1] = step end)
  local tenure = await_first_term(stage)
  local has_ended = programs.wait(run, function() return tenures[#tenures] ~= tenure end, RECORDED_PERIODS * run.period)
  stage.on_step = nil

  stage.interval = max(run.interval, history.longest_interval(tenure))
  sleep(max(MARGIN * stage.interval, tenure.granted + MARGIN * run.period - now()))
  copies.count_changes(run, tenure.granted)
  verdict.check_bugs(run)

  local chosen, count = steps.choose(recorded, has_ended and #tenure.steps, limit, shuffle)
  run.chosen_steps, run.distinct_steps = #chosen, count
  return chosen
end

-- --- one attempt ---

---Watches the victim until it would have made its next action, and for as long as it makes stale ones. No stale action
---is excused after a period.
---@type fun(stage: lock.stage)
local function watch_victim(stage)
  local run, deadline = stage.run, now() + stage.run.period + 2 * stage.interval
  repeat
    local since = now()
    sleep(max(run.period / 4, MARGIN * stage.interval))
    verdict.check_bugs(run)
  until since > deadline or not verdict.has_stale_step(run, stage.victim, since)
end

---@type fun(stage: lock.stage, step: lock.step, injection: lock.injection)
local function await_successor(stage, step, injection)
  local run, attempt = stage.run, stage.attempt
  if not step.is_contended and not copies.await_grant(run, stage.rivals, attempt.from, attempt.text) then return end

  if stage.victim.alive and not stage.victim.paused then watch_victim(stage) end
  if not injection.is_fatal then sleep(max(0, attempt.began + FAULT_PERIODS * expiry(run) - now())) end
  copies.await_work(run, attempt.text, stage.rivals)
end

---@type fun(stage: lock.stage)
local function serve_next_term(stage)
  local run = stage.run
  if copies.holder(run) ~= stage.victim or verdict.has_stale_step(run, stage.victim, stage.attempt.from) then
    programs.kill(run, stage.rivals)
    copies.await_work(run, stage.attempt.text .. ", and its rivals were killed", { stage.victim })
  end

  programs.start(run, stage.rivals)
  sleep(expiry(run) + stage.interval)
  verdict.check_bugs(run)
end

---@type fun(stage: lock.stage, injection: lock.injection, repair: function, is_free: boolean)
local function bring_back(stage, injection, repair, is_free)
  local run, attempt = stage.run, stage.attempt
  if is_free then
    verdict.end_fault(run)
    programs.kill(run, stage.rivals)
    sleep(expiry(run))
  end

  repair()
  attempt.repaired = now()
  watch_victim(stage)
  local is_working = copies.await_work(run, attempt.text .. ", and returned")
  verdict.end_fault(run)

  -- A victim that has restarted serves its next term in the next attempt.
  if is_working and not injection.is_fatal then serve_next_term(stage) end
end

---Returns false if the step has not come again.
---@type fun(stage: lock.stage, step: lock.step, injection: lock.injection, is_free: boolean): boolean
local function try(stage, step, injection, is_free)
  local run, repair, total = stage.run, nil, nil
  begin_tenure(stage, function(passed)
    if passed.class ~= step.class or passed.number ~= step.number then return end
    local attempt, name = stage.attempt, stage.victim.name
    stage.on_step, total = nil, native.fault_total()
    attempt.victim, attempt.began = name, now()
    attempt.text = ("%s %s at its %s"):format(name, injection.verb, steps.describe(step))
    verdict.begin_fault(run)

    local complete = injection.strike(run, stage.victim, step)
    spawn(function() repair = complete() end)
  end, step.is_contended)

  local attempt = stage.attempt
  local function is_decided() return attempt.began or (stage.granted and step.class == "acquire") end
  if not step.is_contended and not programs.wait(run, function() return attempt.began or stage.granted end) then
    await_first_term(stage)
  end
  programs.wait(run, is_decided, (RECORDED_PERIODS + 1) * run.period + stage.interval)
  stage.on_step = nil
  if not attempt.began then return false end

  sleep(round_trip(run)) -- The victim's request must reach the store before those of its rivals.
  programs.start(run, stage.rivals)
  programs.wait(run, function() return repair end, math.huge)
  local was_injected = native.fault_total() > total -- `explain` may have left the fault out.
  if was_injected and not injection.is_brief then await_successor(stage, step, injection) end
  bring_back(stage, injection, repair, is_free and not injection.is_brief and not injection.is_fatal)
  return true
end

---The requests before a grant can vary, as with the member that a client draws. The last one then stands in.
---@type fun(stage: lock.stage, step: lock.step, injection: lock.injection, is_free: boolean)
local function try_or_replace(stage, step, injection, is_free)
  if try(stage, step, injection, is_free) then return end

  local last = { class = step.class, number = stage.counts[step.class], is_contended = step.is_contended }
  assert(last.number < step.number, "a step that is counted gets its fault")
  if last.number == 0 or not try(stage, last, injection, is_free) then
    native.note_limit("a step of the recorded tenure did not come again, so its fault was not tried")
  end
end

---@type fun(run: lock.run, injections: lock.injection[])
function step_faults.play(run, injections)
  local limit = run.options.steps
  if injections[1].needs_request then
    if #run.store == 0 then native.skip("needs a store: a --server, or an application of setup") end
    limit = max(limit, 2) -- The first step is an action.
  end

  local victim = run.apps[1]
  local stage = { run = run, victim = victim, rivals = programs.except(run.apps, victim) }
  listen(stage)

  -- The moments of the victim's return alternate within each class of steps.
  local returns_free = { action = true, acquire = false, hold = random(2) == 1 }
  for _, step in ipairs(record_tenure(stage, limit)) do
    for _, injection in ipairs(injections) do
      if step.class ~= "action" or not injection.needs_request then
        try_or_replace(stage, step, injection, returns_free[step.class] and not step.is_contended)
        returns_free[step.class] = not returns_free[step.class]
      end
    end
  end

  if injections[1].is_fatal and stage.attempt.began then serve_next_term(stage) end
end

return step_faults
