-- SPDX-License-Identifier: Apache-2.0
-- Turns the flaws of a run into its finding, the figures of its row in the table, and its picture.
local native, history, flaws = ...
local max, now, record = math.max, now, native.record
local verdict = {}

local DRAWN_TENURES_MAX, PICTURE_COLUMNS = 300, 400
local INSTANT = 1e-4 -- No message travels in this time.

-- The rule and the message make up a signature, so users' files of known findings depend on them.
local KINDS = {
  loss = { rule = "loss not noticed", message = "%s worked beyond its lease" },
  false_grant = { rule = "false grant", message = "%s was told that it holds the lock" },
  no_failover = { rule = "no failover", message = "%s did not take the lock" },
  bad_token = { rule = "bad token", message = "the token of %s did not rise" },
  needs_fencing = { rule = "needs fencing", message = "%s made one stale action after a pause",
    note = 'every lease allows that; print a fencing token, or declare accept = "needs fencing"' },
}

---An empty side of a fault stands for all machines.
---@type fun(h: lock.history, names: string[]): boolean
local function has_store(h, names)
  for _, name in ipairs(names) do
    if not h.copies[name] then return true end
  end
  return #names == 0
end

---@type fun(run: lock.run): lock.flaw[]
local function find_flaws(run)
  local h, faults = run.history, native.faults()
  for _, fault in ipairs(faults) do
    fault.copies = {}
    for _, name in ipairs(fault.machines) do fault.copies[name] = has_store(h, fault.peers) end
    for _, name in ipairs(fault.peers) do fault.copies[name] = fault.copies[name] or has_store(h, fault.machines) end
    fault.hits_store = has_store(h, fault.machines) and has_store(h, fault.peers)
  end
  return flaws.find(h, { faults = faults, failover = run.failover })
end

---Steps that the picture could not tell apart become one box.
---@type fun(app: faultline.application, state: string, steps: number[], first: integer, last: integer)
local function draw_steps(app, state, steps, first, last)
  local resolution = now() / PICTURE_COLUMNS
  for place = first, last do
    if place == last or steps[place + 1] - steps[place] > resolution then
      native.draw(app, state, steps[first], steps[place])
      first = place + 1
    end
  end
end

---@type fun(run: lock.run, found: lock.flaw[])
local function draw(run, found)
  local tenures, overlaps = run.history.tenures, {}
  for _, flaw in ipairs(found) do
    if flaw.tenure then overlaps[flaw.tenure] = flaw end
  end

  for place = max(1, #tenures - DRAWN_TENURES_MAX + 1), #tenures do
    local tenure = tenures[place]
    local app, valid = run.by_name[tenure.copy], #tenure.steps
    if overlaps[tenure] then valid = valid - overlaps[tenure].count end
    native.draw(app, "holds", tenure.granted, tenure.steps[valid] or tenure.granted)
    draw_steps(app, "works", tenure.steps, 1, valid)
    draw_steps(app, "stale", tenure.steps, valid + 1, #tenure.steps)
  end
end

---sim/campaign/lock_table.c reads these metrics.
---@type fun(run: lock.run, found: lock.flaw[])
local function record_figures(run, found)
  local overlap, stale, fenced, accepted = 0, 0, 0, 0
  for _, flaw in ipairs(found) do
    overlap, stale = max(overlap, flaw.length or 0), stale + (flaw.count or 0)
    if flaw.kind == "fenced" then fenced = fenced + flaw.count end
    if KINDS[flaw.kind] and KINDS[flaw.kind].rule == run.options.accept then accepted = accepted + flaw.count end
  end

  local seconds, count = { unit = "s", better = "lower" }, { unit = "", better = "lower" }
  if run.fault_began then
    record("nobody_worked", history.longest_gap(run.history, run.fault_began, run.recovered or now()), seconds)
  end
  record("two_worked", overlap, seconds)
  record("stale_steps", stale, count)
  record("fenced_steps", fenced, count)
  record("accepted_steps", accepted, count)
  record("restarts", run.restarts, count)
end

---What every lease allows comes last, so that it hides no bug.
---@type fun(run: lock.run, found: lock.flaw[]): lock.flaw?
local function gravest(run, found)
  local inherent
  for _, flaw in ipairs(found) do
    if flaw.kind == "needs_fencing" then
      inherent = inherent or flaw
    elseif flaw.kind ~= "fenced" then
      return flaw
    end
  end
  if not run.options.accept then return inherent end
end

---@type fun(run: lock.run, flaw: lock.flaw): table[]
local function witness_of(run, flaw)
  local old, new = flaw.old, flaw.new
  if not (old and new) then return {} end

  return {
    { run.by_name[old.copy], history.end_of(old), "still works" },
    { run.by_name[new.copy], new.granted, "gets the lock" },
    { run.by_name[old.copy], old.granted, "gets the lock" },
  }
end

---Ends the run if it has a flaw so far, or if the caller has found one.
---@type fun(run: lock.run, own: lock.flaw?): lock.flaw[]
function verdict.check(run, own)
  local found = find_flaws(run)
  found[#found + 1] = own
  native.count_check()
  local flaw = gravest(run, found)
  if not flaw then return found end

  record_figures(run, found)
  draw(run, found)
  local kind = KINDS[flaw.kind]
  native.violate(kind.rule, kind.message:format(flaw.copy), flaw.detail, run.by_name[flaw.copy],
    run.by_name[flaw.other], kind.note, witness_of(run, flaw))
end

---Like `check`, but leaves a single stale step open: the next one may still be to come.
---@type fun(run: lock.run)
function verdict.check_bugs(run)
  local flaw = gravest(run, find_flaws(run))
  if flaw and flaw.kind ~= "needs_fencing" then verdict.check(run) end
end

---@type fun(run: lock.run)
function verdict.conclude(run)
  local found = verdict.check(run)
  if not run.history.highest and history.longest_tenure(run.history) < INSTANT then
    native.give_up("each grant and its action came at once, so no overlap could show; print one at the job's end too")
  end
  if not history.has_second_step(run.history) then native.note_single_steps() end
  record_figures(run, found)
  draw(run, found)
end

return verdict
