-- SPDX-License-Identifier: Apache-2.0
-- Calls a driver's functions during a run. Returns the handler of the events that events.c posts.
local require = ...
local native = require "native"
local attempts = require "drivers.attempts"
local check = require "drivers.check"
local inventory = require "drivers.inventory"
local network = require "drivers.network"
local operations = require "drivers.operations"
local program = require "drivers.program"
local short_form = require "drivers.short_form"
local tasks = require "drivers.tasks"
local shared = native.shared
local driver, learned = shared.driver, shared.learned
short_form.complete()
local has_evidence = shared.is_short or learned.probe or learned.phrase or shared.announcement

local POLL = driver.poll or 0.2
local POLL_TIMEOUT, START_TIMEOUT = 5, 60
local PROCESSES_MAX = 8
local PASSED_ON_MAX = 20 -- Final reads of one key that a member may pass on, before get_own takes over.
-- Operations of one client on one member. A function's connection may be a whole process, but a template's is cheap.
local CONCURRENCY, CONCURRENCY_OF_TEMPLATE_WRITES = 4, 128
local COPY_KEYS_MAX = 100 -- c:audit reads so many of the most recently written keys.

---@type table[] what the driver sees
local members = {}
shared.members = members
---@type table<integer, driver.scope> by id, and those of running members by member
local scopes, running = {}, {}
shared.running, shared.POLL = running, POLL
local has_role_function = driver.leader or driver.status
local evidence = has_evidence and not (shared.is_first_boot or has_role_function) and require("drivers.leader_evidence")
---@type table<integer, { value: any, ttl: integer }>
local leases = {}
---@type string[] those that clients have tried to write, in that order
local written_keys = {}
local term, lease_count = 0, 0
local has_real_terms, has_announced = false, false
local COMMIT_LAG_MAX = 5 -- Seconds for which a status may be out of date.
-- The second acknowledged put counts, because the first may have index 0.
local has_commit_risen, put_count, second_put_at = false, 0, math.huge
---@type table<integer, boolean> by cluster
local is_set_up = {}
---@type driver.scope? the member that is running `setup`
local setting_up

---@param name string
---@return string
local function at(name)
  if shared.is_template[name] then return check.at(name) end
  local own = driver[name] or driver.operations and driver.operations[name]
  return (type(own) == "function" and not program.performs(name) and native.place(own) or shared.path .. ": client")
    .. ": " .. name
end

---@param id integer
---@return boolean
local function serves(id)
  for _, role in ipairs(driver.serves or {}) do
    if members[id].role == role then return true end
  end
  return not driver.serves
end

---A driver without hooks does not get these fields, because it may keep its own under the same names.
---@param m table
local function describe_membership(m)
  if not (driver.modes or driver.remove_member) then return end
  local peers
  m.peers = {}
  peers, m.mode, m.token, m.cluster_was_ready, m.backup = native.membership(m.id)
  for id, peer in ipairs(members) do
    if peers >> (id - 1) & 1 == 1 then table.insert(m.peers, peer) end
  end
end

---Calls a function of the driver, then closes what it opened.
---@param task driver.task
---@param fn function
---@param deadline number
---@return boolean ok
---@return any ... the results, or the failure
local function call(task, fn, deadline, ...)
  task.deadline, task.owned = deadline, {}
  task.sent, task.received, task.reply, task.performer, task.is_malformed = nil, nil, nil, nil, nil
  local results = table.pack(tasks.try(fn, ...))
  task.deadline = nil
  if not task.is_connecting or not results[1] then tasks.close(task.owned) end
  task.is_connecting = false
  return table.unpack(results, 1, results.n)
end
shared.call = call

---@type fun(name: string, m: table): any the first argument of that function of the driver
function shared.connection_for(name, m)
  if driver.connect and not shared.is_template[name] then return driver.connect(m) end
  return m
end

local has_met_unreadable = false

---Call it when an operation has ended, with all of its attempts. Until a reply cannot be read, nothing need be kept.
---@type fun(task: driver.task, id: integer, name: string, key: string?, is_ok: boolean)
local function note_outcome(task, id, name, key, is_ok)
  local unreadable = not is_ok and task.unreadable or nil
  has_met_unreadable, task.unreadable = has_met_unreadable or unreadable ~= nil, nil
  if has_met_unreadable then native.note_outcome(id, name, key or "", is_ok, unreadable) end
end

---@class driver.answer the outcome of a request that Faultline makes for itself, and that no checker sees
---@field is_ok boolean
---@field result any
---@field kind? string as in driver.failure, like `reason`
---@field [string] any the request's operands, and what driver.task has of the exchange

---Tells the client of templates which keys must exist; see reply_meaning.lua.
---@type fun(name: string, key: string?, has_lease: boolean?): function?
local function begin_write(name, key, has_lease)
  if shared.template_client and key and (name == "put" or name == "delete") then
    return shared.template_client.begin_write(name, key, has_lease)
  end
end

---A driver's function `put` gets the id of a lease that a template has granted.
---@type fun(lease: any): any
local function lease_for_put(lease)
  if lease and shared.is_template.grant and not shared.is_template.put then return lease.id end
  return lease
end

---@param task driver.task
---@param id integer
---@param timeout number
---@param answer { name: string, key: string?, value: string?, expected: string?, lease: any }
---@param ... any the operands of that function
---@return driver.answer # the same table
function shared.ask_about(task, id, timeout, answer, ...)
  local name, key, value = answer.name, answer.key, answer.value
  if value and shared.template_client then shared.template_client.note_write(key, value) end
  local finish = begin_write(name, key, answer.lease ~= nil)
  local observed = attempts.begin(name, {
    made_at = native.now(), key = key, value = value, expected = answer.expected,
  })
  local ok, result = call(task, function(...)
    return (driver[name](shared.connection_for(name, members[id]), ...))
  end, native.now() + timeout, ...)
  attempts.finish(observed, task, id, ok, result)

  answer.member, answer.key, answer.ended_at = id, key or "", native.now()
  answer.is_ok = ok and (name ~= "put" and name ~= "delete" or result == true)
  if finish and answer.is_ok then finish(true) end
  note_outcome(task, 0, name, key, answer.is_ok)
  if ok then answer.result = result else answer.kind, answer.reason = result.kind, result.reason end
  for field in ("sent received reply reply_end is_unsupported is_malformed is_grpc has_tls"):gmatch("%S+") do
    answer[field] = task[field]
  end
  if shared.is_first_boot then require("drivers.first_boot_requests").see_answer(answer) end
  return answer
end

---@type fun(task: driver.task, id: integer, timeout: number, name: string, key: string, value: string?, lease: any):
---  driver.answer
function shared.ask(task, id, timeout, name, key, value, lease)
  local request = { name = name, key = key, value = value, lease = lease }
  return shared.ask_about(task, id, timeout, request, key, value, lease_for_put(lease))
end

---Logs a poll's problem unless it is the same as last time.
---@param scope driver.scope
---@param text? string
local function log_problem(scope, text)
  if text and text ~= scope.problem then native.log("driver: " .. text) end
  scope.problem = text
end

---@param task driver.task
---@param m table
local function start(task, m)
  -- The first member must have founded the cluster.
  while driver.join and require("drivers.template_start").awaits_founder(m) do
    if not shared.has_keys and running[1] and running[1].is_ready then break end
    local is_stored, write, read
    if shared.has_keys then is_stored, write, read = require("drivers.first_boot").try_member(1, POLL) end
    task.scope.join_attempt = write and not is_stored and { write = write, read = read } or nil
    if is_stored then break end
    tasks.sleep(POLL)
  end

  local commands = table.pack(call(task, driver.start, native.now() + START_TIMEOUT, m))
  if not commands[1] then error(at("start") .. ": " .. commands[2].reason, 0) end
  check.that(commands.n - 1 <= PROCESSES_MAX, at("start"), commands.n - 1, "at most " .. PROCESSES_MAX .. " commands")
  for i = 2, math.max(commands.n, 2) do
    local command = check.command(at("start"), commands[i])
    command.directory = command.directory or "/data"
    native.launch(command)
  end
  if shared.is_maelstrom then tasks.spawn(task.scope, require("drivers.maelstrom").initialise, m) end
end

---@param task driver.task
---@param m table
---@return string? problem
local function poll_ready(task, m)
  if type(driver.ready) == "number" then
    local port = m.settings and m.settings.port or driver.ready
    return not native.is_listening(port) and "ready: nothing listens on port " .. port or nil
  end
  local ok, result = call(task, driver.ready, native.now() + POLL_TIMEOUT, m)
  if ok and result then return nil end
  return "ready: " .. (ok and "returned " .. tostring(result) or result.reason)
end

---Ready members take turns until one attempt succeeds.
---@param task driver.task
---@param m table
---@return string? problem
local function poll_setup(task, m)
  local cluster = task.scope.cluster
  if m.mode == "force" then is_set_up[cluster] = true end
  if type(driver.setup) ~= "function" or is_set_up[cluster] then return nil end
  if setting_up then return task.scope.problem or "setup: in progress" end
  setting_up = task.scope
  local ok, failure = call(task, driver.setup, native.now() + START_TIMEOUT, m)
  is_set_up[cluster], setting_up = ok, nil
  return not ok and "setup: " .. failure.reason or nil
end

---@param id integer
---@param cluster integer
---@return boolean
local function belongs(id, cluster)
  local own, is_member = native.cluster(id)
  return own == cluster and is_member
end

---@param cluster integer
---@return integer id of the member that most recently began to lead, or 0
local function newest_leader(cluster)
  local leader, newest_term = 0, -1
  for id = 1, #members do -- This runs at each reply, and `pairs` would sort.
    local scope = running[id]
    if scope and scope.leader == id and scope.term > newest_term and belongs(id, cluster) then
      leader, newest_term = id, scope.term
    end
  end
  return leader
end
shared.newest_leader = newest_leader

---@param scope driver.scope
---@param name string of the function that has named the leader
---@param leader any
---@return integer id or 0
local function leader_id(scope, name, leader)
  if leader == nil or leader == "" or leader == 0 then return 0 end
  if leader == false then
    scope.leader = 0
    return newest_leader(scope.cluster)
  end
  return leader == true and scope.member or network.member_id(at(name), leader)
end

---@param name string of the function that has returned the status
---@param status table
---@param field string
---@return integer?
local function status_number(name, status, field)
  if status[field] == nil then return nil end
  local number = math.tointeger(tonumber(status[field]) or -1) or -1
  check.that(number >= 0, at(name) .. ": " .. field, status[field], "a whole number from 0, or nil")
  return number
end

---Without evidence, waits and scenarios get a ready member in the leader's place. Reports never show it.
---@type fun(scope: driver.scope): integer
local function infer_leader(scope)
  if evidence then
    local leads = evidence.leads(scope)
    if leads ~= nil then return leader_id(scope, "leader", leads) end
    if not evidence.has_formed() then return 0 end
  end

  local stand_in = newest_leader(scope.cluster)
  return stand_in ~= 0 and stand_in or scope.member
end

---@param task driver.task
---@param m table
---@return integer id of the leader that the member knows, or 0
---@return integer? term
---@return integer? commit
local function ask_status(task, m)
  local scope, name = task.scope, driver.status and "status" or "leader"
  if not driver[name] then return infer_leader(scope) end
  local ok, result = call(task, driver[name], native.now() + POLL_TIMEOUT, m)
  log_problem(scope, not ok and name .. ": " .. result.reason or nil)
  if not ok then return 0 end
  if name == "leader" then return leader_id(scope, name, result) end
  local status = check.options(at(name), result, { "leader", "term", "commit" })
  return leader_id(scope, name, status.leader), status_number(name, status, "term"),
    status_number(name, status, "commit")
end

---Stands in for the server's term by counting the leaderships seen. c:leader() needs the highest, so a leader that
---outlasts a rival gets a new one.
---@param scope driver.scope
---@param leader integer
---@return integer
local function count_term(scope, leader)
  local has_outlasted = scope.term < term and newest_leader(scope.cluster) == leader
  if leader == scope.member and (scope.leader ~= leader or has_outlasted) then
    if not has_real_terms then term = term + 1 end
    return term
  end
  return math.max(scope.term, running[leader] and running[leader].term or 0)
end

---Scenarios read an absent commit index as 0, so one that is always 0 would silently disable their checks.
---@param scope driver.scope
---@param commit integer
local function check_commit(scope, commit)
  has_commit_risen = has_commit_risen or commit > 0
  local is_due = scope.leader == scope.member and scope.leading_since <= second_put_at
    and native.now() > second_put_at + COMMIT_LAG_MAX
  check.that(has_commit_risen or not is_due, at("status") .. ": commit", commit,
    "an index that rises with acknowledged writes, or nil")
end

---@param task driver.task
---@param m table
local function poll_leader(task, m)
  local scope = task.scope
  local leader, real_term, commit = ask_status(task, m)
  -- A status may combine the role from before an election with the term after it, but not twice in a row.
  if real_term and leader == scope.member and (scope.leader ~= leader or scope.term ~= real_term) then
    local second_leader, second_term = ask_status(task, m)
    if second_leader ~= leader or second_term ~= real_term then leader = 0 end
  end
  if real_term then has_real_terms, term = true, math.max(term, real_term) end
  if leader == scope.member and scope.leader ~= leader then scope.leading_since = native.now() end
  scope.leader, scope.term = leader, real_term or count_term(scope, leader)
  if commit then check_commit(scope, commit) end
  native.report_status(leader, real_term, commit)
  native.report_leader(scope.member, scope.id, leader, scope.term)
end

---@param scope driver.scope
local function report_inferred_role(scope)
  local had_led, leader = scope.leader == scope.member, infer_leader(scope)
  local sign = evidence.leads(scope) ~= nil and "is not seen to lead" or nil
  if had_led or leader == scope.member then sign = scope.sign end
  if not scope.is_rival then scope.term = count_term(scope, leader) end
  scope.leader = leader
  native.report_leader(scope.member, scope.id, leader, scope.term, sign)
end

---Leaders come first, because the others are taken to follow the newest.
---@param newest driver.scope?
function shared.report_roles(newest)
  if newest and newest.is_ready then
    if newest_leader(newest.cluster) ~= newest.member then newest.leader = 0 end
    report_inferred_role(newest)
  end
  for _, is_for_leaders in ipairs { true, false } do
    for id = 1, #members do
      local scope = running[id]
      if scope and scope.is_ready and (scope.leader == id) == is_for_leaders then report_inferred_role(scope) end
    end
  end
end

---@param task driver.task
local function run_member(task)
  local scope, m = task.scope, members[task.scope.member]
  inventory.announce()
  if driver.replies and not has_announced then require("drivers.reply_declarations").announce() end
  has_announced = true
  if m.mode then inventory.count(m.mode) end
  if not m.settings then start(task, m) end
  repeat
    tasks.sleep(POLL)
    describe_membership(m)
    log_problem(scope, poll_ready(task, m) or poll_setup(task, m))
    native.report_ready(scope.problem)
  until not scope.problem
  scope.is_ready = true
  describe_membership(m)
  if learned.has_redirects == false and not shared.is_first_boot then
    native.note(("redirects lead nowhere: a follower answered a write with %s. Faultline's clients go to the leader "
      .. "instead, but yours would fail"):format(learned.dead_redirect))
  end
  if driver.members then tasks.spawn(scope, require("drivers.voters").poll) end
  while true do
    if evidence then evidence.poll() else poll_leader(task, m) end
    tasks.sleep(POLL)
  end
end

---@param task driver.task
---@param id integer
---@param request table
---@return { value: any, handles: driver.handle[] }? connection
---@return driver.failure?
local function take_connection(task, id, request)
  if shared.is_template[request.wants_own_copy and "get_own" or request.name] and not request.uses_program then
    return { value = members[id], handles = {}, pool = {} }
  end
  local pool = request.uses_program and -id or id
  local idle = task.scope.idle[pool] or {}
  task.scope.idle[pool] = idle
  while #idle > 0 do
    local connection, is_open = table.remove(idle), true
    for _, handle in ipairs(connection.live) do is_open = is_open and not handle.result end
    if is_open and (request.uses_program or connection.server == running[id]) then return connection end
    tasks.close(connection.handles)
  end
  local connection = { value = members[id], handles = {}, live = {}, server = running[id], pool = idle }
  local connect = request.uses_program and program.connect or driver.connect
  if not connect then return connection end
  task.is_connecting = true
  local ok, result = call(task, connect, request.deadline, members[id])
  if not ok then return nil, result end
  if not result then check.that(false, at("connect"), result, "it to return a connection") end
  -- A socket that the server has already closed stays valid, so that its use is a failure, not a mistake.
  connection.value, connection.handles = result, task.owned
  for _, handle in ipairs(task.owned) do
    if not handle.result then table.insert(connection.live, handle) end
  end
  return connection
end

---@param request table
---@return any ...
local function operands(request)
  if request.operands then return table.unpack(request.operands, 1, request.operands.n) end
  local name, lease = request.name, leases[request.lease] and leases[request.lease].value
  if name == "put" then return request.key, request.value, lease_for_put(lease) end
  if name == "cas" then return request.key, request.expected, request.value end
  if name == "grant" then return request.ttl end
  return request.key or lease
end

---Results are strict, because a failure mistaken for a success would be blamed on the server.
---@param request table
---@param result any
---@param extra any
local function accept(request, result, extra)
  local name, hint = request.name, "; report errors with fail() or reject()"
  if name == "grant" then
    check.that(result, at(name), result, "it to return a lease" .. hint)
    lease_count = lease_count + 1
    request.lease = request.lease ~= 0 and request.lease or lease_count
    request.ttl = math.floor(check.duration(at(name) .. ": the granted TTL", extra or request.ttl))
    leases[request.lease] = { value = result, ttl = request.ttl }
    return
  elseif name == "get" then
    check.that(result == nil or type(result) == "string", at(name), result, "it to return a string or nil" .. hint)
  elseif name == "cas" or name == "renew" then
    check.that(type(result) == "boolean", at(name), result, "it to return true or false" .. hint)
  else
    check.that(result == true, at(name), result, "it to return true" .. hint)
  end
  check.that(result or extra == nil, at(name), extra, "no second result" .. hint)
  if name == "renew" then request.ttl = result and leases[request.lease].ttl or 0 end
end

---@param request table
---@return function?
local function function_for(request)
  if request.uses_program then return program.operation(request) end
  if request.is_custom then return driver.operations and driver.operations[request.name] end
  return driver[request.name]
end

---Where each member serves reads in turn, `get` soon shows every copy, and disturbs the cluster less.
---@param request table
---@param id integer
---@return boolean?
local function needs_own_copy(request, id)
  if request.name ~= "get" or not (driver.get_own and running[id]) or request.uses_program then return false end
  local count = native.own_copy_attempts(id, request.key)
  if count and count >= PASSED_ON_MAX then running[id].passes_reads_on = true end
  return count and running[id].passes_reads_on
end

---Shows `faultline server` the exchange.
---@type fun(task: driver.task, request: table, id: integer, ok: boolean, result: any)
local function report_attempt(task, request, id, ok, result)
  if not native.wants_attempts() then return end
  local outcome = "failed"
  if ok then
    outcome = request.name == "get" and result and "found value" or "succeeded"
  elseif result.kind == "redirect" then
    outcome = "redirected"
  elseif result.kind ~= "reject" and not task.has_sent then
    outcome = "unsent"
  elseif task.sent and not task.received then
    outcome = "unanswered"
  end

  local reply = task.received and network.quote(task.received) or ok and native.describe(result) or result.reason
  local sent = network.quote(task.sent or request.key or request.arguments or "")
  native.report_attempt(outcome, ("%s on m%d: %s"):format(request.name, id, sent), reply)
end

---Keeps the server's own words for a finding. Followers only point to the leader, so its words come first.
---@type fun(task: driver.task, request: table)
local function note_refusal(task, request)
  local is_more_telling = not request.refusal or request.member == newest_leader(request.cluster)
  if task.received and is_more_telling then
    request.refusal = ("m%d answered the last %s with %s")
      :format(request.member, request.name, network.quote(task.received))
  end
end

---@param task driver.task
---@param request table
---@param id integer
---@return driver.failure? failure
---@return any result
local function attempt(task, request, id)
  if request.is_final and driver.serve_from and id == task.scope.member then
    local ok, failure = call(task, driver.serve_from, request.deadline, members[id])
    task.has_sent = false
    if not ok then return failure end
  end
  request.wants_own_copy = needs_own_copy(request, id)
  local connection, failure = take_connection(task, id, request)
  task.has_sent = false
  if not connection then
    report_attempt(task, request, id, false, failure)
    return failure
  end
  local perform_with = request.wants_own_copy and driver.get_own or function_for(request)
  task.follows_redirects = native.follows_redirects()
  local observed = attempts.begin(request.wants_own_copy and "get_own" or request.name, request)
  local ok, result, extra = call(task, perform_with, request.deadline, connection.value, operands(request))
  attempts.finish(observed, task, id, ok, result)
  request.is_offline, request.member = ok and not task.has_sent, task.performer or id
  if request.is_offline and request.name == "grant" then
    native.note("the driver's grant asks no server, so the shipped fuzzers give each lease one key for life")
  end
  if not ok then note_refusal(task, request) end
  report_attempt(task, request, id, ok, result)
  if evidence and not request.wants_own_copy then
    local outcome = evidence.outcome_of(task, ok, not ok and result.kind)
    if request.member ~= id then evidence.see_reply(running[id], request.name, "redirected") end
    evidence.see_reply(running[request.member], request.name, outcome)
  end
  if ok or result.kind == "reject" or result.kind == "redirect" then
    table.insert(connection.pool, connection)
    task.has_sent = false
  elseif result.kind == "info" then -- The client program has answered, and so can go on.
    table.insert(connection.pool, connection)
  else
    tasks.close(connection.handles)
  end
  if not ok then return result end
  inventory.count(request.name)
  if request.arguments then return nil, operations.accept(at(request.name), request, result, extra) end
  accept(request, result, extra)
  return nil, result
end

---@param cluster integer
---@param tried table<integer, boolean>
---@return integer? id
local function next_candidate(cluster, tried)
  local leader = newest_leader(cluster)
  if running[leader] and not tried[leader] and serves(leader) then return leader end
  for id in pairs(running) do
    if not tried[id] and serves(id) and belongs(id, cluster) then return id end
  end
end

---A follower's refusal would leave a write's outcome unknown, so the write goes to the leader instead. A deposed leader
---that is cut off still gets requests until it refuses one.
---@type fun(request: table, id: integer): integer
local function choose_member(request, id)
  local is_template_write = request.name ~= "get" and shared.is_template[request.name]
  local will_redirect = learned.has_redirects and (not learned.probe or running[id] and running[id].redirects)
  local is_futile = is_template_write and learned.refuses_writes and not will_redirect
    or request.name == "get" and learned.ignores_reads
    or request.name ~= "get" and shared.is_maelstrom and learned.refuses_writes
  if not (is_futile and shared.is_short and running[id] and native.follows_redirects()) then return id end

  if evidence then evidence.prepare_write() end
  local leader, own = newest_leader(request.cluster), running[id] or {}
  local may_not_know_of_successor = own.accepts and not native.reaches_quorum(id)
  if leader == 0 or own.leader == id or may_not_know_of_successor then return id end
  return leader
end

---Of the statuses here, "timeout" and "unavailable" leave the outcome unknown.
---@param task driver.task
---@param request table
---@return string status
---@return any result
local function perform(task, request)
  local id, is_searching, tried = choose_member(request, task.scope.member), false, {}
  if request.deadline <= native.now() then return "no leader" end
  if request.name == "status" then return "ok" end
  if request.name == "ttl" then return "invalid argument" end
  if request.key == "" then return "key is not provided" end
  if request.name ~= "grant" and request.lease ~= 0 and not leases[request.lease] then return "lease not found" end
  if not serves(id) then id, is_searching = next_candidate(request.cluster, tried), true end
  for _ = 0, id and #members or -1 do
    if native.cluster(id) ~= request.cluster then break end -- The reply would enter the wrong history.
    local failure, result = attempt(task, request, id)
    if not failure then return "ok", result end
    if failure.kind == "redirect" then
      is_searching = not failure.target
    else
      native.log(("driver: %s on m%d: %s"):format(request.name, id, failure.reason))
      if task.has_sent then return failure.kind == "timeout" and "timeout" or "unavailable", failure.reason end
      if request.arguments and failure.kind == "reject" then return "aborted", failure.reason end
      if failure.reason == "lease not found" or failure.reason == "invalid argument" then return failure.reason end
      if not is_searching then break end
    end
    tried[id] = true
    id = failure.target or next_candidate(request.cluster, tried)
    if not id or not native.follows_redirects() then break end
    native.log(("driver: %s redirected to m%d"):format(request.name, id))
  end
  return "no leader"
end

---Replies that the member sent before it ended get time to arrive: they are the writes most likely to be lost.
---A client program has to find out by itself, so that its reconnection is tested.
---@param scope driver.scope
local function end_session(scope)
  if not scope.is_open or driver.client then return end
  scope.is_open = false
  tasks.spawn(scope, function()
    local limit = native.now() + 0.5
    while scope.workers > 0 and native.now() < limit do tasks.sleep(0.01) end
    scope.is_lost, scope.queue = true, {}
    native.report_session(false)
  end)
end

---@param task driver.task
local function serve(task)
  local scope = task.scope
  scope.workers = scope.workers + 1
  while #scope.queue > 0 do
    local request = table.remove(scope.queue, 1)
    tasks.sleep(0.0001) -- An operation without I/O must take time too, or a closed-loop workload would spin.
    if request.limit and request.name ~= "get" and native.now() > request.made_at + members[1].election then
      native.note(("requests waited in a client, which sends a member at most %d at once"):format(request.limit))
    end
    local finish = begin_write(request.name, request.key, request.lease ~= 0)
    local status, result = perform(task, request)
    local has_answer = status == "ok" or status == "lease not found"
    note_outcome(task, scope.member, request.name, request.key, has_answer)
    local server = status == "ok" and running[request.member or scope.member]
    if server and not server.has_served then
      server.has_served = true
      native.note_served(server.member)
    end
    if finish and status ~= "timeout" and status ~= "unavailable" then finish(status == "ok") end
    if status ~= "ok" and request.refusal then
      native.note_refusal(scope.member, request.name == "get", request.refusal)
    end
    if status == "ok" and request.name == "put" then
      put_count = put_count + 1
      if put_count == 2 then second_put_at = native.now() end
    end
    if not scope.is_lost then native.reply(request, status, result) end
    if scope.is_silent and not has_answer then end_session(scope) end
  end
  scope.workers = scope.workers - 1
end

---A member that is a service has what `attach` returned for it, and the names and address of its container.
---@param m table
local function adopt_service(m)
  local settings, address, names, user, password = native.service(m.id)
  if not settings then return end
  m.settings, m.address, m.user, m.password = native.json_decode(settings), address, user, password
  network.service_ids[address] = m.id
  for _, name in ipairs(names) do network.service_ids[name] = m.id end
end

local function update_members()
  while native.options(#members + 1) do
    local number = #members + 1
    members[number] = { id = number, name = "m" .. number, address = "10.0.0." .. number, members = members }
    members[number].role = driver.roles and driver.roles[math.min(number, #driver.roles)]
    adopt_service(members[number])
  end
  for _, m in ipairs(members) do
    m.incarnation, m.election, m.heartbeat, m.snapshot_entries, m.client_tls, m.peer_tls = native.options(m.id)
    describe_membership(m)
    if m.settings then -- A new pod has a new address.
      m.address = select(2, native.service(m.id))
      network.service_ids[m.address] = m.id
    end
  end
end

---@type fun(bytes: string): string
local function printable(bytes)
  return (bytes:gsub("[^ -Z^-~]", function(byte) return ("\\x%02x"):format(byte:byte()) end))
end

---@return string[] # newest first
local function recent_keys()
  local keys, is_listed = {}, {}
  for i = #written_keys, 1, -1 do
    if not is_listed[written_keys[i]] then table.insert(keys, written_keys[i]) end
    is_listed[written_keys[i]] = true
    if #keys == COPY_KEYS_MAX then break end
  end
  return keys
end

---@param connection any
---@return string # JSON, from each recent key to its value or false, both with escapes for unusual bytes
local function read_copy(connection)
  local copy = {}
  for _, key in ipairs(recent_keys()) do
    local value, extra = driver.get_own(connection, key)
    accept({ name = "get" }, value, extra)
    copy[printable(key)] = value ~= nil and printable(value)
  end
  return native.json_encode(copy)
end

---@type fun(task: driver.task, name: string, m: table, via: table): boolean, any
local function call_hook(task, name, m, via)
  return call(task, function()
    local connection = shared.connection_for(name, via)
    task.has_sent = false
    if name == "backup" then return (driver.backup(connection, via)) end
    if name == "get_own" then return read_copy(connection) end
    if name == "move_leader" and m == via then return true end
    return (driver[name](connection, m, via))
  end, native.now() + START_TIMEOUT)
end
shared.call_hook = call_hook

---Calls a hook on the task's own member.
---@param task driver.task
---@param number integer of the call
local function run_hook(task, number)
  local via, name, id = members[task.scope.member], native.hook(number)
  if name == "keys" then
    local keys = recent_keys()
    return native.finish_hook(number, "ok", string.pack(("s4"):rep(#keys), table.unpack(keys)))
  end

  local perform_hook = call_hook
  if name == "leave" then
    perform_hook = require("drivers.voters").leave
  elseif driver.members and (name == "add_member" or name == "remove_member") then
    perform_hook = require("drivers.voters").change
  end
  local ok, result = perform_hook(task, name, members[id], via)
  note_outcome(task, 0, name, nil, ok)
  native.log(("driver: %s of m%d: %s"):format(name, id, ok and "done" or result.reason))
  local hint = "; report errors with fail() or reject()"
  if ok then inventory.count(name) end
  if not ok then
    local is_refused = result.kind == "reject" or result.kind == "redirect" or not task.has_sent
    native.finish_hook(number, is_refused and "refused" or "unknown", result.reason, result.target)
  elseif name == "move_leader" and result == false then
    native.finish_hook(number, "no voter", "")
  elseif name == "backup" or name == "get_own" then
    check.that(type(result) == "string", at(name), result, "it to return the backup as a string" .. hint)
    native.finish_hook(number, "ok", result)
  else
    check.that(result == true, at(name), result, "it to return true" .. hint)
    native.finish_hook(number, "ok", "")
    update_members()
  end
end

---@type table<string, fun(scope: driver.scope, number: integer, data: any)>
local events = {}

function events.hook(scope, number)
  update_members()
  tasks.spawn(scope, run_hook, number)
end

function events.start(scope, id)
  update_members()
  scope.cluster = native.cluster(id)
  scope.member, scope.leader, scope.term, running[id] = id, 0, 0, scope
  tasks.spawn(scope, run_member)
end

-- A line feeds the checkers and m.commit. Who leads stays a matter of the polls, which also show that a member serves.
function events.line(scope, _, line)
  local name = "log_status"
  if shared.is_first_boot then require("drivers.first_boot").see_line(scope, line) end
  if evidence then evidence.see_line(scope, line) end
  local result = driver.log_status and driver.log_status(members[scope.member], line)
  if not result then return end
  local status = check.options(at(name), result, { "leader", "term", "commit" })
  local leader = status.leader and leader_id(scope, name, status.leader) or 0
  native.report_status(leader, status_number(name, status, "term"), status_number(name, status, "commit"), true)
end

function events.search() evidence.search() end

function events.probe(scope) evidence.send_probe(scope) end

function events.output(scope, _, line) require("drivers.maelstrom").route(scope, line) end

function events.message(scope, is_for_client, line)
  require("drivers.maelstrom").deliver(scope, is_for_client == 1, line)
end

for event, name in pairs {
  first_boot = "run", boot_for_size = "try_size", boot_for_values = "try_values", boot_for_raft = "try_elections",
} do
  events[event] = function(scope)
    update_members()
    scope.is_session = true
    tasks.spawn(scope, require("drivers.first_boot")[name])
  end
end

function events.session(scope, id)
  scope.is_session, scope.member, scope.idle, scope.queue, scope.workers = true, id, {}, {}, 0
  tasks.spawn(scope, function()
    while not (running[id] and running[id].is_ready) do tasks.sleep(0.05) end
    scope.is_open = true
    native.report_session(true)
  end)
end

events.member_ended = end_session

-- A machine without power tells its clients nothing, so each learns of it from a timeout, or from the member's restart.
function events.member_silent(scope) scope.is_silent = true end

function events.member_started(scope)
  if scope.is_silent then end_session(scope) end
end

---The key would otherwise outlive its lease, and the server would be blamed.
local function check_attachment()
  if shared.is_template.put then
    check.that(driver.put_with_lease or driver.lookup, at("put"), nil,
      "`put_with_lease` as well, since this string cannot attach a key to its lease")
  elseif native.arity(driver.put) < 4 then
    error(at("put") .. ": cannot attach a key to its lease, since it has no fourth parameter", 0)
  end
end

function events.request(scope, timeout_ns, request)
  if request.arguments then operations.prepare(request) end
  local name = request.name
  request.uses_program = program.performs(name)
  if not (function_for(request) or name == "status" or name == "ttl") then
    return native.skip(name == "grant" and "leases" or name)
  end
  local is_own = not (request.arguments or request.uses_program)
  if name == "put" and is_own and leases[request.lease] then check_attachment() end
  if name == "grant" and driver.min_ttl then request.ttl = math.max(request.ttl, math.tointeger(driver.min_ttl)) end

  request.made_at = native.now()
  request.deadline, request.cluster = native.now() + timeout_ns / 1e9, native.cluster(scope.member)
  local is_write = name == "put" or name == "cas" or name == "delete"
  if is_write and request.key ~= "" then table.insert(written_keys, request.key) end
  if is_write and name ~= "delete" and shared.template_client then
    shared.template_client.note_write(request.key, request.value)
  end
  table.insert(scope.queue, request)
  local limit = is_write and shared.is_template[name] and CONCURRENCY_OF_TEMPLATE_WRITES or CONCURRENCY
  if scope.workers < limit then tasks.spawn(scope, serve) else request.limit = limit end
end

function events.data(scope, id, bytes)
  if not scope.handles[id] then return end
  table.insert(scope.handles[id].pieces, bytes)
  tasks.wake(scope.handles[id])
end

function events.status(scope, id, bytes)
  local handle = scope.handles[id]
  if not handle then return end
  handle.code, handle.text = ("iz"):unpack(bytes .. "\0")
  tasks.wake(handle)
end

function events.done(scope, id, result)
  if not scope.handles[id] then return end
  scope.handles[id].result = result
  tasks.wake(scope.handles[id])
end

events["end"] = function(scope)
  scopes[scope.id], scope.has_ended = nil, true
  if shared.first_boot then shared.first_boot.see_end(scope) end
  if setting_up == scope then setting_up = nil end
  if running[scope.member] == scope then running[scope.member] = nil end
  if evidence then evidence.see_end(scope) end
end

---@param kind string
---@param id integer
return function(kind, id, ...)
  scopes[id] = scopes[id] or { id = id, handles = {} }
  events[kind](scopes[id], ...)
end
