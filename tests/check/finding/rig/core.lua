-- SPDX-License-Identifier: Apache-2.0
-- What the checkers observe inside a core with three voters. A member's id is the number of its machine.
local api = require "requests"
local core = { CLUSTER = 193, CLIENT = 65, ALL = { 1, 2, 3 }, EXTERNAL = { observations = "external_core" } }
core.OPTIONS = { heartbeat_ns = SECOND // 10, tick_ns = SECOND // 10, election_ns = SECOND }

-- The member has started, but has not yet said what its disk holds.
function core.boot(m, id, cluster)
  core.incarnations[m] = (core.incarnations[m] or 0) + 1
  check.start(m, core.incarnations[m])
  check.identity(m, cluster or core.CLUSTER, id or m)
end

function core.start(m, status, voters)
  core.boot(m)
  check.restarted(m, status or {})
  check.configuration(m, { voters = voters or core.ALL })
end

function core.begin(options, voters, running)
  check.reset(with(core.OPTIONS, options))
  core.incarnations, core.index, core.revision, core.last_call = {}, 0, 1, 0
  for _, m in ipairs(running or core.ALL) do core.start(m, {}, voters) end
end

-- What a follower of m1 finds at a restart if it has lost nothing.
function core.status(more, state)
  return with({ last_index = core.index, last_term = core.term, applied = core.index,
    hard_state = with({ term = core.term, vote = 1, commit = core.index }, state) }, more)
end

function core.save(m, term, vote)
  check.vote(m, term, vote)
  check.durable(m, { record = "hard_state", term = term, vote = vote })
end

function core.campaign(m, term)
  check.role(m, "candidate", term)
  core.save(m, term, m)
end

function core.elect(m, term, voters)
  core.campaign(m, term)
  for _, voter in ipairs(voters or {}) do core.save(voter, term, m) end
  check.role(m, "leader", term, m)
  core.term = term
end

function core.append(m, index, term, more) check.append(m, with({ index = index, term = term }, more)) end
function core.sync(m, index, term) check.durable(m, { record = "entry", last_index = index, term = term }) end

function core.store(members, index, term, more)
  for _, m in ipairs(members) do
    core.append(m, index, term, more)
    core.sync(m, index, term)
  end
end

-- Commits the next entry, and returns it.
function core.commit(more, members)
  core.index = core.index + 1
  core.store(members or core.ALL, core.index, core.term, more)
  for _, m in ipairs(members or core.ALL) do check.commit(m, core.index) end
  return with({ index = core.index, term = core.term }, more)
end

function core.apply(m, entry, call, events, status, revision)
  for slot, event in ipairs(events or {}) do
    check.change(m, event, slot - 1)
    core.revision = event.record.mod_revision
  end
  check.apply(m, entry, call and { request = api.request(call) }, status, revision or core.revision)
end

-- All members commit and apply a request, which changes keys as the events say.
function core.perform(call, events, status)
  local entry = core.commit()
  for m = 1, 3 do core.apply(m, entry, call, events, status) end
end

-- m1 leads term 2, and all have applied entry 1.
function core.led(options, voters)
  core.begin(options, voters)
  core.elect(1, 2, { 2, 3 })
  core.perform()
end

function core.change_entry(request)
  return { type = "conf_change_v2", data = request and check.encode_change { request = request } or "opaque" }
end

-- Commits a change of membership, which these members then apply.
function core.reconfigure(configuration, request, members, status)
  local entry = core.commit(core.change_entry(request))
  for _, m in ipairs(members or core.ALL) do
    check.configuration(m, configuration)
    core.apply(m, entry, nil, nil, status)
  end
  return entry
end

local function frame(from, to, type, more)
  return { kind = "raft", cluster_id = core.CLUSTER, from = from, to = to,
    raft = with({ type = type, from = from, to = to, term = 2 }, more) }
end

function core.send(from, to, type, more) check.send(from, to, frame(from, to, type, more)) end
function core.deliver(from, to, type, more) check.receive(to, from, frame(from, to, type, more)) end

local function response(id, more)
  return with({ id = id, cluster_id = core.CLUSTER, member_id = 1, revision = core.revision, applied = core.index },
    more)
end

-- A client begins a call. The returned function ends it.
function core.invoke(call)
  local id, request = core.last_call + 1, api.request(call)
  core.last_call = id
  check.invoke(core.CLIENT, id, request)
  return function(more, is_unknown) check["return"](core.CLIENT, id, request, response(id, more), is_unknown) end
end

-- A request reaches a member. The returned function sends the reply.
function core.ask(call, m, client)
  local id = core.last_call + 1
  core.last_call, m, client = id, m or 1, client or core.CLIENT
  check.receive(m, client, { kind = "request", request = with(api.request(call), { id = id }) })
  return function(more) check.send(m, client, { kind = "response", response = response(id, more) }) end
end

function core.call(call, events, reply)
  local finish = core.invoke(call)
  core.perform(call, events)
  finish(reply)
end

function core.put(key, value, more)
  core.call(api.put(key, value, { lease = more and more.lease }), { api.written(key, value, core.revision + 1, more) })
end

function core.grant(ttl, id)
  id = id or api.LEASE
  core.call(api.lease("grant", { ttl_s = ttl, lease = id }), nil, { lease = id, ttl_s = ttl })
end

-- No fault occurs for so long. After a second, the checkers demand replies within 10 ms.
function core.rest(seconds, more)
  local rest = with({ patience_ns = SECOND, answer_ns = SECOND // 100, heartbeat_ns = SECOND // 10 }, more)
  check.rest(rest)
  wait(seconds)
  check.rest(rest)
end

-- The cluster begins at entry 5 and revision 9, with contents that the checkers have not seen.
function core.led_from_snapshot(options)
  core.begin(options, nil, {})
  core.index, core.term, core.revision = 5, 1, 9
  for m = 1, 3 do core.start(m, core.status()) end
  core.elect(1, 2, { 2, 3 })
  core.perform()
end

-- All members are restored from a backup into another cluster, whose id this returns. With `is_bootstrap`, they found
-- it afresh.
function core.restore(backup, id, is_bootstrap)
  id = id or core.CLUSTER + 1
  backup = with({ cluster_id = core.CLUSTER, index = core.index, revision = core.revision }, backup)
  for m = 1, 3 do
    check.down(m)
    check.wipe(m)
  end

  for m = 1, 3 do
    core.boot(m, m, id)
    if not is_bootstrap then
      check.restoring(m)
      check.restored(m, backup)
    end
    check.restarted(m, {})
    check.configuration(m, { voters = core.ALL })
  end

  core.index, core.revision = 0, backup.revision
  core.elect(1, 2, { 2, 3 })
  core.perform()
  return id
end

return core
