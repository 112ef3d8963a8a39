-- SPDX-License-Identifier: Apache-2.0
-- Makes a result outlast harmless changes of the system. A minimal test lies on the edge of its failure, so it would
-- hold as soon as a threshold or a timeout moved.
local require = ...
local host = require "native"
local plans = require "shrink.plan"

local robustness = {}

local COUNT_MIN = 3 -- Fewer writes in a row are no count, unless they have caused a snapshot.
local EXTRA_FACTOR, EXTRA_MIN = 3, 6
local LONG_VALUE_BYTES = 100

robustness.SEEDS_MIN = host.is_costly and 9 or 30

---@param runs shrink.run[] that have failed, the original seed's first
---@return tape.node? # the options of c:demand
function robustness.demands(runs)
  local counts, states = {}, {}
  for _, run in ipairs(runs) do
    for _, event in ipairs(run.reached) do counts[event.state] = (counts[event.state] or 0) + 1 end
  end
  for _, event in ipairs(runs[1].reached) do
    if counts[event.state] == #runs then table.insert(states, event.state) end
  end

  local options = plans.with_field(nil, "rule", runs[1].rule)
  if states[1] then options = plans.with_field(options, "reached", plans.list(table.unpack(states))) end
  return options.keys[1] and options or nil
end

---@type fun(step: shrink.step): boolean
local function is_write(step) return step.method == "put" and not step.point end

---@param plan shrink.plan
---@return table<integer, integer> sizes of the series of writes between other actions, by the id of the first
---@return integer largest
local function find_series(plan)
  local sizes, largest, first = {}, 0, nil
  for _, step in ipairs(plan.steps) do
    if is_write(step) then
      first = first or step.id
      sizes[first] = (sizes[first] or 0) + 1
      largest = math.max(largest, sizes[first])
    elseif not (plans.is_passive(step) or plans.is_wait(step)) then
      first = nil
    end
  end
  return sizes, largest
end

---A threshold may count bytes, so a long value keeps its size.
---@type fun(write: shrink.step, id: integer, count: integer): shrink.step
local function filler_before(write, id, count)
  local value = write.args[2]
  local is_long = type(value) == "string" and #value > LONG_VALUE_BYTES
  if not is_long then value = { kind = "code", text = "unique_value()" } end
  return plans.with(write, { id = id, args = { "filler", value }, extra = math.max(EXTRA_FACTOR * count, EXTRA_MIN) })
end

---Lets each series of writes vary with the seed, from its present length to four times that.
---@param plan shrink.plan
---@param run shrink.run that has failed
---@return shrink.plan? # nil if the plan has no counts
function robustness.with_extra_writes(plan, run)
  local sizes, largest = find_series(plan)
  if plan.is_exact or largest == 0 or (largest < COUNT_MIN and not run.reached[1]) then return nil end

  local steps, took, id = {}, plans.with(plan.took, {}), plans.last_id(plan)
  for _, step in ipairs(plan.steps) do
    if sizes[step.id] then
      id = id + 1
      local filler = filler_before(step, id, sizes[step.id])
      took[id] = filler.extra * (plan.took[step.id] or plans.SECOND)
      table.insert(steps, filler)
      step = plans.with(step, { delay = 0 })
    end
    table.insert(steps, step)
  end

  local minimal_seed = plans.field(plan.options, "seeds_per_boot") and host.boot_seed or host.seed
  return plans.with(plan, { steps = steps, took = took, minimal_seed = minimal_seed })
end

return robustness
