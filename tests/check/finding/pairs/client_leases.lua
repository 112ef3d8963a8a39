-- SPDX-License-Identifier: Apache-2.0
-- Leases, and etcd's services for locks and elections, as clients see them.
local api, box = require "requests", require "box"
local LEASE, lease, get, record = api.LEASE, api.lease, api.get, api.record
local ATTACHED = record("a", "x", 2, { lease = LEASE })

local function granted(options, ttl)
  box.begin(options)
  box.grant(ttl or 10)
end

local function attached(options, ttl)
  granted(options, ttl)
  box.put("a", "x", LEASE)
end

local function answer(ttl, more) return with({ lease = LEASE, ttl_s = ttl, granted_s = 10 }, more) end
local function look_up(ttl, more) box.send(lease "time_to_live")(answer(ttl, more)) end
local function list(leases, m, more) box.send({ kind = "lease_leases" }, m)(with({ leases = leases }, more)) end
local function revoke() box.send(lease "revoke") {} end

local function may_be_untracked()
  if unless "an unobserved client knows the lease" then check.unobserved_lease(LEASE) end
  if unless "an unobserved client runs" then check.unobserved_client(true) end
  if unless "another grant of its id is in flight" then box.send(lease("grant", { ttl_s = 10 })) end
end

trips("lease ended early…does not exist", function()
  granted()
  may_be_untracked()
  if unless "a revocation is in flight" then
    local reply = box.send(lease "revoke")
    if even_if "it is rejected" then reply { status = "corrupt" } end
  end
  wait(unless("its TTL has passed", 9.9, 10))
  local puts = { api.put("a", "", { lease = LEASE }), api.put("b", ""),
    api.put("c", "", { lease = unless("the request names another lease too", LEASE, 8) }) }
  box.send(api.txn({}, puts)) { status = unless("the error is another", "lease_not_found", "corrupt") }
end)

trips("lease ended early…does not exist", function()
  granted()
  wait(5)
  local reply, renewal = box.send(lease "time_to_live"), box.send(lease "keepalive")
  wait(unless("the renewal is acknowledged after the first TTL", 1, 6))
  renewal(answer(10))
  wait(unless("the renewal is acknowledged after the first TTL", 6, 1))
  reply(answer(-1))
end)

trips("lease ended early…does not exist", function()
  granted()
  wait(unless("its TTL has passed", 9, 10))
  box.send(lease("grant", { ttl_s = 10 }), 1, unless "a proxy repeats the reply" and box.proxied())(
    answer(10, { status = unless "the second grant is refused" and "lease_exists",
      revision = unless("the store has no revisions", 1, 0) }))
end)

trips("lease denied in an old term", function()
  granted()
  wait(unless("its TTL has passed", 9, 10))
  look_up(-1, { term = 1 })
end)

trips("lease ended early…no longer listed it", function()
  granted()
  if unless "its id is reused" then
    revoke()
    box.grant(10)
  end
  local reply = unless "the lists overlap" and box.send({ kind = "lease_leases" }, 2)
  list({ LEASE }, unless("another member has listed it", 2, 3))
  may_be_untracked()
  reply = reply or box.send({ kind = "lease_leases" }, 2)
  reply {}
end)

trips("lease ended early…its keys were deleted", function()
  attached { is_lease_unfenced = true, has_model_leases = unless "the model copies etcd's renewal by a deposed leader" }
  wait(11)
  box.next_revision()
  box.read "a"
  may_be_untracked()
  box.send(lease "keepalive")(answer(10))
end)

trips("lease ended early…had deleted its key", function()
  attached()
  if unless "the key belonged to an earlier lease of that id" then
    wait(11)
    box.next_revision()
    box.grant(10)
    if even_if "it was put again" then
      box.read "a"
      box.put("a", "y", LEASE)
      box.next_revision()
    end
  else
    box.next_revision()
  end
  box.read "a"
end)

trips("lease ended early…had deleted its key", function()
  attached({}, 1000)
  wait(even_if("no checkpoint can exist yet", 400, 100))
  if even_if "no checkpoint can exist yet" or unless "the backup may have a checkpoint from before a renewal" then
    box.send(lease "keepalive")(answer(1000))
  end
  if unless "its id is reused" then
    box.send(lease "revoke") { revision = box.next_revision() }
    box.grant(1000)
  end
  box.restore { revision = 2 }
  box.read("a", ATTACHED)
  box.next_revision()
  box.read "a"
end)

trips("lease did not expire: m1 still has", function()
  attached({ off = unless "the checker is disabled" and "lease" },
    unless("its TTL is longer", even_if("its TTL is too long to wait for", 10, 121), 170))
  may_be_untracked()
  if not unless "faults still occur" then box.final_round() end
  wait(unless("the grace period has not passed", 160, 0))
  if unless "a client has renewed it" then box.send(lease "keepalive") end
  wait(40)
  box.read("a", ATTACHED)
end)

trips("lease did not expire: m1 still has", function()
  attached()
  local acknowledge = box.send(lease "keepalive")
  box.final_round()
  wait(400)
  box.send(get "b") -- The checker now drops the requests that are too old.
  if unless "the renewal is acknowledged after 400 s" then acknowledge(answer(10)) end
  wait(5)
  box.read("a", ATTACHED)
end)

trips("wrong granted TTL…were requested", function()
  box.begin(unless "the election timeout explains it" and { election_ns = 60 * SECOND, tick_ns = SECOND })
  box.send(lease("grant", { ttl_s = 10 }), 1, unless "a proxy answers" and box.proxied()) {
    lease = LEASE, ttl_s = unless("etcd may have raised it", even_if("it is too short", 76, 9), 75),
    member_id = unless("the header is not etcd's", 1, 0), revision = unless("it has no revision", 1, 0) }
end)

trips("wrong granted TTL…were requested", function()
  if unless "the grant was not observed" then box.begin() else granted() end
  may_be_untracked()
  box.send(lease "keepalive")(answer(76))
end)

trips("wrong lease id", function()
  box.begin()
  box.send(lease("grant", { ttl_s = 10, lease = unless("the server chooses it", LEASE, 0) })) { lease = 8, ttl_s = 10 }
end)

trips("it is listed twice", function()
  granted()
  list { LEASE, unless("it is listed once", LEASE, nil) }
end)

trips("was never granted", function()
  granted()
  if unless "a grant without an id is in flight" then box.send(lease("grant", { lease = 0 })) end
  if even_if "a proxy has returned a known lease" then
    box.send(lease("grant", { lease = 0, ttl_s = 10 }), 1, box.proxied())(answer(10))
  end
  if unless "an unobserved client runs" then check.unobserved_client(true) end
  if unless "an unobserved client has leases" then check.unobserved_lease(0) end
  if unless "an unobserved client compacts" then check.unobserved_compactions() end
  list { LEASE, 8 }
end)

trips("had applied its revocation", function()
  granted()
  local reply = unless "the list was requested first" and box.send { kind = "lease_leases" }
  box.send(lease "revoke", 1, unless "a proxy took the revocation" and box.proxied()) {}
  if unless "the member has restarted" then box.restart(1) end
  reply = reply or box.send({ kind = "lease_leases" }, unless("another member lists", 1, 2))
  if unless "the reply is that of a former process" then
    box.restart(1)
    box.read "z"
  end
  reply { leases = { LEASE } }
end)

trips("had applied its grant", function()
  attached()
  box.send(get("z", { flags = "serializable" }), 2) { revision = unless("it had shown no later revision", 2, 1) }
  if unless "a revocation is in flight" then box.send(lease "revoke") end
  wait(unless("its TTL has passed", 9, 10))
  list({}, 2)
end)

trips("lease lists a wrong key…twice", function()
  attached()
  box.send(lease("time_to_live", { keys = true }))(answer(9, { keys = { "a", unless("it is listed once", "a", nil) } }))
end)

trips("lease lists a wrong key…which is", function()
  attached()
  box.put("b", "x")
  if unless "a put may attach it" then
    box.send(api.put("b", "y", { lease = LEASE }))
    if unless "that put may have a revision" then box.send(get "z") { revision = 4 } end
  end
  if unless "an unobserved client writes it" then check.unobserved_prefix("b") end
  box.send(lease("time_to_live", { keys = true }))(
    answer(9, { keys = { "a", "b" }, term = unless("a deposed leader answers", even_if("it names no term", 2, 0), 1) }))
end)

trips("lease lists a wrong key…which is", function()
  attached()
  wait(11)
  box.next_revision()
  box.grant(10)
  box.send(lease("time_to_live", { keys = true }))(answer(9,
    { keys = unless("it omits the former's key", { "a" }, {}) }))
end)

trips("lease omits a key", function()
  granted()
  local request = lease("time_to_live", { keys = not unless "no keys were requested" })
  local reply = unless "the key is attached meanwhile" and box.send(request)
  box.put("a", "x", LEASE)
  if unless "a revocation is in flight" then box.send(lease "revoke") end
  if unless "a delete may have a revision" then
    box.lose(api.delete "a")
    box.read "z"
  end
  wait(unless("the lease may be ending", 1, 10))
  reply = reply or box.send(request)
  reply(answer(9))
end)

trips("remaining time too short", function()
  granted()
  wait(2.5)
  look_up(unless("it is only rounded down", 6, 7))
end)

trips("remaining time too long…its TTL is", function()
  granted()
  look_up(unless("an election explains it", 12, 11))
end)

trips("remaining time too long…no renewal or election", function()
  granted { drift_ppm = unless "a clock may stand still" and 1000000 }
  local renewal = unless "a renewal overlaps the first lookup" and box.send(lease "keepalive")
  local second = unless "the lookups overlap" and box.send(lease "time_to_live")
  if unless "a follower has forwarded both with its old term" then check.role(2, "leader", 3) end
  local first = box.send(lease "time_to_live", 1, unless "a proxy has answered the first" and box.proxied())
  if renewal and unless "that renewal has returned" then renewal(answer(10, { term = 1 })) end
  first(answer(9))

  wait(3)
  if unless "a member has changed its role" then check.role(2, "follower", 2) end
  if unless "a client has seen a later term" then box.send(get "z", 2) { term = 3 } end
  second = second or box.send(lease "time_to_live")
  second(answer(unless("it has counted down", 9, 7), { term = unless("the term has changed", 2, 3) }))
end)

trips("wrong granted TTL…were granted", function()
  granted()
  look_up(9, { granted_s = unless("it is right", even_if("it is too short", 11, 9), 10) })
end)

for _, row in ipairs { { "renewed after its revocation:", "keepalive", 2 },
  { "found after its revocation:", "time_to_live", 2 },
  { "renewed after its revocation in an old term", "keepalive", 1 } } do
  trips(row[1], function()
    local is_unfenced = even_if "leases are etcd's"
    granted { is_lease_unfenced = is_unfenced, has_model_leases = is_unfenced and unless "the model copies that flaw" }
    local reply = unless "the requests overlap" and box.send(lease(row[2]))
    revoke()
    may_be_untracked()
    reply = reply or box.send(lease(row[2]), 1, unless "a proxy repeats a reply" and box.proxied())
    local term = row[3]
    if row[2] == "time_to_live" then term = unless("a deposed leader answers", even_if("it names no term", 2, 0), 1) end
    reply(answer(10, { term = term }))
  end)
end

trips("key read after its revocation", function()
  attached()
  local read = get("a", { flags = unless "it is serializable" and "serializable", revision = unless "it is old" and 2 })
  local reply = unless "the requests overlap" and box.send(read, 2)
  box.send(lease "revoke") { revision = 3 }
  may_be_untracked()
  reply = reply or box.send(read, 2)
  reply { result = api.found(ATTACHED) }
end)

trips("key outlived its lease: key", function()
  attached()
  box.put("b", "x", LEASE)
  wait(11)
  box.next_revision()
  box.read "b"
  may_be_untracked()
  box.send(get("a", { revision = unless("it reads an earlier revision", 4, 3) })) { result = api.found(ATTACHED) }
end)

-- Calls a service. The returned function ends the call, by default with a new revision.
local function call(kind, id, more)
  local number = check.service_called(with({ kind = kind, client = box.CLIENT, member = 1, key = "lock/" .. id,
    lease = id },
    more))
  return function(header)
    check.service_returned(number, header ~= false and with({ cluster_id = 7, revision = box.next_revision() }, header))
  end
end

local function two_leases(options)
  granted(options)
  box.grant(100, 8)
  box.read "z"
end

trips("two holders: m1 gave", function()
  two_leases { is_lossy = unless "a member restarts where loss is permitted" }
  if unless "the first took over a key of another lease" then
    box.put("lock/7", "", even_if("that lease was its own", 9, LEASE))
  end
  call("acquire", LEASE)(unless("the first has failed", nil, false))
  may_be_untracked()
  if unless "the first unlocks" then call("release", LEASE, { lease = 0 }) end
  if unless "the first resigns" then
    call("release", LEASE, { created = even_if("it names a later key", even_if("it names an earlier key", 2, 1), 3) })
  end
  if unless "a client deletes its key" then
    local reply = box.send(api.txn({}, { get "lock/7", api.delete "lock/7" }, { get "lock/7", api.delete "z" }))
    if even_if "that is rejected" then reply { status = "corrupt" } end
  end
  if unless "a client detaches its key" then box.send(api.put("lock/7", "")) end
  if unless "an unobserved client writes its key" then check.unobserved_prefix("lock/7") end
  if unless "its lease is being revoked" then box.send(lease "revoke") end
  if unless "its lease has ended, and the id is reused" then
    revoke()
    box.grant(10)
  end
  if unless "a member restarts where loss is permitted" then box.restart(2) end
  wait(unless("its lease may have ended", 9, 10))
  call("acquire", 8, unless "the lock is another" and { key = "other/8" })()
end)

trips("two holders: m1 gave", function()
  two_leases()
  call("acquire", LEASE)()
  box.read "z"
  if unless "the first unlocks" then call("release", LEASE, { lease = 0 }) end
  box.grant(100, 6)
  box.restore { revision = unless("the backup precedes the acquisition", 2, 1) }
  local early = unless "the second may have queued before" and call("acquire", 9)
  box.grant(100, 9)
  local second = unless "the second lease belongs to the old cluster" and even_if("the backup has it", 6, 8) or 9
  local finish = early or call("acquire", second)
  finish()
end)

trips("two holders: m1 gave", function()
  two_leases()
  local finish = unless "the service was called first" and call("acquire", 8)
  box.put(unless("the key has another prefix", "lock/7", "locks/7"), "", unless("the key has no lease", LEASE, 0))
  if unless "a delete is in flight" then box.send(api.delete "lock/7") end
  wait(unless("its lease may have ended", 9, 10))
  finish = finish or call("acquire", 8)
  finish()
end)

trips("call had the wrong effect…release", function()
  two_leases()
  call("acquire", LEASE)()
  box.send(api.put("z", ""))
  local resignation = even_if "it is a resignation"
    and { created = unless("that names no key", unless("that names another key", 2, 9), 0) }
  call("release", LEASE, resignation or { lease = 0 }) { cluster_id = unless("another cluster answered", 7, 8) }
  box.send(get("lock/7", { revision = unless("it reads an earlier revision", 3, 2) })) {
    result = not unless "the key is gone" and api.found(record("lock/7", "", 2, { lease = LEASE })) }
end)

for _, wrong in ipairs { { value = "old" }, { mod_revision = 2, version = 1 }, { create_revision = 3 }, false } do
  trips("call had the wrong effect…proclamation", function()
    two_leases()
    call("acquire", LEASE)()
    call("proclaim", LEASE, { value = "new", created = 2 })()
    local right = record("lock/7", "new", 3, { lease = LEASE, create_revision = 2, version = 2 })
    if unless "the read has no values" then
      return box.send(get("lock/7", { flags = "keys_only" })) { result = api.found(with(right, { value = "" })) }
    end
    if unless "a later put has replaced it" then return box.put("lock/7", "old", LEASE) end
    box.read("lock/7", unless("the key is right", wrong and with(right, wrong), right))
  end)
end

trips("lease ended early…had deleted its key", function()
  two_leases()
  local finish = call("acquire", LEASE)
  if unless "the call is still in flight" then box.next_revision() else finish() end
  box.next_revision()
  wait(unless("its lease may have ended", 9, 10))
  box.send(get("lock/7", { revision = unless("it reads an earlier revision", 3, 1) })) {}
end)

trips("lease ended early…does not exist", function()
  box.begin()
  if unless "an unobserved client may own the lease" then check.unobserved_lease(0) end
  box.send(lease "keepalive")(answer(10))
  look_up(-1)
end)

trips("lease ended early…does not exist", function()
  box.begin()
  local second = unless "the grants overlap" and box.send(lease("grant", { ttl_s = 10 }))
  box.grant(10)
  second = second or box.send(lease("grant", { ttl_s = 10 }))
  second(answer(10))
  look_up(-1)
end)

trips("lease lists a wrong key", function()
  granted()
  box.send(api.put("a", "x")) { revision = unless("the store has no revisions", 2, 0) }
  box.send(lease("time_to_live", { keys = true }))(answer(9, { keys = { "a" } }))
end)

trips("lease ended early…had deleted its key", function()
  attached()
  box.grant(1, 8)
  if unless "an unseen put may have moved it to a shorter lease" then
    box.lose(api.put("a", "y", { lease = 8 }))
    if unless "a later put has kept that lease" then box.write(api.put("a", "z", { flags = "ignore_lease" })) end
  end
  wait(2)
  box.next_revision()
  box.read "a"
end)

trips("two holders: m1 gave", function()
  two_leases()
  call("acquire", LEASE)()
  local has_deleted = unless "the branch with the delete has run"
  box.send(api.txn({ { key = "z", number = has_deleted and 0 or 1 } }, { api.delete "lock/7" }, { get "lock/7" })) {
    revision = has_deleted and box.next_revision() or 2,
    result = { succeeded = has_deleted,
      results = { has_deleted and { count = 1 } or api.found(record("lock/7", "", 2, { lease = LEASE })) } } }
  call("acquire", 8)()
end)

trips("two holders: m1 gave", function()
  two_leases()
  local finish = call("acquire", LEASE)
  if unless "the first resigns before its reply has come" then call("release", LEASE, { created = 2 }) end
  finish()
  call("acquire", 8)()
end)

trips("two holders: m1 gave", function()
  two_leases()
  if unless "an earlier attempt may have queued first" then box.lose(api.put("lock/8", "", { lease = 8 })) end
  box.put("lock/7", "", LEASE)
  call("acquire", 8)()
end)

trips("call had the wrong effect", function()
  two_leases()
  call("acquire", LEASE)()
  call("proclaim", LEASE, { value = "new", created = unless("the call names no create revision", 9, 0) })()
  if unless "an unknown backup has replaced the history" then box.replace { index = 0 } end
  box.read("lock/7", record("lock/7", "new", 3, { lease = LEASE, create_revision = 2, version = 2 }))
end)
