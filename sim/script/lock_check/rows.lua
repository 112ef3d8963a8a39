-- SPDX-License-Identifier: Apache-2.0
-- The rows of a lock check. Each is a scenario of its own, so that one flaw hides no other.
--
-- Every row first fails a holder, and waits until the lock has moved. The time from that holder's grant to the next is
-- the run's period. No lease is longer, so all later waits and faults are multiples of it.
local native, _, _, verdict, copies, inject_random = ...
local max, now, offers, sleep = math.max, now, offers, sleep

local FAULT_PERIODS, SHORTEST_PERIOD = 2, 2

---@type fun(run: lock.run, period_count: number)
local function watch(run, period_count)
  sleep(period_count * run.period)
  verdict.check(run)
end

---Returns the failed holder and the repair, once another copy works.
---@type fun(run: lock.run, kind: string, verb: string): faultline.application, function
local function fail_holder(run, kind, verb)
  local granted, total
  local old, began, repair = copies.at_next_step(run, function(app)
    local tenure = run.history.copies[app.name].tenure or run.history.holder
    granted, total = tenure.granted, native.fault_total()
    return copies.take_down(run, kind, app)
  end)
  if native.fault_total() == total then -- `explain` or `shrink` has left the fault out, so the lock need not move.
    run.period = run.period or SHORTEST_PERIOD
    return old, repair
  end

  local new = copies.await_grant(run, copies.except(run, old), began, old.name .. " " .. verb)
  if not run.period then
    run.failover, run.period = new.granted - began, max(new.granted - granted, SHORTEST_PERIOD)
  end
  return old, repair
end

---The period without faults shows a holder that never renews, before a fault could take the blame for it.
---@type fun(run: lock.run)
local function measure_period(run)
  local _, repair = fail_holder(run, "power_off", "lost power")
  repair()
  watch(run, 1.25)
end

---Some copy must work again, and then the lock must move once more: to `former`, unless that has it already.
---@type fun(run: lock.run, former: faultline.application, cause: string)
local function check_recovery(run, former, cause)
  local repaired = now()
  copies.await_work(run, cause)
  watch(run, 1)
  run.recovered = now()

  local holder = copies.at_next_step(run, function() end)
  if holder == former then
    fail_holder(run, "crash", "crashed")
  else
    for _, app in ipairs(copies.except(run, former)) do
      copies.take_down(run, "crash", app)
      if app.alive then return end -- As in fail_holder.
    end
    copies.await_grant(run, { former }, repaired, "the other copies crashed; it had held the lock before " .. cause)
  end
  sleep(run.period / 2)
end

---The members, beginning with the leader if the store has one.
---@type fun(c: faultline.cluster): faultline.member[]
local function leader_first(c)
  local leader = offers "leader" and c:leaders()[1]
  local members = { leader or nil }
  for _, m in ipairs(c:members()) do
    if m ~= leader then members[#members + 1] = m end
  end
  return members
end

---A member gets the hardest fault that its server claims to survive.
---@type fun(run: lock.run, m: faultline.member): function
local function fail_member(run, m)
  for _, kind in ipairs { "power_off", "crash" } do
    if run.c:tolerates(kind, { on = m }) then return copies.take_down(run, kind, m) end
  end
  return copies.take_down(run, "pause", m)
end

---@type fun(run: lock.run, count: integer)
local function fail_store(run, count)
  measure_period(run)
  local former, members, repairs = copies.holder(run), leader_first(run.c), {}
  run.fault_began = now()
  for place = 1, count do repairs[place] = fail_member(run, members[place]) end
  watch(run, FAULT_PERIODS)

  for _, repair in ipairs(repairs) do repair() end
  check_recovery(run, former, "the store's return")
end

---@class lock.row
---@field name string
---@field play fun(run: lock.run)
---@field needs_members? boolean
---@field needs_simulation? boolean
---@field is_random? boolean

---@type lock.row[]
return {
  { name = "the holder dies", play = function(run)
    run.fault_began = now()
    local old, repair = fail_holder(run, "power_off", "lost power")
    repair()
    check_recovery(run, old, "its restart")
  end },

  { name = "the holder is cut off", play = function(run)
    run.fault_began = now()
    local old, repair = fail_holder(run, "isolate", "was cut off")
    watch(run, 1)
    repair()
    check_recovery(run, old, "the partition")
  end },

  { name = "the holder is paused", needs_simulation = true, play = function(run)
    run.fault_began = now()
    local old, repair = fail_holder(run, "pause", "was paused")
    repair()
    check_recovery(run, old, "the pause")
  end },

  { name = "the waiters are cut off", play = function(run)
    measure_period(run)
    run.fault_began = now()
    local holder, _, fault = copies.at_next_step(run, function(app)
      return run.c:inject("isolate", { on = copies.except(run, app) })
    end)
    watch(run, FAULT_PERIODS)
    fault:undo()
    check_recovery(run, holder, "the partition")
  end },

  { name = "the store loses its leader", needs_members = true, play = function(run) fail_store(run, 1) end },

  { name = "the store loses its majority", needs_members = true, play = function(run)
    fail_store(run, #run.c // 2 + 1)
  end },

  { name = "random faults", is_random = true, play = function(run)
    measure_period(run)
    local former = copies.holder(run)
    run.fault_began = now()
    inject_random(run)
    check_recovery(run, former, "the random faults")
  end },
}
