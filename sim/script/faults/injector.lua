-- SPDX-License-Identifier: Apache-2.0
-- c:inject and c:tolerates. A fuzzer chooses kinds, victims and times. This module says which faults the system must
-- tolerate, injects them, and repairs each without ending another. It draws no random number.
--
-- It calls the methods that a scenario would, so `explain` sees and omits its faults like any others.
local require = ...
local native = require "native"
local cluster = native.cluster_methods
local fault_kinds, ipairs, offers, pairs, table, type = fault_kinds, ipairs, offers, pairs, table, type
local sleep, spawn = sleep, spawn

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

local isolate = with_owner(function(c, options) c:isolate(options.on) end)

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

-- --- disks, clocks and timers ---

local STALL_SLICE = 0.25 -- A stall cannot be shortened, so one without an amount is renewed until it is undone.

---@param stall fun(m: injector.machine, length: number)
---@return fun(c: faultline.cluster, options: table): function
local function stalling(stall)
  return function(_, options)
    local m, is_renewed = native.machine(options.on, "c:inject: on"), options.amount == nil
    stall(m, options.amount or 2 * STALL_SLICE)
    if is_renewed then
      spawn(function()
        sleep(STALL_SLICE)
        while is_renewed do
          stall(m, 2 * STALL_SLICE)
          sleep(STALL_SLICE)
        end
      end)
    end
    return function() is_renewed = false end
  end
end

---@type table<string, table<any, table[]>> by setting and by its object, the amounts in force, oldest first
local settings = {}

---The latest amount applies. Its repair returns to the one before, or to the usual one.
---@type fun(name: string, object: any, amount: any, usual: any, apply: fun(amount: any)): function
local function push_setting(name, object, amount, usual, apply)
  settings[name] = settings[name] or {}
  local layers, layer = settings[name][object] or {}, { amount }
  settings[name][object] = layers
  apply(amount)
  table.insert(layers, layer)

  return function()
    local place = 1
    while layers[place] ~= layer do place = place + 1 end
    table.remove(layers, place)
    if place > #layers then apply(place > 1 and layers[place - 1][1] or usual) end
  end
end

---For each of these settings, 0 is the usual value.
---@param names string[] of the settings that get the amount
---@param default? fun(m: injector.machine): number
---@return fun(c: faultline.cluster, options: table): function
local function disk_setting(names, default)
  return function(_, options)
    local m, repairs = native.machine(options.on, "c:inject: on"), {}
    for i, name in ipairs(names) do
      repairs[i] = push_setting(name, m, options.amount or default(m), 0, function(amount)
        local is_error = name == "write" or name == "sync"
        m:disk(is_error and { error = { [name] = amount } } or { [name] = amount })
      end)
    end
    return function()
      for _, repair in ipairs(repairs) do repair() end
    end
  end
end

---@return number
local function always() return 1 end

---@type fun(m: injector.machine): number
local function space_used(m) return m.disk_used and m.disk_used > 0 and m.disk_used or 1 end

---@type fun(c: faultline.cluster, options: table): function
local function jump_clock(_, options)
  local m = native.machine(options.on, "c:inject: on")
  m:clock { jump = options.amount }
  return function() m:clock { jump = -options.amount } end
end

---@type fun(c: faultline.cluster, options: table): function
local function remove_name(c, options)
  local m = native.machine(options.on, "c:inject: on")
  return push_setting("dns", m, false, true, function(how) c:dns(m, how) end)
end

---@type fun(c: faultline.cluster, options: table): function
local function expire_certificate(_, options)
  local m = native.machine(options.on, "c:inject: on")
  return push_setting("certificate", m, { expires = -1 }, {}, function(dates) m:certificate(dates) end)
end

-- --- faults that need no repair, or have none ---

---@param act fun(c: faultline.cluster, m: injector.machine, amount: number?)
---@return fun(c: faultline.cluster, options: table): function
local function once(act)
  return function(c, options)
    act(c, native.machine(options.on, "c:inject: on"), options.amount)
    return function() end
  end
end

---Like any other fault, a request returns at once, and the scenario does not learn its reply.
---@param send fun(c: faultline.cluster, m: faultline.member, amount: number?)
---@return fun(c: faultline.cluster, options: table): function|false, string?
local function request(send)
  return function(c, options)
    local m = native.machine(options.on, "c:inject: on")
    if not m.alive then return false, m.name .. " is down" end
    spawn(send, c, m, options.amount)
    return function() end
  end
end

---The server cannot tell this request from a workload's, so the injector counts it.
---@type fun(c: faultline.cluster, m: faultline.member, revision: integer?)
local function compact(c, m, revision)
  if not offers("revisions") then return m:compact() end
  native.count_compaction()
  c:client { endpoints = m }:compact(revision or m.revision)
end

-- --- several victims ---

---Injects a fault into each machine of a list or member of a site. It is refused only if none takes it.
---@param inject fun(c: faultline.cluster, options: table, row: table): function|false, string?
---@return fun(c: faultline.cluster, options: table, row: table): function|false, string?
local function on_each(inject)
  return function(c, options, row)
    local repairs, reason = {}, "there is no victim"
    for _, item in ipairs(native.list(options.on or c:members())) do
      local has_clients = native.site(item)
      for _, m in ipairs(has_clients == nil and { item } or c:members(item)) do
        local own = {}
        for key, value in pairs(options) do own[key] = value end
        own.on = m
        local repair, refusal = inject(c, own, row)
        if repair then table.insert(repairs, repair) else reason = refusal end
      end

      -- A client cannot be taken down, so the site's clients lose their way out.
      if has_clients and inject == take_down then table.insert(repairs, 1, isolate(c, { on = item })) end
    end

    if #repairs == 0 then return false, reason end
    return function()
      for _, repair in ipairs(repairs) do repair() end
    end
  end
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

---@param inject fun(c: faultline.cluster, options: table, row: table): function|false, string?
---@return injector.kind
local function with_victim(inject) return { required = { "on" }, inject = on_each(inject) } end

local PLAIN = with_victim(take_down) -- For each row that has `inject`.

---@param part string the kind that hits all members, or those of `on`
---@return injector.kind
local function at_once(part)
  local function inject(c, options) return PLAIN.inject(c, options, rows[part]) end
  return { required = {}, optional = { "on" }, inject = inject }
end

---@param inject fun(c: faultline.cluster, options: table): function
---@param needs_amount? boolean
---@return injector.kind
local function with_amount(inject, needs_amount)
  if needs_amount then return { required = { "on", "amount" }, inject = on_each(inject) } end
  return { required = { "on" }, optional = { "amount" }, inject = on_each(inject) }
end

---@type table<string, injector.kind> with the plain ones, each row that c:nemesis takes, except for "membership"
local KINDS = {
  crash_all = at_once("crash"),
  blackout = at_once("power_off"),
  slow = { required = { "on", "factor" }, optional = { "stage" }, inject = on_each(slow_down) },
  stall = with_amount(stalling(function(m, length) m:stall { timer = length } end)),
  skew = with_amount(jump_clock, true),

  isolate = { required = { "on" }, inject = isolate },
  partition = between_machines("partition"),
  cut = between_machines("cut"),
  delay = between_machines("hold"),
  late = { required = { "latency" }, optional = { "on", "to" }, inject = delay_links },
  lag = { required = { "on", "latency" }, inject = on_each(function(c, options)
    local peers = {}
    for _, m in ipairs(c:members()) do
      if m ~= native.machine(options.on, "c:inject: on") then table.insert(peers, m) end
    end
    return configure(c, { on = peers, to = options.on, latency = options.latency })
  end) },
  loss = { required = { "loss" }, optional = { "on", "to" }, inject = configure },
  storm = { required = { "latency" }, optional = { "loss", "reorder" }, inject = configure },
  mtu = { required = { "amount" }, inject = function(c, options)
    return push_setting("mtu", c, options.amount, 1500, function(mtu) c:network { mtu = mtu } end)
  end },
  reset = { required = { "on" }, optional = { "to" }, inject = function(c, options)
    c:reset(options.on, options.to)
    return function() end
  end },
  move = { required = { "on" }, inject = function(c, options)
    local m = native.machine(options.on, "c:inject: on")
    m:move()
    return function() c:update_member(m) end
  end },

  disk_stall = with_amount(stalling(function(m, length) m:disk { stall = length } end)),
  disk_bandwidth = with_amount(disk_setting { "bandwidth" }, true),
  disk_error = with_amount(disk_setting({ "write", "sync" }, always)),
  sync_error = with_amount(disk_setting({ "sync" }, always)),
  disk_full = with_amount(disk_setting({ "full" }, space_used)),
  bit_flip = with_amount(once(function(_, m, count) m:disk { rot = count or 1 } end)),

  dns = with_victim(remove_name),
  certificate = with_victim(expire_certificate),

  defrag = with_victim(request(function(_, m) m:defrag() end)),
  compact = with_amount(request(compact)),
  move_leader = with_victim(request(function(c, m) c:move_leader(m) end)),
  update_member = with_victim(request(function(c, m) c:update_member(m) end)),

  -- Kubernetes repairs these.
  delete = with_victim(once(function(_, m) m:delete() end)),
  volume_loss = with_victim(once(function(_, m) m:volume_loss() end)),
  evict = with_victim(once(function(c, m) c:evict { m } end)),
  rollout = { required = {}, inject = function(c)
    c:rollout()
    return function() end
  end },
}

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
  native.check_kind(name)
  local kind = row.inject and PLAIN or KINDS[row.name]
  if not kind then native.refuse("c:inject: \"" .. name .. "\" has no undo; call c:add_member or c:remove_member") end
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

  local excluded = find_excluded(victim and { victim } or c:members { removed = true }, row.exclusion)
  if excluded then return false, "a label excludes " .. excluded end

  if victim and row.damages and native.is_another_damaged(victim) then
    return false, "the data of another machine is damaged already"
  end

  local hits_member = not victim
  for _, m in ipairs(c:members { removed = true }) do hits_member = hits_member or m == victim end
  local unclaimed = hits_member and not options.requested and find_unclaimed(row, options.bootstrap)
  if unclaimed then return false, "the server does not offer " .. unclaimed end
  return true
end
