-- SPDX-License-Identifier: Apache-2.0
-- The passes that simplify the best plan's options, arguments and waits.
local require = ...
local host = require "native"
local plans = require "shrink.plan"
local selection = require "shrink.selection"
local is, with, with_field = plans.is, plans.with, plans.with_field

local simplifications = {}

-- Without its rate, a load makes all the calls it can. The others say what a correct system must do, what it may rely
-- on, or how far a fault reaches.
local FIXED = plans.set_of([[members learners seeds_per_boot sites rate on to type where times endpoints within args
  binary memory ordered_names file only process ]] .. table.concat(plans.DECLARATIONS, " "))
local OPTIONS, TAIL = -1, -2 -- These stand beside the ids of steps.
local LONG_TEXT = 24

---With another command line or environment, an application would fail for another reason.
---@type fun(step: shrink.step): boolean
local function is_editable(step)
  return not (plans.is_declaration(step) or step.method == "app" or step.method == "exec")
end

-- --- fields ---

---@alias shrink.keeps fun(path: string): boolean

---@type fun(value: tape.value, path: string, keeps: shrink.keeps): tape.value
local function filter_fields(value, path, keeps)
  if not is(value, "table") then return value end
  local original = value
  for _, key in ipairs(original.keys) do
    local field = plans.field(original, key)
    if type(key) == "string" and not FIXED[key] then
      local is_nested = is(field, "table") and #field.keys > 0
      local filtered = is_nested and filter_fields(field, path .. "." .. key, keeps) or field
      if is_nested and #filtered.items == 0 or not is_nested and not keeps(path .. "." .. key) then filtered = nil end
      if filtered ~= field then value = with_field(value, key, filtered) end
    elseif (key == "learners" and field == 0) or (key == "ordered_names" and not field) then
      value = with_field(value, key, nil)
    end
  end

  -- Without puts, a load's watches get no event, and a fixed build would not be judged.
  local starves_watches = path == "load.mix" and plans.field(value, "watch") and not plans.field(value, "put")
  if starves_watches then return original end
  return value
end

---@type fun(plan: shrink.plan, keeps: shrink.keeps): shrink.plan?
local function filter_options(plan, keeps)
  local options = filter_fields(plan.options, "", keeps)
  return options ~= plan.options and with(plan, { options = options }) or nil
end

---All calls of one method lose a field together.
---@type fun(plan: shrink.plan, keeps: shrink.keeps): shrink.plan?
local function filter_arguments(plan, keeps)
  return plans.map_steps(plan, function(step)
    local last = step.args[#step.args]
    if not is_editable(step) or not is(last, "table") then return nil end
    local args = { table.unpack(step.args) }
    args[#args] = filter_fields(last, step.method, keeps)
    if #args[#args].items == 0 then
      local is_setting = host.undo_methods[step.method] == step.method
      if is_setting or step.method == "txn" or step.method == "stall" then return nil end
      args[#args] = nil
    end
    return args[#step.args] ~= last and with(step, { args = args }) or nil
  end)
end

---@type fun(filter: (fun(plan: shrink.plan, keeps: shrink.keeps): shrink.plan?), parts_max: integer?)
local function remove_fields(filter, parts_max)
  selection.minimize(function(plan)
    local paths, is_listed = {}, {}
    filter(plan, function(path)
      if not is_listed[path] then paths[#paths + 1], is_listed[path] = path, true end
      return true
    end)
    return paths
  end, function(plan, is_chosen)
    return filter(plan, function(path) return not is_chosen[path] end)
  end, parts_max)
end

---@param parts_max? integer
function simplifications.options(parts_max) remove_fields(filter_options, parts_max) end

function simplifications.arguments() remove_fields(filter_arguments) end

---Removes single operations of transactions.
function simplifications.operations()
  ---@type fun(plan: shrink.plan, keeps: shrink.keeps): shrink.plan?
  local function filter_operations(plan, keeps)
    return plans.map_steps(plan, function(step)
      if not is_editable(step) or (step.method ~= "txn" and step.method ~= "transact") then return nil end
      return plans.map_values(step, function(value)
        if not is(value, "table") or #value.keys > 0 or not is(value.items[2], "table") then return nil end
        local rest = plans.list()
        for i, item in ipairs(value.items) do
          if keeps(step.id .. "." .. i) then table.insert(rest.items, item) end
        end
        return #rest.items > 0 and #rest.items < #value.items and rest or nil
      end)
    end)
  end
  remove_fields(filter_operations)
end

-- --- numbers and texts ---

---@type fun(change: shrink.change)
local function change_values(change)
  ---@type fun(step: shrink.step): shrink.step
  local function changed(step) return is_editable(step) and plans.map_values(step, change) or step end

  ---@type fun(options: tape.node): tape.node
  local function changed_options(options)
    for i, key in ipairs(options.keys) do
      local value = plans.map(options.items[i], change)
      if not FIXED[key] and value ~= options.items[i] then options = with_field(options, key, value) end
    end
    return options
  end

  selection.minimize(function(plan)
    local ids = plans.ids_where(plan, function(step) return changed(step) ~= step end)
    if changed_options(plan.options) ~= plan.options then table.insert(ids, OPTIONS) end
    return ids
  end, function(plan, is_chosen)
    local edited = plans.map_steps(plan, function(step) return is_chosen[step.id] and changed(step) end)
    return is_chosen[OPTIONS] and with(edited or plan, { options = changed_options(plan.options) }) or edited
  end)
end

function simplifications.values()
  change_values(function(value)
    if math.type(value) == "float" and value ~= value // 1 then return tonumber(("%.2g"):format(value)) end
    if type(value) == "string" and value:sub(-LONG_TEXT) == value:sub(-1):rep(LONG_TEXT) and value ~= "" then
      local last = #value
      while last > 1 and value:byte(last) == value:byte(-1) do last = last - 1 end
      return value:sub(1, last)
    end
  end)
end

-- --- waits ---

---@param change fun(delay: integer, id: integer): integer
---@param parts_max? integer
local function change_delays(change, parts_max)
  selection.minimize(function(plan)
    local ids = plans.ids_where(plan, function(step) return change(step.delay, step.id) ~= step.delay end)
    if change(plan.tail, TAIL) ~= plan.tail then table.insert(ids, TAIL) end
    return ids
  end, function(plan, is_chosen)
    local edited = plans.map_steps(plan, function(step)
      return is_chosen[step.id] and with(step, { delay = change(step.delay, step.id) })
    end)
    return is_chosen[TAIL] and with(edited or plan, { tail = change(plan.tail, TAIL) }) or edited
  end, parts_max)
end

---Long waits make every candidate expensive.
function simplifications.long_waits()
  for _, most in ipairs { 2 * plans.SECOND, 10 * plans.SECOND } do
    change_delays(function(delay) return delay > 2 * most and most or delay end, 4)
  end
end

function simplifications.needless_waits()
  change_delays(function() return 0 end)
end

---The last wait needs only half as long again as the slowest failure.
function simplifications.tail()
  local plan, longest = selection.best.plan, 0
  for _, run in ipairs(selection.best.failing) do longest = math.max(longest, run.time) end
  local tail = plans.round_up(longest + longest // 2, 1)
  if tail < plan.tail then selection.try(with(plan, { tail = tail })) end
end

---The next of 1, 2, 3, 5, 10 and so on.
---@type fun(delay: integer): integer
local function round_number(delay)
  local unit = 1
  while delay > 10 * unit do unit = 10 * unit end
  for _, digit in ipairs { 0, 1, 2, 3, 5, 10 } do
    if digit * unit >= delay then return digit * unit end
  end
end

---Another build may be slower, so each wait first tries a round number that is a quarter longer.
function simplifications.round_waits()
  local old = {}
  for _, step in ipairs(selection.best.plan.steps) do old[step.id] = step.delay end

  change_delays(function(delay, id)
    return delay == old[id] and round_number(delay + delay // 4) or delay
  end)
  for digits = 1, 3 do change_delays(function(delay) return plans.round_up(delay, digits) end) end
end

---Makes requests blocking, unless the failure needs them to overlap.
function simplifications.blocking_calls()
  selection.minimize(function(plan)
    return plans.ids_where(plan, function(step) return step.waits and not step.blocks and not step.point end)
  end, function(plan, is_chosen)
    return plans.map_steps(plan, function(step) return is_chosen[step.id] and with(step, { blocks = true }) end)
  end)
end

return simplifications
