-- SPDX-License-Identifier: Apache-2.0
-- A plan is a scenario as data: options, and steps that one task performs in order. Plans, steps and values never
-- change; each edit returns a copy.
--
-- An *exact* plan repeats one seed: its members are numbers, no call blocks, and its delays are in nanoseconds. Other
-- plans have elections among their steps (roles.lua). A member's number then stands for the role that it had.

---@class shrink.step: tape.action
---@field id integer
---@field delay integer nanoseconds after the previous step
---@field waits? boolean the call takes simulated time,
---@field blocks? boolean and the next step awaits it
---@field point? tape.point the step only sets a callback, which performs it
---@field lag? integer this long after the point
---@field extra? integer the step repeats up to so many times, by seed
---@field noun? string for the object that it returns
---@field is_fault? boolean
---@field undo? string the method that ends the fault
---@field repairs? integer[] the faults that it ends
---@field has_failed? boolean in the recorded run
---@field leader? integer an election's winner,
---@field previous? integer the leader before,
---@field cause? integer the step that deposed that one,
---@field excludes_previous? boolean and whether it cannot win

---@class shrink.plan
---@field options tape.node a table
---@field recorded_options tape.node
---@field steps shrink.step[]
---@field tail integer nanoseconds from the last step to the end
---@field members integer initial ones, with learners
---@field is_exact? boolean
---@field took table<integer, integer> how long each step took in a failing run
---@field rounds? integer
---@field minimal_seed? integer one on which no step with `extra` is performed
---@field demands? tape.node the options of c:demand

local plans = { US = 1000, MS = 1000000, SECOND = 1000000000 }

---@type fun(words: string): table<string, true>
function plans.set_of(words)
  local set = {}
  for word in words:gmatch "%S+" do set[word] = true end
  return set
end

plans.DECLARATIONS = { "checks", "tolerance", "intends", "limit" }
plans.KEYED = plans.set_of "put get delete txn transact append read_log add read_set enqueue dequeue"

---@generic T: table
---@param original T
---@param changes table
---@return T
function plans.with(original, changes)
  local copy = {}
  for key, value in pairs(original) do copy[key] = value end
  for key, value in pairs(changes) do copy[key] = value end
  return copy
end
local with = plans.with

-- --- values ---

---@type fun(value: tape.value?, kind: string): boolean
function plans.is(value, kind) return type(value) == "table" and value.kind == kind end
local is = plans.is

---@type fun(id: integer): tape.node
function plans.member(id) return { kind = "member", id = id } end

---@type fun(id: integer): tape.node
function plans.result(id) return { kind = "result", action = id, slot = 1, path = {} } end

---@type fun(...: tape.value): tape.node
function plans.list(...) return { kind = "table", items = { ... }, keys = {} } end

---@type fun(node: tape.value?, key: string): tape.value?
function plans.field(node, key)
  for i, own in ipairs(is(node, "table") and node.keys or {}) do
    if own == key then return node.items[#node.items - #node.keys + i] end
  end
end

---A value of nil removes the field.
---@type fun(node: tape.value?, key: tape.value, value: tape.value?): tape.node
function plans.with_field(node, key, value)
  if not is(node, "table") then node = plans.list() end
  local listed, place = #node.items - #node.keys, #node.keys + 1
  local copy = { kind = "table", items = { table.unpack(node.items) }, keys = { table.unpack(node.keys) } }
  for i, own in ipairs(node.keys) do
    if own == key then place = i end
  end

  if value == nil then
    table.remove(copy.keys, place)
    table.remove(copy.items, listed + place)
  else
    copy.keys[place], copy.items[listed + place] = key, value
  end
  return copy
end

---@alias shrink.change fun(value: tape.value): tape.value? returns nil to keep the value

---@type fun(values: tape.value[]?, change: shrink.change): tape.value[]?
local function map_list(values, change)
  local mapped = values
  for i, value in ipairs(values or {}) do
    local new = plans.map(value, change)
    if new ~= value then
      if mapped == values then mapped = { table.unpack(values) } end
      mapped[i] = new
    end
  end
  return mapped
end

---Changes the parts first. Returns the same value if nothing has changed.
---@type fun(value: tape.value?, change: shrink.change): tape.value?
function plans.map(value, change)
  if value == nil then return nil end
  if type(value) == "table" and value.items then
    local items, keys = map_list(value.items, change), map_list(value.keys, function(key)
      return type(key) == "table" and change(key) or nil
    end)
    if items ~= value.items or keys ~= value.keys then value = with(value, { items = items, keys = keys }) end
  end

  local new = change(value)
  if new == nil then return value end
  return new
end

-- --- steps ---

---@type fun(step: shrink.step, change: shrink.change): shrink.step
function plans.map_values(step, change)
  local object, args = plans.map(step.object, change), map_list(step.args, change)
  local point = step.point
  if point then
    local member, peer = plans.map(point.member, change), plans.map(point.peer, change)
    if member ~= point.member or peer ~= point.peer then point = with(point, { member = member, peer = peer }) end
  end

  if object == step.object and args == step.args and point == step.point then return step end
  return with(step, { object = object, args = args, point = point })
end

---@type fun(step: shrink.step, numbers: table<integer, integer>): shrink.step
function plans.renumber_members(step, numbers)
  if step.leader then return with(step, { leader = numbers[step.leader], previous = numbers[step.previous] }) end
  return plans.map_values(step, function(value)
    return is(value, "member") and numbers[value.id] and plans.member(numbers[value.id]) or nil
  end)
end

local references = setmetatable({}, { __mode = "k" })

---@type fun(step: shrink.step): {results: tape.node[], members: table<integer, true>}
function plans.references(step)
  if not references[step] then
    local found = { results = {}, members = {} }
    plans.map_values(step, function(value)
      if is(value, "result") then table.insert(found.results, value) end
      if is(value, "member") then found.members[value.id] = true end
    end)
    references[step] = found
  end
  return references[step]
end

---Such a step only makes an object for others to use.
---@type fun(step: shrink.step): boolean
function plans.is_passive(step) return step.form == "call" and (step.method == "client" or step.method == "lease") end

---@type fun(step: shrink.step): boolean
function plans.is_wait(step) return step.leader ~= nil or step.method == "await_healthy" end

---Such a step does no harm, but tells the checkers what is legal, or makes it so.
---@type fun(step: shrink.step): boolean
function plans.is_declaration(step)
  return step.method == "may_exit" or step.method == "demand"
    or (step.method == "disk" and plans.field(step.args[1], "flush") == true)
end

-- --- plans ---

---Asserts what each edit must preserve.
---@type fun(plan: shrink.plan)
function plans.check(plan)
  assert(math.type(plan.tail) == "integer" and plan.tail >= 0, "the tail is a duration")
  assert(plans.voters(plan) >= math.min(1, plan.members), "a cluster has a voter")

  local is_step = {}
  for _, step in ipairs(plan.steps) do
    assert(not is_step[step.id], "each step has its own id")
    assert(math.type(step.delay) == "integer" and step.delay >= 0, "steps are in order of time")
    assert(not (plan.is_exact and step.leader), "an exact plan has no election")
    is_step[step.id] = true
  end
  for _, step in ipairs(plan.steps) do
    for _, result in ipairs(plans.references(step).results) do
      assert(is_step[result.action], "each result has its step")
    end
  end

  for _, key in ipairs(plans.DECLARATIONS) do
    assert(plans.field(plan.options, key) == plans.field(plan.recorded_options, key), "declarations never change")
  end
end

---@type fun(plan: shrink.plan): integer
function plans.action_count(plan)
  local count = 0
  for _, step in ipairs(plan.steps) do
    if not step.leader then count = count + 1 end
  end
  return count
end

---@type fun(plan: shrink.plan): integer
function plans.voters(plan)
  return plan.members - (plans.field(plans.field(plan.options, "cluster"), "learners") or 0)
end

---@type fun(plan: shrink.plan, test: fun(step: shrink.step): any): integer[]
function plans.ids_where(plan, test)
  local ids = {}
  for _, step in ipairs(plan.steps) do
    if test(step) then table.insert(ids, step.id) end
  end
  return ids
end

---@type fun(plan: shrink.plan): integer
function plans.last_id(plan)
  local last = plan.recorded_ids
  for _, step in ipairs(plan.steps) do last = math.max(last, step.id) end
  return last
end

---Returns nil if no step has changed.
---@type fun(plan: shrink.plan, change: fun(step: shrink.step): shrink.step?): shrink.plan?
function plans.map_steps(plan, change)
  local steps, has_changed = {}, false
  for i, step in ipairs(plan.steps) do
    steps[i] = change(step) or step
    has_changed = has_changed or steps[i] ~= step
  end
  return has_changed and with(plan, { steps = steps }) or nil
end

---@type fun(plan: shrink.plan, id: integer, changes: table): shrink.plan?
function plans.with_step(plan, id, changes)
  return plans.map_steps(plan, function(step) return step.id == id and with(step, changes) end)
end

-- --- durations ---

---Rounds up to that many significant digits.
---@type fun(time: integer, digits: integer): integer
function plans.round_up(time, digits)
  local unit = 1
  while time > unit * 10 ^ digits do unit = unit * 10 end
  return (time + unit - 1) // unit * unit
end

-- --- removal ---

---@type fun(ids: integer[], is_kept: table<integer, any>): boolean
function plans.has_any(ids, is_kept)
  for _, id in ipairs(ids) do
    if is_kept[id] then return true end
  end
  return false
end

---Returns nil if the step has lost its purpose. A revision whose request is gone becomes that of the latest write.
---@type fun(step: shrink.step, is_kept: table<integer, boolean>, last_write: integer?): shrink.step?
local function adapt(step, is_kept, last_write)
  if step.repairs and not plans.has_any(step.repairs, is_kept) then return nil end
  if step.cause and not is_kept[step.cause] then return nil end

  local lacks_revision = false
  for _, result in ipairs(plans.references(step).results) do
    if not is_kept[result.action] then
      if not (result.is_revision and last_write) then return nil end
      lacks_revision = true
    end
  end
  if not lacks_revision then return step end

  return plans.map_values(step, function(value)
    return is(value, "result") and not is_kept[value.action] and with(value, plans.result(last_write)) or nil
  end)
end

---@type fun(plan: shrink.plan, is_removed: fun(step: shrink.step): any): table<integer, shrink.step>
local function survivors(plan, is_removed)
  local kept = {}
  for _, step in ipairs(plan.steps) do kept[step.id] = not is_removed(step) and step or nil end

  repeat -- A callback may use the result of a later step.
    local is_stable, last_write = true, nil
    for _, step in ipairs(plan.steps) do
      if kept[step.id] then
        kept[step.id] = adapt(kept[step.id], kept, last_write)
        is_stable = is_stable and kept[step.id] ~= nil
      end
      if kept[step.id] and step.method == "put" and not step.has_failed then last_write = step.id end
    end
  until is_stable
  return kept
end

---@type fun(plan: shrink.plan, kept: table<integer, shrink.step>)
local function drop_unused(plan, kept)
  local is_used = {}
  for _, wants_passive in ipairs { false, true } do
    for i = #plan.steps, 1, -1 do
      local step = kept[plan.steps[i].id]
      if step and plans.is_passive(step) == wants_passive then
        if wants_passive and not is_used[step.id] then kept[step.id] = nil end
        for _, result in ipairs(kept[step.id] and plans.references(step).results or {}) do
          is_used[result.action] = true
        end
      end
    end
  end
end

---Also removes what depends on those steps. The others keep their times, except that a wait takes its duration along.
---@type fun(plan: shrink.plan, is_removed: fun(step: shrink.step): any): shrink.plan
function plans.remove(plan, is_removed)
  local kept = survivors(plan, is_removed)
  if not plan.is_exact then drop_unused(plan, kept) end -- Each client shifts the random streams of later ones.

  local steps, freed, numbers = {}, 0, {}
  ---@type fun(delay: integer): integer
  local function extended(delay) return plan.is_exact and delay + freed or plans.round_up(delay + freed, 2) end

  for _, old in ipairs(plan.steps) do
    local step = kept[old.id]
    if step then
      if next(numbers) then step = plans.renumber_members(step, numbers) end
      if freed > 0 then step = with(step, { delay = extended(step.delay) }) end
      steps[#steps + 1], freed = step, 0
    else
      freed = freed + old.delay
      if old.blocks and not plans.is_wait(old) then freed = freed + (plan.took[old.id] or 0) end
      if old.previous then -- Without the election, the old leader keeps that role.
        local winner, loser = old.leader, old.previous
        numbers[winner], numbers[loser] = numbers[loser] or loser, numbers[winner] or winner
      end
    end
  end
  return with(plan, { steps = steps, tail = extended(plan.tail) })
end

return plans
