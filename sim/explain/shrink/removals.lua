-- SPDX-License-Identifier: Apache-2.0
-- The passes that remove steps, clients and members from the best plan.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local selection = require "shrink.selection"
local is, with = plans.is, plans.with

local removals = {}

local LASTING = plans.set_of "load app service bootstrap"

---Spares the steps that a plan cannot do without. Returns nil if none can go.
---@type fun(plan: shrink.plan, is_chosen: fun(step: shrink.step): any): shrink.plan?
local function without(plan, is_chosen)
  local is_kept, has_awaited_start = {}, false
  for _, step in ipairs(plan.steps) do
    -- However soon a simulated server is ready, another build or a native run may need longer.
    local awaits_start = step.method == "await_healthy" and not has_awaited_start and (host.is_costly or plan.is_exact)
    has_awaited_start = has_awaited_start or awaits_start
    local is_fixed = awaits_start or step.method == "end_boot" or (step.leader and not step.previous)
    is_kept[step.id] = is_fixed or not is_chosen(step) or plans.is_declaration(step)
  end

  local reduced = plans.remove(plan, function(step) return not is_kept[step.id] end)
  return #reduced.steps < #plan.steps and reduced or nil
end

---@param group_of fun(step: shrink.step, plan: shrink.plan): any returns nil for a step that is to stay
---@param parts_max? integer
local function remove_groups(group_of, parts_max)
  selection.minimize(function(plan)
    local groups, is_listed = {}, {}
    for _, step in ipairs(plan.steps) do
      local group = group_of(step, plan)
      if group and not is_listed[group] then groups[#groups + 1], is_listed[group] = group, true end
    end
    return groups
  end, function(plan, is_chosen)
    return without(plan, function(step) return is_chosen[group_of(step, plan)] end)
  end, parts_max)
end

-- --- whole kinds ---

---@type fun(step: shrink.step, is_named: table<string, true>): boolean
local function uses_key(step, is_named)
  local uses = type(step.args[1]) ~= "table" and is_named[tostring(step.args[1])]
  plans.map(step.args[1], function(value)
    local operation = is(value, "table") and value.items or {}
    for i = 1, 2 do uses = uses or (type(operation[i]) ~= "table" and is_named[tostring(operation[i])]) end
  end)
  return uses
end

---Tries the plan without any fault, and without the requests on keys that the finding does not name.
function removals.unrelated()
  local is_named = {}
  for _, operand in ipairs(selection.best.failing[1].operand) do
    if operand.key then is_named[operand.key] = true end
  end
  if next(is_named) then
    selection.try(without(selection.best.plan, function(step)
      return plans.KEYED[step.method] and not step.is_fault and not uses_key(step, is_named)
    end))
  end
  selection.try(without(selection.best.plan, function(step) return step.is_fault end))
end

---Repairs and clients go with the steps that they serve.
---@type fun(step: shrink.step): boolean
local function is_independent(step) return not (step.leader or step.repairs or plans.is_passive(step)) end

---Each method in turn, the most frequent first. A load counts as many calls, since it makes every candidate expensive.
function removals.kinds()
  local methods, counts = {}, {}
  for _, step in ipairs(selection.best.plan.steps) do
    if is_independent(step) then
      if not counts[step.method] then table.insert(methods, step.method) end
      counts[step.method] = (counts[step.method] or 0) + (step.noun == "load" and 100 or 1)
    end
  end
  table.sort(methods, function(a, b) return counts[a] > counts[b] or (counts[a] == counts[b] and a < b) end)

  for _, method in ipairs(methods) do
    local plan = selection.best.plan
    if counts[method] >= math.max(3, #plan.steps // 20) then
      selection.try(without(plan, function(step) return step.method == method end))
    end
  end
end

-- --- single steps ---

---@param parts_max? integer
function removals.steps(parts_max)
  remove_groups(function(step) return is_independent(step) and step.id or nil end, parts_max)
end

function removals.dependent_steps()
  remove_groups(function(step, plan)
    local is_candidate = step.repairs or step.previous or (plan.is_exact and plans.is_passive(step))
    return is_candidate and step.id or nil
  end)
end

---The plan from a moment of its run on, with the loads, faults and objects that were there by then.
---@type fun(plan: shrink.plan, from: integer): shrink.plan?
function removals.suffix(plan, from)
  local is_needed, is_over = {}, {}
  for i = #plan.steps, 1, -1 do
    local step = plan.steps[i]
    local is_recent = (step.fired or step.time) >= from
    for _, id in ipairs(not is_recent and step.repairs or {}) do is_over[id] = true end
    if not is_recent and step.method == "stop" and is(step.object, "result") then is_over[step.object.action] = true end

    local lasts = (step.undo or LASTING[step.method]) and not is_over[step.id]
    is_needed[step.id] = is_needed[step.id] or is_recent or lasts or step.cause
    for _, result in ipairs(is_needed[step.id] and plans.references(step).results or {}) do
      is_needed[result.action] = true
    end
  end

  local suffix, is_early = without(plan, function(step) return not is_needed[step.id] end), true
  return suffix and plans.map_steps(suffix, function(step)
    local delay = is_early and math.min(step.delay, plans.SECOND) or step.delay
    is_early = step.time < from
    return with(step, { delay = delay })
  end)
end

-- --- clients and members ---

---A list of machines needs each client only once.
---@type shrink.change
local function without_repeats(value)
  if not is(value, "table") or #value.keys > 0 then return nil end
  local rest, is_listed = plans.list(), {}
  for _, item in ipairs(value.items) do
    local client = is(item, "result") and not item.is_revision and #item.path == 0 and item.action
    if not is_listed[client] then table.insert(rest.items, item) end
    if client then is_listed[client] = true end
  end
  return #rest.items < #value.items and rest or nil
end

---Gives each client's requests to the first one with the same members.
function removals.clients()
  ---@type fun(plan: shrink.plan): table<integer, integer>
  local function substitutes(plan)
    local firsts, found = {}, {}
    for _, step in ipairs(plan.steps) do
      if step.method == "client" and not step.point then
        local members = 0
        for id in pairs(plans.references(step).members) do members = members | 1 << id - 1 end
        found[step.id] = firsts[members]
        firsts[members] = firsts[members] or step.id
      end
    end
    return found
  end

  selection.minimize(function(plan)
    local found = substitutes(plan)
    return plans.ids_where(plan, function(step) return found[step.id] end)
  end, function(plan, is_chosen)
    local found = substitutes(plan)
    local merged = plans.map_steps(plan, function(step)
      return plans.map_values(step, function(value)
        local first = is(value, "result") and is_chosen[value.action] and found[value.action]
        return first and plans.result(first) or without_repeats(value)
      end)
    end)
    return merged and plans.remove(merged, function(step) return is_chosen[step.id] and found[step.id] end)
  end)
end

---@type fun(plan: shrink.plan, id: integer): shrink.plan?
local function without_member(plan, id)
  local voters = plans.voters(plan)
  local leads = plans.ids_where(plan, function(step) return step.leader == id or step.previous == id end)[1]
  if leads or (voters == 1 and id == 1) then return nil end

  plan = plans.map_steps(plan, function(step)
    return plans.map_values(step, function(value)
      if not is(value, "table") or #value.keys > 0 then return nil end
      local rest = plans.list()
      for _, item in ipairs(value.items) do
        if not (is(item, "member") and item.id == id) then table.insert(rest.items, item) end
      end
      return #rest.items > 0 and rest or nil
    end)
  end) or plan
  plan = plans.remove(plan, function(step) return plans.references(step).members[id] end)

  local numbers, cluster = {}, plans.field(plan.options, "cluster")
  for later = id + 1, host.members_max do numbers[later] = later - 1 end
  if id > voters then
    cluster = plans.with_field(cluster, "learners", plan.members - voters - 1)
  else
    cluster = plans.with_field(cluster, "members", voters - 1)
  end
  plan = plans.map_steps(plan, function(step) return plans.renumber_members(step, numbers) end) or plan
  return with(plan, { members = plan.members - 1, options = plans.with_field(plan.options, "cluster", cluster) })
end

function removals.members()
  repeat
    local plan, candidates = selection.best.plan, {}
    for id = plan.members, 1, -1 do
      local fewer = without_member(plan, id)
      for other = fewer and id - 1 or 0, 1, -1 do -- An even number of members has a larger quorum.
        local pair = #candidates < 2 * plan.members and without_member(fewer, other)
        if pair and #pair.steps == #plan.steps then table.insert(candidates, 1, pair) end
      end
      if fewer and (#fewer.steps == #plan.steps or plan.members > 3) then table.insert(candidates, fewer) end
    end
  until not selection.first(#candidates, function(number) return candidates[number] end)
end

return removals
