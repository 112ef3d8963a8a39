-- SPDX-License-Identifier: Apache-2.0
-- A client's general operations, and the generators of c:workload. sim/check/workloads/kinds.c has their JSON.
-- Generators call the same methods as a scenario, so that `shrink` can remove each operation.
local require = ...
local native = require "native"
local client, cluster = native.client_methods, native.cluster_methods
local decode, encode = json.decode, json.encode
local concat, format, integer, maximum, minimum = table.concat, string.format, math.tointeger, math.max, math.min
local ipairs, now, pairs, random, sleep, spawn, type = ipairs, now, pairs, random, sleep, spawn, type

local NUMBER_MAX, STEPS_MAX, PAUSE_MAX = 999999999, 64, 3600
local RESERVED = " txn send read-log add read-set enqueue dequeue auth "

---@type table? what the target declares: `isolation`, `at_least_once`, `fifo` and `data_files`
local declared
---@type table<string, table<integer, true>> by workload and key, the values that were written
local written = {}
---@type table<string, integer> likewise, the highest
local highest = {}
---@type string? the model that this run's transactions are checked against
local consistency
---@type string? the level of the latest transaction
local last_isolation
local last_key = 0

---@return table
local function rules()
  declared = declared or decode(native.rules())
  return declared
end

---@param call string
---@param value any
---@param least integer
---@param what string
---@return integer
local function number(call, value, least, what)
  local whole = type(value) == "number" and integer(value)
  if not whole or whole < least or whole > NUMBER_MAX then
    native.wrong(call, value, format("%s from %d to %d", what, least, NUMBER_MAX))
  end
  return whole
end

---The checkers tell from a value who wrote it.
---@param call string
---@param workload string
---@param key integer
---@param value any
---@return integer
local function claim(call, workload, key, value)
  local name = workload .. key
  value = number(call, value, 1, "a value")
  written[name] = written[name] or {}
  if written[name][value] then native.wrong(call, value, "a value that was not yet written to key " .. key) end
  written[name][value], highest[name] = true, maximum(highest[name] or 0, value)
  return value
end

---@param cli faultline.client
---@param method string
---@param name string
---@param value string
---@param options? table
---@return boolean ok
---@return any result or the error
local function invoke(cli, method, name, value, options)
  local result, err = native.invoke(cli, method, name, format("[%s,%s]", value, encode(options or {})))
  if not result then return false, err end
  return true, decode(result)
end

local TRANSACT = "cli:transact(ops, {isolation=, consistency=})"

---@param options table
---@return string isolation
---@return string consistency
local function levels(options)
  local offered, names = rules().isolation, {}
  for name in pairs(offered) do names[#names + 1] = name end
  local isolation = options.isolation or offered.serializable and "serializable" or names[1]
  if not offered[isolation] then native.wrong(TRANSACT, isolation, 'one of "' .. concat(names, '", "') .. '"') end
  local model = native.level(TRANSACT, options.consistency or offered[isolation])
  if consistency and model ~= consistency then
    native.wrong(TRANSACT, model, format('"%s" as before: a run checks one consistency model', consistency))
  end
  return isolation, model
end

function client.transact(cli, ops, options)
  native.begin(cli, "transact", "transactions")
  local isolation, model = levels(native.check_transact(options))
  if type(ops) ~= "table" or #ops < 1 or #ops > STEPS_MAX then
    native.wrong(TRANSACT, ops, format("a list of 1 to %d operations", STEPS_MAX))
  end
  local steps, pauses, has_pause = {}, {}, false
  for i, op in ipairs(ops) do
    if type(op) ~= "table" or (op[1] ~= "append" and op[1] ~= "read") then
      native.wrong(TRANSACT, type(op) == "table" and op[1] or op, '{ "append", key, value } or { "read", key }')
    end
    local key, pause = number(TRANSACT, op[2], 1, "a key"), op.pause or 0
    if type(pause) ~= "number" or not (pause >= 0 and pause <= PAUSE_MAX) then
      native.wrong(TRANSACT, pause, "a pause of up to an hour")
    end
    steps[i] = op[1] == "read" and format('["r",%d,null]', key)
      or format('["append",%d,%d]', key, claim(TRANSACT, "list", key, op[3]))
    pauses[i], has_pause, last_key = pause, has_pause or pause > 0, maximum(last_key, key)
  end
  last_isolation, consistency = isolation, model
  local ok, result = invoke(cli, "transact", "txn", "[" .. concat(steps, ",") .. "]",
    { isolation = isolation, consistency = model, pauses = has_pause and pauses or nil })
  if not ok then return false, result end
  local reads = {}
  for _, op in ipairs(result) do
    if op[1] == "r" then reads[#reads + 1] = op[3] end
  end
  return reads
end

---@param method string
---@param name string of the function
---@param workload string also its capability
---@return fun(cli: faultline.client, key: integer, value: integer): integer|boolean, faultline.error?
local function writer(method, name, workload)
  local call = format("cli:%s(key, value)", method)
  return function(cli, key, value)
    native.begin(cli, method, workload)
    key = number(call, key, 1, "a key")
    local ok, result = invoke(cli, method, name, format("[%d,%d]", key, claim(call, workload, key, value)),
      { at_least_once = rules().at_least_once, fifo = rules().fifo })
    if not ok then return false, result end
    return result or true
  end
end

---@param method string
---@param name string of the function
---@param workload string also its capability
---@return fun(cli: faultline.client, key: integer, from: integer?): any, faultline.error?
local function reader(method, name, workload)
  local call = format("cli:%s(key%s)", method, workload == "logs" and ", from" or "")
  return function(cli, key, from)
    native.begin(cli, method, workload)
    local offset = workload == "logs" and "," .. number(call, from or 0, 0, "an offset") or ""
    local ok, result = invoke(cli, method, name, format("[%d%s]", number(call, key, 1, "a key"), offset))
    if not ok then return false, result end
    return result
  end
end

client.append, client.read_log = writer("append", "send", "logs"), reader("read_log", "read-log", "logs")
client.add, client.read_set = writer("add", "add", "sets"), reader("read_set", "read-set", "sets")
client.enqueue, client.dequeue = writer("enqueue", "enqueue", "queues"), reader("dequeue", "dequeue", "queues")

function client.invoke(cli, name, value)
  native.begin(cli, "invoke", "operations")
  if type(name) ~= "string" or not name:find("^[%w_-]+$") or RESERVED:find(" " .. name .. " ", 1, true) then
    native.wrong("cli:invoke(name, value)", name, "the name of one of the driver's own operations")
  end
  return invoke(cli, "invoke", name, encode(value))
end

function cluster.isolation_levels(c)
  native.begin_cluster(c, "isolation_levels", "transactions")
  return decode(native.rules()).isolation
end

function cluster.data_files() return rules().data_files end

---Each returns the step of one client, which returns what its operation did.
---@type table<string, fun(options: table, shared: table): fun(cli: faultline.client): any, faultline.error?>
local generators = {}

---@param workload string
---@param key integer
---@return integer
local function next_value(workload, key) return (highest[workload .. key] or 0) + 1 end

---Few keys make conflicts likely, and a key retires after `writes` appends so that reads stay short.
function generators.transactions(options, active)
  return function(cli)
    local ops, last = {}, {}
    for i = 1, random(options.length or 4) do
      local slot = random(options.keys or 4)
      if not active[slot] then last_key, active[slot] = last_key + 1, last_key + 1 end
      local key = active[slot]
      if random() < (options.reads or 0.5) then
        ops[i] = { "read", key }
      else
        last[key] = last[key] and last[key] + 1 or next_value("list", key)
        ops[i] = { "append", key, last[key] }
        if last[key] >= (options.writes or 16) then active[slot] = nil end
      end
      -- Most pauses are short, so that one transaction can span several others. Whole tenths of a millisecond
      -- keep a shrunk scenario readable.
      local share = random()
      local tenths = integer(share * share * share * share * (options.pause or 0) * 1e4 // 1)
      ops[i].pause = tenths > 0 and tenths / 1e4 or nil
    end
    return cli:transact(ops, { isolation = options.isolation, consistency = options.consistency })
  end
end

---A client usually reads on from where it stopped.
function generators.logs(options)
  local positions = {}
  return function(cli)
    local key = random(options.keys or 1)
    if random() >= (options.reads or 0.2) then return cli:append(key, next_value("logs", key)) end
    local entries, err = cli:read_log(key, random(8) > 1 and positions[key] or 0)
    if entries and #entries > 0 then positions[key] = entries[#entries][1] end
    return entries, err
  end
end

function generators.sets(options)
  return function(cli)
    local key = random(options.keys or 1)
    if random() < (options.reads or 0.1) then return cli:read_set(key) end
    return cli:add(key, next_value("sets", key))
  end
end

function generators.queues(options)
  return function(cli)
    local key = random(options.keys or 1)
    if random() < (options.reads or 0.45) then return cli:dequeue(key) end
    return cli:enqueue(key, next_value("queues", key))
  end
end

---For c:audit: one read or write that fits what the run has done so far.
---@type fun(cli: faultline.client, name: string, is_read: boolean): any, faultline.error?
function cluster.probe_workload(cli, name, is_read)
  local options = { reads = is_read and 1 or 0, length = 1, isolation = last_isolation, consistency = consistency }
  return generators[name](options, {})(cli)
end

function cluster.workload(c, name, options)
  if not generators[name] then
    native.wrong("c:workload(name, {…})", name, '"transactions", "logs", "sets" or "queues"')
  end
  native.begin_cluster(c, "workload", name)
  local members
  options, members = native.check_workload(options)
  local workload, shared, running = { clients = {}, offered = 0, ok = 0, failed = 0, unknown = 0 }, {}, 0
  local stop = options.during and now() + options.during or not options.count and now() + 10 or 1 / 0
  local think, began, period = options.think or 0.01, now(), options.period or 1

  ---@return boolean may_go_on
  local function await_turn()
    while now() < stop and workload.offered < (options.count or 1 / 0) do
      local wait = options.burst and began + workload.offered // options.burst * period - now() or 0
      if wait <= 0 then return true end
      sleep(minimum(wait, maximum(stop - now(), 0)) + 1e-6 + random() * think)
    end
    return false
  end

  ---@param cli faultline.client
  local function work(cli)
    local step, backoff = generators[name](options, shared), 0
    sleep(random() * think)
    while await_turn() do
      workload.offered = workload.offered + 1
      local result, err = step(cli)
      local outcome = result ~= false and "ok" or err.unknown and "unknown" or "failed"
      workload[outcome] = workload[outcome] + 1
      -- A member that is down must not use up the operations.
      backoff = result == false and err.code ~= "aborted" and (backoff < 0.5 and 2 * backoff + 0.02 or backoff) or 0
      sleep(backoff + random() * think)
    end
    running = running - 1
  end

  for i = 1, options.clients or maximum(#members, 5) do
    workload.clients[i] = c:client { endpoints = members[(i - 1) % #members + 1], timeout = options.timeout or 5,
      reconnect = 1 }
    running = running + 1
    spawn(work, workload.clients[i])
  end
  function workload.stop() stop = 0 end
  function workload.await()
    while running > 0 do sleep(0.01) end
  end
  return native.reply(workload)
end
