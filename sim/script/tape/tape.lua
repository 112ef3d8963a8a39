-- Records what a scenario does to its world: each call of a method, as data (lua_text.lua) and as text (tape.h). The
-- methods are wrapped from outside, so that nothing here is part of a run without a tape.
-- SPDX-License-Identifier: Apache-2.0
local require = ...
local native = require "native"
local lua_text = require "tape.lua_text"
local origins = require "tape.origins"
local globals, describe = native.globals, origins.describe
local error, format, insert, running = error, string.format, table.insert, coroutine.running
local ipairs, next, pairs, pcall, select, type = ipairs, next, pairs, pcall, select, type
local now, tointeger = globals.now, math.tointeger

local is_deployment = globals.deployment() ~= nil
local doing = {} -- Coroutines in the middle of a call that is taken down.
local polling = {} -- Coroutines in a poll: eventually, always.
local point ---@type tape.point? of the callback of `at` that is running; `place` is its mark
local spawned_at = {} -- Coroutines that such a callback spawned: its point, and the time at which it fired.
local injected_at = {} -- Faults of c:inject that such a callback injected: its point.

-- --- actions ---

local names = {} -- By act, the name of its result in the texts.
local counts = {} -- How many of each kind have a name.

---@type tape.namer
local function literal_name(node)
  if node.id then return "m" .. node.id end
  if node.literal then return lua_text.value(node.literal) end
  return names[node.action] and names[node.action] .. lua_text.selection(node) or "nil"
end

---@param action tape.action
---@param mode "act"|"call"
---@return integer act
local function record(action, mode)
  local text = lua_text.action(action, literal_name)
  local place = action.point and { action.point.place, lua_text.point(action.point, literal_name) }
  if action.lag then text = format("sleep(%.9f*s); %s", action.lag / 1e9, text) end
  if place and action.point.only then text = format("if m.id == %d then %s end", action.point.only, text) end

  action.event, action.mode, action.began_at = "action", mode, now()
  action.id, action.time, action.order, action.task, action.why =
    native.act(text, mode, place, action.is_polled, action.is_fault)
  native.event(action)
  return action.id
end

---@type fun(act: integer, fields: table)
local function update(act, fields)
  fields.event, fields.id = "update", act
  native.event(fields)
end

---@type fun(act: integer)
local function cancel(act)
  native.void(act)
  update(act, { is_void = true })
end

function origins.assign(name, value) record({ form = "assignment", method = name, args = { value } }, "act") end

---@type fun(...: any): tape.value[]
local function describe_all(...)
  local values, count = { ... }, select("#", ...)
  while count > 0 and values[count] == nil do count = count - 1 end
  for i = 1, count do values[i] = describe(values[i]) end
  return values
end

-- --- calls ---

local function finish(task, action, is_good, ...)
  doing[task] = nil
  if not is_good then
    cancel(action.id)
    error((...), 0)
  end

  local noun = origins.learn(action.id, action.method, { ... })
  if noun and noun ~= "added" then
    counts[noun] = (counts[noun] or 0) + 1
    names[action.id] = noun .. counts[noun]
    native.name(action.id, names[action.id])
  end
  update(action.id, { ended_at = now(), has_failed = (...) == false, noun = noun })
  return ...
end

---@type fun(values: tape.value[]): boolean
local function uses_result(values)
  for _, value in ipairs(values) do
    local node = type(value) == "table" and value or {}
    if (node.action and not node.id) or uses_result(node.items or {}) then return true end
  end
  return false
end

-- A call that makes or uses a named object keeps its fixed time, because the name may not exist at the point.
---@param self userdata
---@param action tape.action
---@return boolean
local function is_timed_by_point(self, action)
  local method = action.method
  if method == "undo" then return spawned_at[running()].point == injected_at[self] end
  local makes_object = method == "client" or method == "load" or method == "app" or method == "backup"
    or method == "image" or method == "inject"
  return not (makes_object or uses_result { action.object } or uses_result(action.args))
end

-- mode: "act" answers at once, "call" waits.
local function take_down(methods, method, mode, is_fault)
  local original = methods[method]
  methods[method] = function(self, ...)
    local task = running()
    if doing[task] or (is_deployment and native.is_supervisor()) then return original(self, ...) end
    local action = { form = "call", object = describe(self), method = method, args = describe_all(...), point = point,
      is_polled = polling[task], is_fault = is_fault, is_instant = mode == "act" }
    if method == "compact" then action.args[1] = origins.describe_revision((...)) end
    -- The faults of --faults are recorded, so the shrunk scenario must not get them a second time.
    if method == "app" and native.is_fuzzing() and type((...)) == "table" and (...).fuzz == nil then
      insert(action.args[1].keys, "fuzz")
      insert(action.args[1].items, false)
    end

    local origin = not point and spawned_at[task]
    local is_delayed = origin and is_timed_by_point(self, action)
    if is_delayed then
      action.point = origin.point
      action.lag = now() > origin.time and tointeger(((now() - origin.time) * 1e9 + 0.5) // 1) or nil
    end
    if point and point.only and method == "inject" then action.point = nil end -- An `if` has no result to name.

    record(action, is_delayed and "call" or mode)
    doing[task] = true
    return finish(task, action, pcall(original, self, ...))
  end
end

-- What is neither among these nor in the table of faults only asks, or is made of those that are.
local modes = {
  cluster = {
    act = "bootstrap start client load app service kill_commands end_boot declare demand",
    call = [[await_healthy await_converged add_member promote remove_member change_members update_member
      audit turn move_leader backup restore force_new_cluster exec http]],
  },
  member = {
    act = "image may_exit lock_sites release",
    call = "defrag compact",
  },
  client = {
    act = "lease",
    call = [[put get range delete txn watch compact grant lock unlock elect proclaim resign elected sync members
      status leases alarms disarm add_user remove_user set_password add_role remove_role grant_role revoke_role
      grant_permission revoke_permission transact append read_log add read_set enqueue dequeue invoke]],
  },
  app = { act = "image", call = "command health" },
  lease = { act = "auto", call = "ttl keepalive revoke" },
  watch = { act = "progress cancel" },
  load = { act = "stop" },
  backup = { act = "truncate flip copy" },
}
for _, fault in ipairs(native.faults) do take_down(fault.methods, fault.name, "act", fault.injects) end
for class, kinds in pairs(modes) do
  for mode, methods in pairs(kinds) do
    for method in methods:gmatch "[%a_]+" do take_down(native.classes[class], method, mode) end
  end
end

-- A fault of a machine is recorded as the calls that it consists of. One of links needs its owner for the repair.
local cluster, kinds = native.classes.cluster, globals.fault_kinds()
local original_inject = cluster.inject
take_down(cluster, "inject", "act", true)
local recorded_inject = cluster.inject

function cluster.inject(c, kind, ...)
  if kinds[kind] and kinds[kind].exclusion ~= "network" then return original_inject(c, kind, ...) end
  local fault = recorded_inject(c, kind, ...)
  if point and not point.only then injected_at[fault] = point end
  take_down(fault, "undo", "act")
  local recorded_undo, is_undone = fault.undo, false
  function fault.undo() -- Like the original, it needs no object, and acts once.
    if is_undone then return end
    is_undone = true
    recorded_undo(fault)
  end
  return fault
end

-- Asking for the leader is an action only if it makes a driver send probes.
local original_leader = cluster.leader
take_down(cluster, "leader", "call")
local recorded_leader = cluster.leader

function cluster.leader(c)
  if native.is_leader_doubtful() then return recorded_leader(c) end
  return original_leader(c)
end

-- --- applications ---

local original_endpoints = cluster.endpoints

function cluster.endpoints(c, members)
  local text = original_endpoints(c, members)
  origins.learn_endpoints(text, members)
  return text
end

-- A deployment starts and is supervised in every scenario, so neither is recorded.
if is_deployment then
  local original_compose = cluster.compose
  function cluster.compose(...)
    doing[running()] = true
    local services, project = original_compose(...)
    doing[running()] = nil
    for name, service in pairs(project.by_name) do
      if not service.is_member then origins.name(service.app, format("c:compose()[%q]", name)) end
    end
    return services, project
  end
end

-- --- points ---

local original_at = globals.at

-- A callback's acts are written as an `at` of their own, for the occasion that they
-- were done on: the nth match of one member.
function globals.at(what, options, fn)
  if type(options) == "function" then options, fn = nil, options end
  if type(fn) ~= "function" then return original_at(what, options, fn) end
  local place, fired = native.mark(), {}
  return original_at(what, options, function(m, event)
    local before = point
    fired[m] = (fired[m] or 0) + 1
    local nth = options and options.nth or fired[m] * (options and options.every or 1)
    local machine = describe(m) -- An application has no id.
    local is_late = machine.id and machine.id > native.members() -- The name was unused when `at` was called.
    local member = not is_late and machine or nil
    point = { place = place, name = what, member = member, nth = nth, only = is_late and m.id or nil,
      peer = options and options.peer and describe(options.peer) }
    if options and options.hold then -- An act of its own, which the shrinker can drop.
      local held = { place = place, name = what, member = member, nth = nth, hold = describe(options.hold) }
      record({ form = "hold", method = "at", args = {}, point = held, is_fault = true }, "act")
    end
    fn(m, event)
    point = before
  end)
end

local original_spawn = globals.spawn

-- What a callback's task does later is timed from the point, which moves when other actions are removed.
function globals.spawn(...)
  local origin = point and { point = point, time = now() }
  local arguments = table.pack(...)
  local slot = 1
  if type(arguments[1]) == "table" then slot = 2 end

  local fn = arguments[slot]
  if origin and type(fn) == "function" then
    arguments[slot] = function(...)
      spawned_at[running()] = origin
      return fn(...)
    end
  end
  return original_spawn(table.unpack(arguments, 1, arguments.n))
end

-- --- polls and random choices ---

local function end_poll(task, outer, ...)
  polling[task] = outer
  return ...
end

for _, call in ipairs { "eventually", "always" } do
  local original = globals[call]
  globals[call] = function(...)
    local task, outer = running(), polling[running()]
    polling[task] = true
    return end_poll(task, outer, original(...))
  end
end

---@type fun(owner: table, name: string, event: string)
local function report_first_call(owner, name, event)
  local original, is_reported = owner[name], false
  owner[name] = function(...)
    if not is_reported then native.event { event = event } end
    is_reported = true
    return original(...)
  end
end

for name in ("random choose choose_evenly shuffle"):gmatch "%S+" do report_first_call(globals, name, "draw") end
report_first_call(math, "random", "draw")
report_first_call(cluster, "workload", "draw")
report_first_call(cluster, "nemesis", "nemesis")

-- --- the world that is asked for ---

return function(name, value)
  local is_empty = type(value) == "table" and next(value) == nil
  if value == nil or is_empty then return end
  local described = describe(value)
  native.option(name, lua_text.value(described))
  native.event { event = "option", name = name, value = described }
end
