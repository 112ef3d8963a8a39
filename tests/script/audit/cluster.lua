-- A model of a cluster, with the native functions that the audit calls. It elects and replicates at once, on a clock
-- of its own. A law gives it a flaw by replacing one of the functions of `model`.
local law = require "law"
local REQUEST_TIME = 0.01
local KINDS = { driver = "processes", etcd = "processes etcd", core = "etcd", external = "" }
local OFFERS = "registers leases delete cas revisions failover transfer change "

local function ignore() end

local function select_members(model, test)
  local list = {}
  for _, m in ipairs(model.c) do
    if test(m) then table.insert(list, m) end
  end
  return list
end

local function is_connected(m) return m.alive and not m.is_cut and not m.is_removed end

-- A member that is cut off keeps its role and its term.
local function settle(model)
  if not is_connected(model.leader) then
    local best
    for _, m in ipairs(select_members(model, is_connected)) do
      if not best or model.rank(m) > model.rank(best) then best = m end
    end
    if best then model.leader, model.term = best, model.term + 1 end
  end

  for _, m in ipairs(model.c) do
    if is_connected(m) then
      m.role, m.leader, m.term = m == model.leader and "leader" or "follower", model.leader, model.term
      if not (model.target.has_one_leader or model.target.has_driver) then m.role = nil end
      m.applied, m.last_index = model.commit, model.commit
      model.distort(m)
    end
  end
end

local function add_member(model)
  local id = #model.c + 1
  model.c[id] = { id = id, name = "m" .. id, alive = true, applied = 0, last_index = 0, term = 0, served = {} }
  return model.c[id]
end

local function request(model, m, operation, result)
  model.counts[operation] = (model.counts[operation] or 0) + 1
  local code = not is_connected(m) and "timeout" or model.refuses(m, operation)
  if not code then m.served[operation] = true end
  if not code and operation == "put" then model.commit, model.leader.has_committed = model.commit + 1, true end
  model.native.sleep(REQUEST_TIME)
  if code then return false, { code = code, unknown = code == "timeout" } end
  return result or true
end

local function new_client(model, m)
  local function call(operation, result) return function() return request(model, m, operation, result) end end
  local client = { member = m, get = call "get", put = call "put", delete = call "delete", txn = call "txn",
    watch = call("watch", { next = call "event", cancel = ignore }),
    grant = call("grant", { keepalive = call "keepalive", revoke = call "revoke" }) }

  function client.async(_, operation)
    local result, err = request(model, m, operation)
    local done_at = model.time + model.latency(m)
    return setmetatable({ await = function() return result, err end },
      { __index = function() return model.time >= done_at end })
  end
  function client.range(_, _, _, options)
    local records = { revision = 1, count = 0 }
    for key, value in pairs(model.copy_of(m)) do
      records.count = records.count + 1
      if #records ~= options.limit then table.insert(records, { key = key, value = value }) end
    end
    table.insert(model.limits, options.limit or "all")
    return request(model, m, "copy", records)
  end
  model.client_count = model.client_count + 1
  return client
end

local function add_methods(model)
  local c = model.c
  function c.members() return { table.unpack(c) } end
  function c.client(_, options) return new_client(model, options.endpoints) end
  function c.inject(_, kind, options)
    local function set(is_on)
      model.fault_count = model.fault_count + (is_on and 1 or -1)
      if kind == "isolate" then options.on.is_cut = is_on elseif kind ~= "late" then options.on.alive = not is_on end
      model.most_faults = math.max(model.most_faults, model.fault_count)
      settle(model)
    end
    model.counts[kind] = (model.counts[kind] or 0) + 1
    set(true)
    return { undo = function() set(false) end }
  end

  function c.probe_workload(client, workload) return request(model, client.member, workload) end
  function c.add_member()
    local is_added, err = request(model, model.leader, "add")
    return is_added and add_member(model), err
  end
  function c.remove_member(_, m)
    local is_removed, err = request(model, model.leader, "remove")
    m.is_removed = is_removed
    return is_removed, err
  end
end

local function add_observations(model, native)
  function native.now() return model.time end
  function native.offers(name) return model.offers[name] == true end
  function native.target()
    local target = {}
    for name, value in pairs(model.target) do target[name] = value end
    return target
  end
  function native.membership()
    local function runs(m) return m.alive and not m.is_removed end
    return select_members(model, runs), select_members(model, function(m) return runs(m) and not m.is_learner end),
      select_members(model, function(m) return runs(m) and not m.is_learner and not m.is_internal end),
      #select_members(model, function(m) return not m.is_removed and not m.is_learner end)
  end
  function native.listed_voters() end
  function native.can_serve(voters, voter_count) return 2 * #voters > voter_count end
  function native.find_fault(_, since)
    if model.fault_end() > since then return "stall", model.fault_end() < math.huge and model.fault_end() or nil end
  end
  function native.mark_commits() model.mark = model.commit end
  function native.commit_lag(m)
    if model.reports_commit(m) then return m.applied, model.mark end
  end
  function native.read_copy(m) return request(model, m, "copy", json.encode(model.copy_of(m))) end
  function native.list_keys() return ("s4"):pack "old" end
end

local function add_actions(model, native)
  function native.sleep(seconds)
    model.time = model.time + seconds
    law.that(model.time < 5000, "the audit ends")
    settle(model)
  end
  function native.move_leader(_, m)
    local is_moved, err = request(model, m, "transfer")
    if is_moved then model.transfer(m) end
    return is_moved, err
  end
  function native.begin_turn(_, members)
    for _, m in ipairs(model.c) do m.is_cut = true end
    for _, m in ipairs(members) do m.is_cut = false end
    if #members < #model.c then model.leader = {} end
    settle(model)
    return members
  end
  function native.await_activity(within)
    native.sleep(math.min(within, model.sync_interval))
    return model.sync_interval <= within
  end
end

local function add_reports(model, native)
  function native.not_audited(text) table.insert(model.gaps, text) end
  function native.count_gap() end
  function native.count_step(name, count) model.steps[name] = (model.steps[name] or 0) + count end
  function native.count_audit(is_complete) model.is_complete = is_complete or false end
  function native.refuse_assertion(step, need) model.lack = { step, need } end
  function native.exercise_lease() model.has_exercised_lease = true end
  function native.wrong() error { "wrong steps" } end
  function native.refuse_minority() error { "no majority" } end
  function native.violate(step, m, rule, detail, other, key)
    model.finding = { step = step, detail = detail, other = other, key = key }
    error { m.name .. " " .. rule }
  end
end

-- `lacks` lists offers, and fields of audit.target, that this cluster does not have.
return function(kind, size, lacks)
  local model = { c = {}, time = 0, term = 1, commit = 100, offers = law.set(OFFERS .. KINDS[kind]), gaps = {},
    steps = {}, counts = {}, limits = {}, client_count = 0, fault_count = 0, most_faults = 0, sync_interval = math.huge,
    refuses = ignore, distort = ignore }
  model.target = { has_driver = kind == "driver", has_own_copies = kind == "driver", has_one_leader = true,
    checks_progress = true, checks_store = true, election = choose { 0.5, 1, 2 }, data_allowance = 0 }
  model.patience = math.max(30, 30 * model.target.election)
  for name in pairs(law.set(lacks or "")) do model.offers[name], model.target[name] = nil, false end
  for _ = 1, size do add_member(model) end
  model.leader = model.c[random(size)]
  law.given { kind, size, lacks, election = model.target.election, leader = model.leader.name }

  function model.rank(m) return m.last_index end
  function model.copy_of() return { k = "v" } end
  function model.reports_commit() return true end
  function model.fault_end() return -1 end
  function model.latency() return 0 end
  function model.transfer(m) model.leader, model.term = m, model.term + 1 end

  local native = { assert = law.that, decode = json.decode, built_in_value = tostring, note = ignore,
    restore_clock = ignore, forbid_retries = ignore, check_options = function(_, options) return options.victims end }
  model.native = native
  for _, add in ipairs { add_methods, add_observations, add_actions, add_reports } do add(model, native) end
  settle(model)

  native.cluster_methods = model.c
  local import = law.modules(native)

  -- Returns "passed" and the method's results, or else its reason, or the finding.
  local function call(method, ...)
    settle(model)
    local has_returned, result, more = pcall(import("audit.audit")[method], model.c, ...)
    if not has_returned then return type(result) == "table" and result[1] or error(result, 0) end
    law.is(0, model.fault_count)
    if result then return "passed", result, more end
    return more
  end
  function model.audit(options)
    return (call("audit", type(options) == "string" and { steps = { options } } or options or {}))
  end
  function model.turn(...) return call("turn", ...) end
  return model
end
