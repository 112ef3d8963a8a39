-- SPDX-License-Identifier: Apache-2.0
-- c:inject and c:tolerates. A fuzzer chooses kinds, victims and times. This module says which faults the system must
-- tolerate, injects them, and repairs each without ending another. It draws no random number.
--
-- It calls the methods that a scenario would, so `explain` sees and omits its faults like any others.
local require = ...
local native = require "native"
local cluster = native.cluster_methods
local fault_kinds, ipairs, offers, pairs, table, type = fault_kinds, ipairs, offers, pairs, table, type

---@alias injector.machine faultline.member|faultline.application

---@class injector.kind
---@field required string[] options
---@field optional? string[]
---@field inject fun(c: faultline.cluster, options: table, row: table): function|false, string? returns the repair

local rows -- Of the table of faults. Most runs never need them.

---@param call string
---@param name any
---@return table
local function row_of(call, name)
  rows = rows or fault_kinds()
  return rows[name] or native.wrong(name, call, "the name of a fault, as for --faults")
end

---@param call string
---@param options any
---@param required string[]
---@param optional string[]
local function check_options(call, options, required, optional)
  if type(options) ~= "table" then native.wrong(options, call, "a table of options") end
  local names, is_known = table.move(optional, 1, #optional, #required + 1, { table.unpack(required) }), {}
  for _, name in ipairs(names) do is_known[name] = true end

  for name in pairs(options) do
    if not is_known[name] then native.wrong(name, call, "one of the options " .. table.concat(names, ", ")) end
  end
  for _, name in ipairs(required) do
    if options[name] == nil then native.refuse(call .. ": the option " .. name .. " is required") end
  end
end

-- --- links; sim/world/faults/link_owners.h keeps their owners ---

local owner_count = 0

---@param act fun(c: faultline.cluster, options: table)
---@return fun(c: faultline.cluster, options: table): function
local function with_owner(act)
  return function(c, options)
    owner_count = owner_count + 1
    local owner = owner_count
    native.as_owner(owner, act, c, options)
    return function() native.as_owner(owner, c.heal, c) end
  end
end

---@param method string
---@return injector.kind
local function between_machines(method)
  local inject = with_owner(function(c, options) c[method](c, options.on, options.to) end)
  return { required = { "on", "to" }, inject = inject }
end

local configure = with_owner(function(c, options)
  local settings = { latency = options.latency, loss = options.loss, reorder = options.reorder }
  if options.on == nil and options.to == nil then return c:network(settings) end

  if options.to == nil then
    for _, from in ipairs(native.list(options.on)) do c:link(from, nil, settings) end
  elseif options.on == nil then
    for _, to in ipairs(native.list(options.to)) do c:link(nil, to, settings) end
  else
    for _, from in ipairs(native.list(options.on)) do
      for _, to in ipairs(native.list(options.to)) do c:link(from, to, settings) end
    end
  end
end)

---@param c faultline.cluster
---@param options table
---@return function repair
local function delay_links(c, options)
  if options.on == nil and options.to == nil then
    native.refuse("c:inject: the option on or to is required; \"storm\" delays the whole network")
  end
  return configure(c, options)
end

-- --- machines ---

---@type table<string, table<injector.machine, function>> by the method that repairs, each machine's latest repair
local latest_repairs = { restart = {}, resume = {} }

---The repair leaves the machine alone if it has restarted since, or if a later fault keeps it down.
---@param options table
---@param row table
---@return function|false repair
---@return string? reason
local function take_down(_, options, row)
  local m, latest = native.machine(options.on, "c:inject: on"), latest_repairs[row.undo]
  if not m.alive then return false, m.name .. " is down" end
  if m.paused and (row.name == "pause" or row.name == "stop") then return false, m.name .. " is paused" end

  local incarnation = native.incarnation(m)
  local bring_back = row.inject(m)
  local function repair()
    if latest[m] ~= repair or native.incarnation(m) ~= incarnation then return end
    if row.name == "stop" and m.alive then m:crash() end -- As a service manager does after its grace period.
    bring_back()
  end
  latest[m] = repair
  return repair
end

---@type {machine: injector.machine, stage: string?, factor: number, previous: number}[] oldest first
local slowdowns = {}

---A later slowdown hides this one, and inherits the factor to return to. A later m:slow replaces it for good.
---@param ended table an item of `slowdowns`
local function end_slowdown(ended)
  local place = 1
  while slowdowns[place] ~= ended do place = place + 1 end
  table.remove(slowdowns, place)

  for i = place, #slowdowns do
    local later = slowdowns[i]
    if later.machine == ended.machine and later.stage == ended.stage then
      if later.previous == ended.factor then later.previous = ended.previous end
      return
    end
  end
  if native.slowdown(ended.machine, ended.stage) == ended.factor then
    ended.machine:slow(ended.previous, ended.stage)
  end
end

---@param options table
---@return function repair
local function slow_down(_, options)
  local m, stage = native.machine(options.on, "c:inject: on"), options.stage
  if type(options.factor) == "number" and options.factor < 1 then
    native.wrong(options.factor, "c:inject: factor", "at least 1; 10 leaves a tenth of the speed")
  end

  local slowdown = { machine = m, stage = stage, previous = native.slowdown(m, stage) }
  m:slow(options.factor, stage)
  slowdown.factor = native.slowdown(m, stage)
  table.insert(slowdowns, slowdown)
  return function() end_slowdown(slowdown) end
end

-- --- single messages ---

local FILTER = { "on", "to", "type", "where", "times" }
local end_campaign ---@type function?

---Without a filter, "hold" is a fault of whole links, which every target has.
---@type fun(name: any, options: any): string?
local function message_kind_of(name, options)
  if name == "drop" or name == "duplicate" or name == "campaign" then return name end
  local has_filter = type(options) == "table"
    and (options.type or options.where or options.times or not (options.on and options.to))
  if name == "hold" and has_filter then return "message_hold" end
end

---@type fun(kind: string, options: table): faultline.fault
local function filter_messages(kind, options)
  if kind == "campaign" then
    check_options("c:inject", options, { "on" }, {})
    native.machine(options.on, "c:inject: on")
    if end_campaign then end_campaign() end -- Two candidates would lose each other's votes.
  else
    check_options("c:inject", options, {}, FILTER)
  end

  local repair, count = native.filter_messages(kind, options)
  if kind == "campaign" then end_campaign = repair end
  return native.reply { kind = kind, undo = repair, count = count }
end

-- --- c:inject ---

---@type injector.kind for each row that needs only a victim
local PLAIN = { required = { "on" }, inject = take_down }

---@type table<string, injector.kind>
local KINDS = {
  isolate = { required = { "on" }, inject = with_owner(function(c, options) c:isolate(options.on) end) },
  partition = between_machines("partition"),
  cut = between_machines("cut"),
  delay = between_machines("hold"),
  late = { required = { "latency" }, optional = { "on", "to" }, inject = delay_links },
  loss = { required = { "loss" }, optional = { "on", "to" }, inject = configure },
  storm = { required = { "latency" }, optional = { "loss", "reorder" }, inject = configure },
  slow = { required = { "on", "factor" }, optional = { "stage" }, inject = slow_down },
}

---@param name string
local function refuse_kind(name)
  local names = {}
  for key, row in pairs(rows) do
    if KINDS[key] or row.inject then table.insert(names, key) end
  end
  native.wrong(name, "c:inject", "one of " .. table.concat(names, ", ") .. ", campaign, drop, duplicate")
end

---@param c faultline.cluster
---@param name string
---@param options table
---@return {kind: string, undo: function}|false
---@return string? reason
function cluster.inject(c, name, options)
  if type(c) ~= "userdata" then native.wrong(c, "c:inject", "the cluster; call it with a colon") end
  local message_kind = message_kind_of(name, options)
  if message_kind then return filter_messages(message_kind, options) end

  local row = row_of("c:inject", name)
  local kind = row.inject and PLAIN or KINDS[row.name]
  if not kind then refuse_kind(name) end
  check_options("c:inject", options, kind.required, kind.optional or {})

  local repair, reason = kind.inject(c, options, row)
  if not repair then
    native.count_refusal(row.name)
    return false, reason
  end

  local fault, is_undone = { kind = row.name }, false
  function fault.undo()
    if is_undone then return end
    is_undone = true
    repair()
  end
  return native.reply(fault)
end

-- --- c:tolerates ---

---@param machines injector.machine[]
---@param exclusion string?
---@return string? name of a service on one of these machines whose label has that word
local function find_excluded(machines, exclusion)
  local project = native.project()
  for _, service in ipairs(project and project.services or {}) do
    for _, m in ipairs(machines) do
      if service.app == m and service.excluded[exclusion] then return service.name end
    end
  end
end

---@param row table
---@param is_first_start boolean?
---@return string? capability that a member needs for this fault, and lacks
local function find_unclaimed(row, is_first_start)
  if row.needs and not offers(row.needs) then return row.needs end
  local ends_process = row.exclusion == "kill" or row.exclusion == "stop"
  if ends_process and not offers("crash") then return "crash" end
  -- etcd lacks the capability because it may need a wipe if a majority dies. It tolerates this single victim.
  local survives_first_start = offers("interrupted_bootstrap") or offers("revisions")
  if is_first_start and ends_process and not survives_first_start then return "interrupted_bootstrap" end
end

---@param c faultline.cluster
---@param name string
---@param options? {on: injector.machine?, bootstrap: boolean?, requested: boolean?}
---@return boolean
---@return string? reason
function cluster.tolerates(c, name, options)
  if type(c) ~= "userdata" then native.wrong(c, "c:tolerates", "the cluster; call it with a colon") end
  local row = row_of("c:tolerates", name)
  options = options or {}
  check_options("c:tolerates", options, {}, { "on", "bootstrap", "requested" })
  local victim = options.on and native.machine(options.on, "c:tolerates: on")

  if offers("native") and not row.native and not options.requested then return false, "it needs the simulation" end

  local excluded = find_excluded(victim and { victim } or c:members(), row.exclusion)
  if excluded then return false, "a label excludes " .. excluded end

  if victim and row.damages and native.is_another_damaged(victim) then
    return false, "the data of another machine is damaged already"
  end

  local hits_member = not victim
  for _, m in ipairs(c:members()) do hits_member = hits_member or m == victim end
  local unclaimed = hits_member and not options.requested and find_unclaimed(row, options.bootstrap)
  if unclaimed then return false, "the server does not offer " .. unclaimed end
  return true
end
