-- What is easier said in the language of scenarios itself. `native` is what the
-- world gives beside the globals; the answer is a table of methods.
-- SPDX-License-Identifier: Apache-2.0
local require = ...
local native = require "native"
local client, cluster = {}, {}

-- A scenario may give these names other meanings.
local ipairs, now, offers, sleep, spawn, table, type = ipairs, now, offers, sleep, spawn, table, type
local decode = json.decode
local hex, max, min, number_type = string.format, math.max, math.min, math.type

---@type fun(options: table?): number?
local function deadline_of(options)
  if native.has_deadline(options) then return now() + options.within end
end

---@type fun(deadline: number?): boolean
local function is_past(deadline)
  return deadline ~= nil and now() > deadline + 1e-9
end

---@type fun(deadline: number?, otherwise: number?): number?
local function time_left(deadline, otherwise)
  if deadline then return max(0, deadline - now()) end
  return otherwise
end

-- The key of a holder stands, but was its lease granted or renewed too long ago to be sure
-- of it? Not so after a renewal, unless that finds it gone. Answers the revision.
local function hold(cli, name, lease, revision)
  if native.hold(cli, name, lease, revision) then return revision end
  local renewed, err = lease:keepalive()
  if not renewed then return false, err end
  if native.hold(cli, name, lease, revision) then return revision end
  return false, native.failure("lease not found")
end

---@type table<string, integer> Attempts and holders with the same lease share a key.
local key_users = {}
---@type table<string, boolean> An attempt has won the lock too late, so the key's last user must delete it.
local is_won_late = {}

---Takes a cancelled attempt out of the queue, as etcd's client does. A revocation also stops a put that is in flight.
---@type fun(cli: faultline.client, key: string|false, own_lease: faultline.lease|false)
local function withdraw(cli, key, own_lease)
  if own_lease then
    own_lease:auto(false)
    own_lease:revoke()
  elseif key then
    cli:delete(key)
  end
end

-- The client itself waits for the lock (core/client/lock.c); what is left here is the
-- lease, when the scenario gave none.
function client.lock(cli, name, options)
  options = native.check(name, options)
  local lease, deadline = options.lease, deadline_of(options)
  if not lease then
    local granted, err = cli:grant(options.ttl or 60)
    if not granted then return false, err end
    granted:auto(true)
    lease = granted
  end
  local key = name .. hex("/%x", number_type(lease) and lease or lease.id)
  key_users[key] = (key_users[key] or 0) + 1
  native.on_cancel(function()
    key_users[key] = key_users[key] - 1
    withdraw(cli, key_users[key] == 0 and key, not options.lease and lease)
  end)
  local revision, err = native.lock(cli, name, lease, time_left(deadline, options.within))
  if revision and is_past(deadline) then
    is_won_late[key] = true
    revision, err = false, native.failure("timeout")
  end
  if revision then revision, err = hold(cli, name, lease, revision) end
  native.on_cancel(nil)
  if not revision then
    key_users[key] = key_users[key] - 1
    if is_won_late[key] and key_users[key] == 0 then
      is_won_late[key] = nil
      cli:delete(key)
    end
    if not options.lease then lease:auto(false) end
    return false, err
  end
  return native.reply { key = key, name = name, revision = revision, lease = lease, owns_lease = not options.lease }
end

function client.unlock(cli, lock)
  if type(lock) ~= "table" or type(lock.key) ~= "string" or type(lock.name) ~= "string" then
    native.wrong("cli:unlock(lock)", lock, "a lock from cli:lock")
  end
  native.release(cli, lock.name)
  key_users[lock.key] = max(0, (key_users[lock.key] or 0) - 1)
  local revision, err = cli:delete(lock.key)
  if not revision then return false, err end
  if lock.owns_lease then lock.lease:revoke() end
  return true
end

-- Elections (clientv3/concurrency/election.go): who stands puts a key of its own under the
-- name, bound to its lease, with what it says. Of all keys the oldest leads; each of the
-- others waits for the one right before its own to go.

-- Until no key under the name is older than `revision`: true.
local function await_turn(cli, name, revision, left)
  while true do
    local keys, err = cli:range(name .. "/", name .. "0", { sort = "create", keys_only = true })
    if not keys then return false, err end
    local before
    for _, record in ipairs(keys) do
      if record.create_revision < revision then before = record.key end
    end
    if not before then return true end
    local watch, event = cli:watch(before, { rev = keys.revision + 1, filter = "noput" }), nil
    event, err = watch:next { within = left() }
    watch:cancel()
    if not event and err.code ~= "compacted" then return false, err end
  end
end

-- Put the key, or find it there from an earlier attempt: when it was created.
local function stand(cli, key, value, lease)
  local answer, err = cli:txn {
    compare = { { key, "create", "=", 0 } },
    success = { { "put", key, value, { lease = lease } } },
    failure = { { "get", key } },
  }
  if not answer then return false, err end
  if answer.succeeded then return answer.revision end
  local there = answer.results[1]
  if there.value ~= value then
    local said
    said, err = cli:proclaim({ key = key, revision = there.create_revision, lease = lease }, value)
    if not said then return false, err end
  end
  return there.create_revision
end

function client.elect(cli, name, options)
  options = native.check_elect(name, options)
  local value, lease, ends = options.value or "", options.lease, options.within and now() + options.within
  if not lease then
    local granted, err = cli:grant(60)
    if not granted then return false, err end
    granted:auto(true)
    lease = granted
  end
  local id = number_type(lease) and lease or lease.id
  local key = name .. hex("/%x", id)
  native.on_cancel(function() withdraw(cli, key, not options.lease and lease) end)
  local revision, err = stand(cli, key, value, lease)
  local election = { key = key, name = name, value = value, revision = revision, lease = lease }
  election.owns_lease = not options.lease
  local leads = false
  if revision then
    leads, err = await_turn(cli, name, revision, function() return ends and max(0, ends - now()) end)
  end
  if leads then leads, err = hold(cli, name, lease, revision) end
  if leads and is_past(ends) and native.has_deadline(options) then leads, err = false, native.failure("timeout") end
  native.on_cancel(nil)
  if leads then return native.reply(election) end
  if revision then cli:resign(election) -- Its key must not stand in the way of others.
  elseif not options.lease then lease:auto(false) end
  return false, err
end

local function check_election(call, election)
  if type(election) ~= "table" or type(election.key) ~= "string" or not number_type(election.revision) then
    native.wrong(call, election, "an election from cli:elect")
  end
end

function client.proclaim(cli, election, value)
  check_election("cli:proclaim(election, value)", election)
  local answer, err = cli:txn {
    compare = { { election.key, "create", "=", election.revision } },
    success = { { "put", election.key, value, { lease = election.lease } } },
  }
  if not answer then return false, err end
  if not answer.succeeded then return false, native.failure("election: not leader") end
  election.value = value
  return true
end

function client.resign(cli, election)
  check_election("cli:resign(election)", election)
  if election.name then native.release(cli, election.name) end
  local answer, err = cli:txn {
    compare = { { election.key, "create", "=", election.revision } },
    success = { { "delete", election.key } },
  }
  if election.owns_lease then election.lease:auto(false) end
  if not answer then return false, err end
  if election.owns_lease then election.lease:revoke() end
  return true
end

function client.elected(cli, name)
  if type(name) ~= "string" then native.wrong("cli:elected(name)", name, "a text") end
  local keys, err = cli:range(name .. "/", name .. "0", { sort = "create", limit = 1 })
  if not keys then return false, err end
  if keys[1] then return keys[1].value, keys[1] end
  return nil
end

-- What may well be granted a little later: etcd wants its members connected for five
-- seconds before it lets their number change.
local passing = { ["unhealthy cluster"] = true, ["no leader"] = true, ["too many requests"] = true }

---Makes a request, but waits for it only until the deadline. It may take effect later.
---@type fun(deadline: number?, request: function, ...): boolean, table?
local function until_deadline(deadline, request, ...)
  if not deadline then return request(...) end
  local is_over, done, err
  spawn(function(...)
    done, err = request(...)
    is_over = true
  end, ...)
  repeat sleep(max(0, min(0.01, deadline - now()))) until is_over or now() + 1e-9 >= deadline
  if is_over then return done, err end
  err = native.failure("timeout")
  err.unknown = true
  return false, err
end

-- Ask for changes, a letter of `kinds` for each of `members`: a(dd), l(earner), r(emove),
-- p(romote), d(emote). Joint: all in one change. What may have been made is asked for
-- longer: who was let in holds a seat in the quorum, and is to be started.
local function change(c, call, kinds, members, joint, within)
  local began, open = now(), false
  local deadline = within and began + within
  while true do
    local was_starting = native.is_any_starting()
    local done, err = until_deadline(deadline, native.change, c, call, kinds, members, joint)
    -- What became of a call without an answer, the list of members tells.
    open = open or not done and err.unknown
    if done or open and until_deadline(deadline, native.listed, c, call, kinds, members) then
      for i, m in ipairs(members) do native.note_change(m, kinds:sub(i, i) == "r") end
      return true
    end
    local is_late = now() - began >= (within and within - 0.5 or open and 120 or 10)
    local is_early = was_starting and err.code == "not enough started members"
    -- For a moment, etcd refuses to add a URL again that was just added and removed.
    local repeats_url = (kinds == "a" or kinds == "l") and err.code == "member not found"
    if not (open or passing[err.code] or is_early or repeats_url) or is_late then
      err.unknown = open
      return false, err
    end
    sleep(0.5)
  end
end

local idle = {} -- Machines of members that were not let in.

local function machine(c, call, on)
  if on == nil and #idle > 0 then return table.remove(idle) end
  return native.machine(c, call, on)
end

---A driver's hooks are idempotent, so any failure is retried.
---@type fun(c: faultline.cluster, call: string, hook: string, m: faultline.member, limit: number?): boolean, table?
local function retry_hook(c, call, hook, m, limit)
  local patience = native.hooks(c)
  local deadline, is_unknown = limit and limit - patience / 120 or now() + patience, false
  while true do
    local done, err = until_deadline(limit, native.call_hook, c, call, hook, m)
    if done then return true end
    is_unknown = is_unknown or err.unknown
    if now() >= deadline then
      err.unknown, err.member = is_unknown, m
      return false, err
    end
    sleep(patience / 120)
  end
end

---@class faultline.joining
---@field call string
---@field start boolean
---@field within number
---@field deadline? number

local JOIN_RETRY_DELAY = 1

---A new member exits if the peer that it asks has not applied its addition yet. This starts it again, as a service
---manager would. The error for any other exit is `unknown` like a timeout, because the addition has taken effect.
---@type fun(c: faultline.cluster, members: faultline.member[], joining: faultline.joining): table?
local function supervise_join(c, members, joining)
  local give_up = now() + joining.within
  for _, m in ipairs(members) do
    -- A fault of --exhaust can end a member within the call that starts it. Any wait lasts until its restart.
    if not m.alive then sleep(0) end
  end
  local _, refused = native.arrived(c, joining.call, members, joining.within)
  while #refused > 0 and now() + 2 * JOIN_RETRY_DELAY < give_up do
    sleep(JOIN_RETRY_DELAY)
    for _, m in ipairs(refused) do
      if not m.alive then native.start(c, joining.call, m) end
    end
    _, refused = native.arrived(c, joining.call, members, give_up - now())
  end

  for _, m in ipairs(members) do
    if not m.alive then
      local err = native.failure("server stopped")
      err.unknown, err.member = true, m
      return err
    end
  end
end

---Waits for members that were added. They stay members even if they are late.
---@type fun(c: faultline.cluster, members: faultline.member[], joining: faultline.joining, result: any): any, table?
local function await_joined(c, members, joining, result)
  local deadline, is_done = joining.deadline, true
  local has_started = joining.start and #members > 0
  if has_started and not deadline then
    local err = supervise_join(c, members, joining)
    if err then return false, err end
  elseif has_started then
    is_done = native.arrived(c, joining.call, members, time_left(deadline, joining.within))
  end
  if not deadline or (is_done and not is_past(deadline)) then return result end

  local err = native.failure("timeout")
  err.unknown, err.member = true, members[1]
  return false, err
end

---@type fun(c: faultline.cluster, m: faultline.member, joining: faultline.joining): faultline.member|false, table?
local function add_by_hook(c, m, joining)
  local start = joining.start
  local call, _, adds_first = "c:add_member", native.hooks(c)
  native.prepare_join(c, m)
  if start and not adds_first then native.start(c, call, m) end
  local done, err = retry_hook(c, call, "add_member", m)
  if not done then return false, err end
  if start and adds_first and not m.alive then native.start(c, call, m) end
  return await_joined(c, { m }, joining, m)
end

---@type fun(m: faultline.member, patience: number)
local function shut_down(m, patience)
  local deadline = now() + patience / 3
  while m.paused and now() < deadline do sleep(0.05) end -- A paused process handles no SIGTERM.
  if m.alive and not m.paused then m:stop() end
  while m.alive and now() < deadline do sleep(0.05) end
  if m.alive then m:crash() end
end

---Few servers exit when they are removed, so the operator stops them.
---@type fun(c: faultline.cluster, m: faultline.member|integer|string, within: number?): boolean, table?
local function remove_by_hook(c, m, within)
  local call, patience, _, stops_first, has_leave = "c:remove_member", native.hooks(c)
  m = native.member(call, m)
  if stops_first then shut_down(m, patience) end

  local limit, leave_err = within and now() + within, nil
  local asks_itself = has_leave and m.alive and not m.paused
  if asks_itself then leave_err = select(2, until_deadline(limit, native.call_hook, c, call, "leave", m)) end

  local done, err = retry_hook(c, call, "remove_member", m, limit)
  if not done and asks_itself then err.unknown = err.unknown or not leave_err or leave_err.unknown end
  if not done then return false, err end
  shut_down(m, patience)
  return true
end

local has_measured = false

---A report ranks runs by their figures and draws the median one, so a run has one set of them.
---@type fun(c: faultline.cluster, fault: fun()): table<string, number>
function cluster.measure_failure(c, fault)
  if has_measured then
    error("c:measure_failure: found a second call in one run, expected a scenario for each measurement", 0)
  end
  if type(fault) ~= "function" then native.wrong("c:measure_failure(fn)", fault, "a function") end
  has_measured = true
  local may_be_absent = {
    "writes_lost", "pinned_failed_share", "balanced_failed_share", "holders_gave_up_share", "leases_ended_early",
    "renewed_leases_lost", "lease_ttl_time", "leases_not_expired", "lease_overrun_time", "surviving_ttl_time",
    "earlier_failed_share", "slow_failover_ratio",
  }
  return (native.reply(native.load_measure()(c, fault), may_be_absent))
end

local audit_methods

---@return table<string, function>
local function load_audit()
  audit_methods = audit_methods
    or native.load_audit(cluster, { decode = decode, now = now, offers = offers, sleep = sleep })
  return audit_methods
end

---@type fun(c: faultline.cluster, options: table?): boolean
function cluster.audit(c, options) return load_audit().audit(c, options) end

---@type fun(c: faultline.cluster, members: faultline.member[], options: table?): any, any
function cluster.turn(c, members, options) return load_audit().turn(c, members, options) end

function cluster.add_member(c, options)
  local call = "c:add_member"
  local learner, start, within, on = native.check_add(c, options)
  local joining = { call = call, start = start, within = within, deadline = deadline_of(options) }
  local m = machine(c, call, on)
  if native.hooks(c) and not learner then return add_by_hook(c, m, joining) end
  local done, err = change(c, call, learner and "l" or "a", { m }, false)
  if not done then
    if on == nil and not err.unknown then idle[#idle + 1] = m end
    return false, err
  end
  if start then native.start(c, call, m) end
  return await_joined(c, { m }, joining, m)
end

function cluster.promote(c, m)
  return change(c, "c:promote", "p", { m }, false)
end

function cluster.remove_member(c, m, options)
  local call, within = "c:remove_member", native.check_remove(options)
  if native.hooks(c) then return remove_by_hook(c, m, within) end

  m = native.member(call, m)
  local done, err = change(c, call, "r", { m }, false, within)
  if not done then return false, err end
  native.expect_exit(m)
  return true
end

function cluster.change_members(c, options)
  local call = "c:change_members"
  local add, learners, start, within, remove, promote, demote = native.check_many(c, options)
  local joining = { call = call, start = start, within = within, deadline = deadline_of(options) }
  local fresh, members, kinds = {}, {}, ""
  for i = 1, add + learners do
    fresh[i] = machine(c, call, nil)
    members[i] = fresh[i]
    kinds = kinds .. (i <= add and "a" or "l")
  end
  for letter, list in pairs { r = remove, p = promote, d = demote } do
    for _, m in ipairs(list) do
      members[#members + 1] = m
      kinds = kinds .. letter
    end
  end
  if kinds == "" then return fresh end
  local done, err = change(c, call, kinds, members, true)
  if not done then
    for _, m in ipairs(err.unknown and {} or fresh) do idle[#idle + 1] = m end
    return false, err
  end
  if start and #fresh > 0 then
    for _, m in ipairs(fresh) do native.start(c, call, m) end
  end
  return await_joined(c, fresh, joining, fresh)
end

function cluster.replace_member(c, member, options)
  if native.check_replace(options) then
    local fresh, err = c:change_members { add = 1, remove = { member } }
    if not fresh then return false, err end
    return fresh[1]
  end
  local gone, err = c:remove_member(member)
  if not gone then return false, err end

  -- A removed leader drops proposals until it steps down, and its successor needs an election.
  local give_up = now() + 120
  local fresh
  repeat
    fresh, err = c:add_member {}
    if fresh then return fresh end
    local may_retry = err.code == "raft proposal dropped" and not err.unknown and now() < give_up
    if may_retry then sleep(0.5) end
  until not may_retry
  return false, err
end

local nemesis = require "faults.nemesis"
cluster.nemesis = nemesis.start

return { client = client, cluster = cluster, faults = nemesis.steps }
