-- SPDX-License-Identifier: Apache-2.0
-- Changes a watched key in the ways that a watcher can lose: in bursts, after a deletion, and between its read and its
-- watch.
local require = ...
local native = require "native"
local phases = require "lock_check.client_phases"
local programs = require "lock_check.programs"
local verdict = require "lock_check.client_verdict"
local at, max, offers, sleep = at, math.max, offers, sleep
local attempts = {}

local IN_FLIGHT, LATE_REPLIES_MAX, BURST_LENGTH = 0.5, 8, 3

-- --- bursts and deletions ---

---@type fun(run: client.run)
local function change_in_burst(run)
  for _ = 1, BURST_LENGTH do run.sign.change() end
end

---@type fun(run: client.run)
local function delete_and_write(run)
  run.sign.delete()
  run.sign.keep(1) -- A program that is connected sees the key missing.
  run.sign.change()
end

---A watcher that returns gets several changes at once: from TCP, or after a reset from the store's history.
local ROUNDS = {
  { change = change_in_burst, cause = "a burst of changes" },
  { change = change_in_burst, cuts = true, cause = "a burst of changes during a short cut" },
  { change = change_in_burst, cuts = true, resets = true, cause = "a burst of changes during a reconnection" },
  { change = delete_and_write, cause = "a deletion and a write" },
  { change = delete_and_write, cuts = true, resets = true, cause = "a deletion and a write during a reconnection" },
}

---@type fun(run: client.run, round: table): boolean
local function play_round(run, round)
  phases.begin_fault(run)
  local restarts, cut = run.restarts, nil
  if round.cuts then cut = run.c:inject("isolate", { on = run.app }) end
  if round.resets then run.c:reset(run.app) end
  round.change(run)
  if cut then cut:undo() end

  -- A program that shows only the changes after its start cannot show those that it was down for.
  if not run.sign.reads_at_start then
    programs.wait(run, function() return run.sign.has_shown() or run.restarts > restarts end)
    if run.restarts > restarts then run.sign.await_any_change() end
  end
  return verdict.require_health(run, "missed change", round.cause)
    and verdict.require_steady(run, "missed change", round.cause, 1)
end

---@type fun(run: client.run)
function attempts.change_in_rounds(run)
  if not run.sign.delete then native.note_limit("the watched key was never deleted; the option deletes does that") end
  for _, round in ipairs(ROUNDS) do
    local is_possible = (run.sign.delete or round.change ~= delete_and_write) and not (round.resets and offers "native")
    if is_possible and not play_round(run, round) then phases.revive(run) end
  end
end

-- --- changes during a read ---

---Calls `interrupt`, after which a watcher must fetch the value, once for each request that may be its read. The key
---changes while the reply is late, so a watch that does not continue from that read misses the change.
---@type fun(run: client.run, occasion: string, interrupt: fun(run: client.run))
function attempts.change_during_reads(run, occasion, interrupt)
  if offers "native" then return native.note_limit("a native run changes no key between a read and a watch") end

  local is_store = {}
  local count, chosen, delay -- `count` is nil until an interruption is over.
  for _, machine in ipairs(run.store) do is_store[machine] = true end
  at("after:request", { member = run.app }, function(_, event)
    if not count or not is_store[event.peer] or run.sign.has_shown() then return end
    count = count + 1
    if count == chosen then delay = run.c:inject("delay", { on = run.store, to = run.app }) end
  end)

  ---@param number integer? of the request whose reply is late
  local function begin_attempt(number)
    count = nil
    phases.begin_fault(run)
    interrupt(run)
    count, chosen, delay = 0, number, nil
  end

  begin_attempt(nil)
  if not verdict.require_health(run, "no recovery", "a forced " .. occasion) then return end

  run.note = "a watch must begin at the revision of the program's read, or before that read"
  if count > LATE_REPLIES_MAX then native.note_limit("the key changed at only the last requests of a " .. occasion) end
  for number = count, max(1, count - LATE_REPLIES_MAX + 1), -1 do
    begin_attempt(number)
    programs.wait(run, function() return delay or run.sign.has_shown() end)
    chosen = nil

    if delay then
      sleep(IN_FLIGHT) -- The store must answer the request first.
      run.sign.change()
      delay:undo()
      local cause = ("a change while the reply to request %d of its %s was late"):format(number, occasion)
      if not verdict.require_health(run, "no recovery", cause) then return end
    else
      native.note_limit(
        ("a request of the recorded %s did not come again, so the key did not change there"):format(occasion))
    end
  end
end

---The watcher loses its connections and misses a change, from which its watch cannot resume.
---@type fun(run: client.run)
function attempts.force_reconnection(run)
  local cut = run.c:inject("isolate", { on = run.app })
  run.c:reset(run.app)
  phases.change_and_compact(run)
  cut:undo()
end

return attempts
