-- SPDX-License-Identifier: Apache-2.0
-- Rewrites one run of a plan so that it means the same on other seeds and builds. Elections become waits that name the
-- members by role, and a call that returned before the next step blocks.
local require = ...
local plans = require "shrink.plan"
local with, is = plans.with, plans.is

local roles = {}

---@class shrink.entry: shrink.step with the members that the run really had
---@field time integer when it began, or when its callback was set
---@field fired? integer when the callback performed it
---@field ended? integer

---@class shrink.style
---@field keeps_clients? boolean across elections, although their members may have other roles on other seeds
---@field keeps_numbers? boolean of members
---@field is_sequential? boolean each call that succeeded blocks
---@field points? "rearm"|"untie" set a callback just before its moment, or replace it by that moment

---@type shrink.style[] in order of preference
roles.STYLES = {
  {}, { keeps_clients = true }, { points = "untie" }, { points = "rearm" },
  { is_sequential = true }, { keeps_numbers = true },
}

local DEPOSES = plans.set_of "move_leader remove_member change_members restore force_new_cluster"
local INSTANT = 10 * plans.US -- The recording separates simultaneous actions by nanoseconds.

---@type fun(plan: shrink.plan, run: shrink.run): shrink.entry[]
function roles.timeline(plan, run)
  local entries, numbers = {}, {}
  for _, step in ipairs(plan.steps) do
    local id = step.id
    if step.leader then
      numbers = run.roles[id] or numbers
    elseif run.began[id] and not run.refused[id] and step.method ~= "end_boot" then
      local times = { time = run.armed[id] or run.began[id], fired = run.began[id], ended = run.ended[id] or false }
      table.insert(entries, with(plans.renumber_members(step, numbers), times))
    end
  end
  return entries
end

---@type fun(entries: shrink.entry[])
local function sort_by_time(entries)
  local places = {}
  for i, entry in ipairs(entries) do places[entry] = i end
  table.sort(entries, function(a, b)
    if a.time ~= b.time then return a.time < b.time end
    return places[a] < places[b]
  end)
end

---@type fun(entry: shrink.entry, entries: shrink.entry[], style: shrink.style): shrink.entry
local function move_point(entry, entries, style)
  if style.points == "untie" and entry.form ~= "hold" then
    return with(entry, { point = false, lag = false, time = entry.fired, waits = entry.waits and not entry.is_instant })
  end

  local time, moment = entry.time, entry.fired - (entry.lag or 0)
  for _, other in ipairs(entries) do
    if not other.point and other.time < moment then time = math.max(time, other.time) end
  end
  return with(entry, { time = time, point = with(entry.point, { nth = 1 }) })
end

-- --- elections ---

---The latest step that can have deposed the leader, preferably one that names it and is still in effect.
---@param entries shrink.entry[]
---@param previous integer
---@param since integer when that member was elected
---@param time integer
---@return shrink.entry? cause
---@return boolean lasts
local function find_cause(entries, previous, since, time)
  local is_repaired = {}
  for _, entry in ipairs(entries) do
    for _, id in ipairs(entry.fired < time and entry.repairs or {}) do is_repaired[id] = true end
  end

  local cause, best_rank = nil, 0
  for _, entry in ipairs(entries) do
    if entry.fired < time and (entry.is_fault or DEPOSES[entry.method]) then
      local names_leader = plans.references(entry).members[previous] or DEPOSES[entry.method]
      local rank = (names_leader and 4 or 0) + ((entry.undo or DEPOSES[entry.method]) and 2 or 0)
      if entry.fired >= since then rank = rank + 8 end
      if rank >= best_rank then cause, best_rank = entry, rank end
    end
  end
  return cause, best_rank >= 12 and not is_repaired[cause.id]
end

---@type fun(entries: shrink.entry[], run: shrink.run, new_id: fun(): integer): shrink.entry[]
local function elections_of(entries, run, new_id)
  local elections, previous, since, last_time = {}, nil, 0, -1
  local is_resumption = {}
  for _, entry in ipairs(entries) do
    last_time = math.max(last_time, entry.time)
    if entry.method == "resume" then is_resumption[entry.fired] = true end
  end

  for _, change in ipairs(run.leader) do
    local is_election = change.member ~= 0 and not (change.member == previous and is_resumption[change.time])
    if is_election and change.time <= last_time then
      local election = { id = new_id(), form = "election", method = "await_leader", args = {}, waits = true,
        leader = change.member, previous = previous, time = change.time, ended = change.time }
      if previous then
        local cause, lasts = find_cause(entries, previous, since, change.time)
        election.cause, election.excludes_previous = cause and cause.id, lasts and change.member ~= previous
      end
      table.insert(elections, election)
      previous, since = change.member, change.time
    end
  end
  return elections
end

-- --- clients ---

---Creates each client just before its first use, when its members have their names. An election renames all members but
---the deposed leader, so their clients are created again.
---@type fun(entries: shrink.entry[], style: shrink.style, new_id: fun(): integer): shrink.entry[]
local function place_clients(entries, style, new_id)
  local placed, clients, current, is_created = {}, {}, {}, {}
  for _, entry in ipairs(entries) do
    if entry.method == "client" and not entry.point then clients[entry.id] = entry end
  end

  for _, entry in ipairs(entries) do
    for id, client in pairs(entry.leader and not style.keeps_clients and clients or {}) do
      local members = plans.references(client).members
      if next(members) and not members[entry.previous] then current[id] = nil end
    end

    local step = not clients[entry.id] and plans.map_values(entry, function(value)
      local id = is(value, "result") and value.action
      if not clients[id] then return nil end
      if not current[id] then
        current[id], is_created[id] = is_created[id] and new_id() or id, true
        table.insert(placed, with(clients[id], { id = current[id], time = entry.time }))
      end
      return plans.result(current[id])
    end)
    placed[#placed + 1] = step or nil
  end
  return placed
end

-- --- the plan ---

---@type fun(entries: shrink.entry[], place: integer, style: shrink.style): boolean
local function should_block(entries, place, style)
  local entry = entries[place]
  if not entry.waits or entry.point then return false end
  if entry.leader then return true end
  if entry.ended and not entry.has_failed and style.is_sequential then return true end

  for i = place + 1, #entries do
    if not entries[i].leader then return entry.ended and entry.ended <= entries[i].time + INSTANT end
  end
  return true
end

---The failure may take longer on another seed. If it came after the script's end, that end is kept.
---@type fun(run: shrink.run, time: integer): integer
local function tail_of(run, time)
  local rest = run.over and run.over - time or 2 * (run.time - time)
  return rest < INSTANT and 0 or plans.round_up(rest, run.over and 2 or 1)
end

---@type fun(entries: shrink.entry[], run: shrink.run, style: shrink.style): shrink.step[], integer, table
local function sequence(entries, run, style)
  local steps, took, time, has_spawned = {}, {}, 0, false
  for place, entry in ipairs(entries) do
    local blocks = should_block(entries, place, style)
    local is_spawned = entry.waits and not blocks and not entry.point
    local names_event = entry.leader and (entry.cause or not entry.previous)
    local delay = entry.time - time
    if names_event or delay < INSTANT then delay = 0 end
    if delay == 0 and has_spawned and entry.is_fault then delay = plans.US end -- The request must start first.

    local lag = entry.lag and plans.round_up(entry.lag, 2)
    steps[place] = with(entry, { delay = plans.round_up(delay - delay // 1000, 2), blocks = blocks, lag = lag })
    local ended = blocks and (entry.ended or run.time) or entry.time
    took[entry.id] = math.max(0, ended - (names_event and time or entry.time))
    time, has_spawned = math.max(time, ended), is_spawned
  end
  return steps, tail_of(run, time), took
end

---@type fun(plan: shrink.plan, entries: shrink.entry[], run: shrink.run, style: shrink.style): shrink.plan
function roles.plan_of(plan, entries, run, style)
  local last_id = plans.last_id(with(plan, { steps = entries }))
  ---@type fun(): integer
  local function new_id()
    last_id = last_id + 1
    return last_id
  end

  local moved = {}
  for i, entry in ipairs(entries) do
    moved[i] = entry.point and style.points and move_point(entry, entries, style) or entry
  end

  local all = style.keeps_numbers and {} or elections_of(moved, run, new_id)
  table.move(moved, 1, #moved, #all + 1, all)
  sort_by_time(all)

  local steps, tail, took = sequence(place_clients(all, style, new_id), run, style)
  local options = plans.with_field(plan.options, "seeds_per_boot", nil)
  local rewritten = with(plan, { options = options, steps = steps, tail = tail, took = took, is_exact = false })
  return plans.remove(rewritten, function() return false end)
end

---@type fun(plan: shrink.plan, run: shrink.run, style: shrink.style): shrink.plan
function roles.rewrite(plan, run, style) return roles.plan_of(plan, roles.timeline(plan, run), run, style) end

return roles
