-- SPDX-License-Identifier: Apache-2.0
-- Revisions, results and errors, as clients see them.
local api, box = require "requests", require "box"
local get, put, delete, record, found = api.get, api.put, api.delete, api.record, api.found
local A, B, C = record("a", "x", 2), record("b", "y", 3), record("c", "w", 4)
local SERIAL = { flags = "serializable" }
local function all(more) return get("a", with({ range_end = "z" }, more)) end

for _, row in ipairs(require "results") do
  trips("client 1's", function()
    box.filled()
    box.send(row.call) { revision = row.events and 5,
      result = unless("the result is right for " .. row[1], row.wrong, row.right) }
  end)
end

trips("stale read: client", function()
  box.filled()
  box.send(get("z", unless "it is serializable" and SERIAL), 2) { revision = unless("it is the newest", 3, 4) }
end)

trips("stale read in a transaction that only compares", function()
  box.filled()
  box.send(api.txn { { key = "z", number = 1 } }, 2) { revision = unless("it is the newest", 3, 4) }
end)

trips("acknowledged write lost…returned revision", function()
  box.filled { is_lossy = unless "the scenario permits loss" }
  local call = even_if("a compaction shows it", even_if("an empty delete shows it", nil, delete "z"),
    { kind = "compact", revision = 1 })
  if not call then box.restart(2) end
  box.send(call or get "z", 2) { revision = 3 }
end)

trips("revision decreased…expected at least", function()
  box.filled()
  if even_if "a compaction may have lowered it" then box.compact(4) else box.lose(put("d", "x")) end
  box.read "z"
  box.restart(2)
  box.send(get "z", 2) { revision = box.revision - unless("it is the newest", 1, 0) }
end)

for _, call in ipairs { get("z", SERIAL), api.lease "grant", api.lease "revoke", { kind = "lease_leases" },
  { kind = "watch_create", op = get "a" }, { kind = "status" } } do
  trips("revision decreased…the same process", function()
    box.filled()
    local reply = unless "the request preceded the write" and box.send(call)
    box.put("d", "x")
    if unless "it has restarted" then box.restart(1) end
    reply = reply or box.send(call, 1, unless "a proxy answers" and box.proxied())
    reply { revision = call.key and 4 or unless("the reply has no revision", 4, 0), lease = api.LEASE,
      member_id = call.lease and unless("the reply names no member", 1, 0) }
  end)
end

trips("wrong header", function()
  box.filled()
  local reply = unless "the request preceded the new term" and box.send(get "z")
  if unless "a former process answers" then
    reply = box.send(get "z")
    box.restart(1)
  end
  box.send(get "z") { term = 3 }
  reply = reply or box.send(even_if("it answers a compaction", get "z", { kind = "compact", revision = 1 }))
  reply(even_if("only the id differs", { term = unless("the term stays", 2, 3) }, { term = 3, member_id = 9 }))
end)

trips("revision reused…belongs to", function()
  box.filled()
  local reply = box.send(put("e", "x"), 2)
  if even_if "the other write was only read" then
    box.lose(put("d", "x"))
    box.read("d", record("d", "x", 5))
  else
    box.put("d", "x")
  end
  reply { revision = unless("it has its own", 5, 6) }
end)

trips("compacted revision served", function()
  box.filled()
  local read = get("z", { revision = unless("it is the compaction's own", 2, 3),
    flags = unless "it is serializable" and "serializable" })
  local reply = unless "it preceded the compaction" and box.send(read)
  box.compact(3)
  reply = reply or box.send(read)
  reply {}
end)

trips("future revision compacted", function()
  box.filled()
  box.compact(unless("it is the newest", 5, 4))
end)

trips("write applied at another revision", function()
  box.filled()
  local reply = box.send(delete "a")
  box.send { kind = "watch_create", op = get "a" } {}
  check.watched(box.CLIENT, 0, { events = { api.deleted("a", 5) } })
  reply(even_if("it reports no change", { revision = unless("they agree", 6, 5), result = { count = 1 } },
    { revision = 5 }))
end)

trips("rejected write applied…took effect at revision", function()
  box.filled()
  local reply = box.send(put("d", "x"), 2)
  if unless "an equal put is in flight" then box.send(put("d", "x")) end
  box.read("d", record("d", "x", box.next_revision()))
  reply { status = unless("its outcome is unknown", "corrupt", "timeout") }
end)

trips("revision without a write…account for at most", function()
  box.filled()
  if unless "a lease can have expired" then box.grant(1) end
  if unless "an unobserved client has a lease" then check.unobserved_lease(0) end
  box.send(get "z") { revision = 5 }
end)

trips("revision without a write…can have made it", function()
  box.filled()
  local write = unless("the write deletes a range", delete "d", delete("a", { range_end = "c" }))
  box.lose(unless("the write undoes itself", write, api.txn({}, { put("d", "x"), delete("d", { range_end = "" }) })))
  box.read "z"
  if even_if "a put follows too late" then box.send(put("e", "x")) end
  if unless "an unobserved client has run" then check.unobserved_client(true) end
end)

trips("impossible version", function()
  box.filled()
  box.lose(put("a", "y"))
  box.lose(put(unless("both unseen puts had that key", "b", "a"), "y"))
  if unless "an unobserved client writes the key" then check.unobserved_prefix("a") end
  box.put("a", "z")
  box.read("a", record("a", "z", 7, { create_revision = 2, version = 4 }))
end)

trips("impossible revision", function()
  box.filled()
  box.read("a", record("a", "x", unless("it is that of the put", even_if("it is revision 1", 5, 1), 2)))
end)

trips("inconsistent replies", function()
  box.filled()
  box.read("a", with(A, { value = unless("the value is right", "z", "x") }))
end)

trips("members disagree: key", function()
  box.filled()
  box.read("a", A)
  box.read("a", with(A, { value = unless("the value is right", "z", "x") }), 2)
end)

trips("acknowledged write lost: key", function()
  box.filled()
  box.lose(delete(unless("a delete of it is in flight", "b", "a")))
  box.read "a"
end)

trips("the values first differ at byte 20", function()
  local value = ("v"):rep(20)
  box.begin()
  box.put("a", value .. even_if("the written one is the shorter", "a", ""))
  box.read("a", record("a", value .. unless("they are equal", even_if("the read one is the shorter", "b", ""), "a"), 2))
end)

trips("malformed reply", function()
  box.filled()
  box.send(api.txn({}, { delete "y", get "z" })) {
    result = { succeeded = true, results = { { count = unless("the count is possible", -1, 0) }, {} } } }
end)

trips("keys-only read omits the lease", function()
  box.begin()
  box.grant(10)
  box.put("a", "x", unless("the key has none", api.LEASE, 0))
  local expected = record("a", "", 2)
  if unless "an unseen put has detached it" then
    box.lose(put("a", "y"))
    expected = record("a", "", 3, { create_revision = 2, version = 2 })
  end
  if unless "it is a final read" then box.final_round() end
  box.send(get("a", { flags = "keys_only" })) { result = found(expected) }
end)

-- The bounds are the least and greatest mod_revision, and the same for create_revision. Each admits only B of two keys.
for _, row in ipairs { { { 3, 0, 0, 0 }, A }, { { 0, 3, 0, 0 }, C }, { { 0, 0, 3, 0 }, A }, { { 0, 0, 0, 3 }, C } } do
  trips("client 1's read", function()
    box.filled()
    local first, second = B, C
    if row[2] == A then first, second = A, B end
    local records = unless("it keeps to the bounds", even_if("it omits both", { first, second }, {}), { B })
    box.send(get(first.key, { range_end = second.key .. "!", flags = "filtered",
      value = ("jjjj"):pack(table.unpack(row[1])) })) { result = { count = 2, records = records } }
  end)
end

for _, row in ipairs {
  { { limit = 2 }, { records = { A }, more = true }, { records = { A, B }, more = true } },
  { { limit = 2 }, { records = { A, B, C } }, { records = { A, B }, more = true } },
  { { flags = "filtered count_only" }, { records = { A } }, {} },
  { { flags = "filtered count_only", limit = 1 }, { more = true }, {} },
  { {}, { records = { A, B, C }, more = true }, { records = { A, B, C } } },
} do
  trips("wrong result", function()
    box.filled()
    box.send(all(with({ flags = "filtered", value = ("jjjj"):pack(1, 0, 0, 0) }, row[1]))) {
      result = with(unless("it has the right records", row[2], row[3]), { count = 3 }) }
  end)
end

trips("acknowledged write lost: key", function()
  box.filled()
  if unless "an unseen put may have moved it beyond the bounds" then box.lose(put("a", "y")) end
  if unless "its create revision is unknown" then
    box.lose(delete "a")
    box.put("a", "y")
  end
  box.send(get("a", { flags = "filtered", value = ("jjjj"):pack(0, 4, 0, 4) })) { result = { count = 1 } }
end)

trips("acknowledged write lost: key \"c\"", function()
  box.filled()
  if unless "an unseen put may have changed its value" then box.lose(put("c", "z")) end
  if unless "only a digest of its value is known" then box.put("c", ("z"):rep(20)) end
  local is_bare = unless "the reply has no values"
  box.send(all { limit = 1, sort_target = "value", sort_order = not unless "no order is given" and "ascend",
    flags = is_bare and "keys_only" }) {
    result = { count = 3, more = true, records = { with(A, { value = is_bare and "" or "x" }) } } }
end)

trips("wrong result…expected at most", function()
  box.begin()
  check.initial_revision(9, 0)
  check.initial_key(A)
  box.revision = 9
  if unless "an unobserved client writes a part of the range" then check.unobserved_prefix("m") end
  if unless "an unobserved client writes all keys" then
    check.unobserved_prefix(even_if("they lie beyond the range", "", "\xff"))
  end
  box.send(all { flags = "count_only", revision = unless("it reads before the initial data", 9, 5) }) {
    result = { count = 2 } }
end)

for _, relation in ipairs { "equal", "not_equal", "less" } do
  trips("wrong result…branch", function()
    local long = ("v"):rep(20)
    box.begin()
    box.put("a", long)
    local value = relation == "less" and unless("only digests could be compared", long, "w") or "w"
    if unless "an unseen put may have changed it" then
      box.lose(put("a", "w"))
      if unless "a later put has kept that value" then box.write(put("a", "", { flags = "ignore_value" })) end
    end
    box.send(api.txn { { key = "a", target = "value", relation = relation, value = value } }) {
      result = { succeeded = relation ~= "not_equal" } }
  end)
end

trips("wrong result…all its guards were true", function()
  box.filled()
  if unless "an unobserved client may have added keys" then check.unobserved_prefix("m") end
  box.send(api.txn { { key = "a", range_end = "z", number = 1 } }) {}
end)

trips("inconsistent replies…lease 7", function()
  box.filled()
  box.grant(10)
  if unless "an unseen put may have attached it" then box.lose(put("a", "y", { lease = api.LEASE })) end
  for _ = 1, 2 do box.write(put("a", "z", { flags = "ignore_lease" })) end
  box.read("a", record("a", "z", box.revision, { create_revision = 2, version = box.revision - 3, lease = api.LEASE }))
end)

trips("revision compacted early", function()
  box.filled { sees_compactions = not unless "compactions are invisible" }
  box.compact(unless("a client has asked for it", 2, 3))
  if unless "an unobserved client may compact" then check.unobserved_compactions() end
  if unless "an unobserved client runs" then check.unobserved_client(true) end
  check.retention(unless("the retention has passed", 9, 1) * SECOND, 9)
  check.retention(5 * SECOND, unless("enough revisions have followed", 2, 1))
  wait(2)
  local oldest = unless("the revision is negative", 2, -1)
  box.send(api.txn({}, { get("a", { revision = 4 }) }, { get("a", { revision = oldest }) })) { status = "compacted" }
end)

trips("stale read…as a future revision", function()
  box.filled()
  local read = get("a", { revision = unless("it is negative", unless("it is one", 4, 5), -1),
    flags = unless "it is serializable" and "serializable" })
  box.send(even_if("it is a compaction", read, { kind = "compact", revision = 4 })) { status = "future_revision" }
end)

trips("unfounded error…the key exists", function()
  box.filled()
  box.grant(1)
  if unless "its lease may have ended" then box.put("a", "y", api.LEASE) end
  if unless "it is deleted" then box.delete "a" end
  if unless "a delete is in flight" then box.send(delete "a") end
  if unless "an unobserved client writes it" then
    check.unobserved_prefix("a")
    if unless "that client has made a revision" then box.send(get "z") { revision = 5 } end
  end
  local keep = put("a", "", { flags = "ignore_value" })
  local reply = box.send(unless("it is one put of several", keep, api.txn({}, { keep, with(keep, { key = "d" }) })))
  if unless "it was put only meanwhile" then
    box.delete "a"
    box.put("a", "y")
  end
  reply { status = "key_not_found" }
end)

local function both(one, other) return api.txn({}, { one, other }) end
local function watch(range_end) return { kind = "watch_create", op = get("b", { range_end = range_end }) } end

-- The error, a request that deserves it, and requests that do not.
for _, row in ipairs {
  { "future_revision", get("a", { revision = 9 }), get "a" },
  { "lease_not_found", both(put("a", "", { lease = 8 }), put("b", "", { lease = 9 })), put("a", "") },
  { "key_not_found", put("d", "", { flags = "ignore_lease" }), put("d", "") },
  { "value_provided", put("a", "x", { flags = "ignore_value" }), put("a", "x"),
    put("a", "", { flags = "ignore_value" }) },
  { "lease_provided", put("a", "", { flags = "ignore_lease", lease = 8 }), put("a", "", { flags = "ignore_lease" }) },
  { "duplicate_key", both(put("b", ""), delete("a", { range_end = "\0" })), both(put("b", ""), get "b"),
    both(put("b", ""), delete("a", { range_end = "b" })), both(put("b", ""), delete("c", { range_end = "\0" })) },
  { "duplicate_key", both(put("b", ""), api.txn({}, { delete "b", get "a" }, { get "a" })),
    both(delete "b", delete "b") },
  { "empty_range", watch "aa", watch "", watch "\0", watch "c" },
} do
  for slot = 3, #row do
    trips("unfounded error", function()
      box.filled()
      box.send(unless("the request deserves " .. row[1], row[slot], row[2])) { status = row[1] }
    end)
  end
end

trips("stale value from a proxy", function()
  box.filled()
  box.write(put(unless("another key has changed", "a", "b"), "y"), nil, unless("the proxy's member may lag", 1, 2))
  wait(unless("the change is recent", 31, 29))
  if unless "an unobserved client runs" then check.unobserved_client(true) end
  local read = get("a", { revision = unless "it names a revision" and 4, limit = unless "it has a limit" and 1,
    flags = unless("it only counts", "serializable", "serializable count_only") })
  local result = { count = 1, records = read.flags == "serializable" and { A } }
  if unless "it is a transaction" then
    read, result = api.txn({}, { read }), { succeeded = true, results = { result } }
  end

  local reply = box.send(read, 1, box.proxied())
  if unless "the proxy asks a member" then
    box.send(even_if("that request is a write", read, put("a", "z")), 2, check.observed_client "proxy")
  end
  reply { revision = 4, result = result }
end)

trips("acknowledged write lost: cluster 7 is gone", function()
  if unless "nothing was written" then box.begin() else box.filled { is_lossy = unless "the scenario permits loss" } end
  box.read "z"
  if unless "a restore has replaced it" then box.replace { index = 0 } end
  if even_if "its member has not answered the final reads" then box.read("z", nil, 2) end
  box.final_round()
  if not unless "it still serves" then box.cluster, box.revision = 8, 1 end
  box.read "z"
  box.final_round()
end)

trips("not judged: no member could serve", function()
  if unless "nothing was written" then
    box.begin()
    box.read "z"
  else
    box.filled { is_lossy = unless "the scenario permits loss",
      off = unless "no checker needs them" and "durability store" }
  end
  if unless "a member has answered before" then
    box.final_round()
    box.send(get "z", 1, even_if "that was a proxy" and box.proxied()
      or even_if "that was for an application" and check.observed_client "a1") {}
  end
  box.final_round { members = 0 }
end)

trips("inherited revision lost", function()
  box.filled { is_lossy = even_if "the scenario permits loss" }
  if not unless "no client has asked for the backup" then box.send { kind = "backup" } {} end
  if unless "backups of two clusters exist" then
    box.replace {}
    box.send { kind = "backup" } {}
  end
  if unless "two clusters have served" then box.send(get "z", 2) { cluster_id = 8, revision = 1 } end
  if even_if "another cluster has only listed its members" then check.member_list(2, { cluster_id = 8 }) end
  if unless "a proxy hides the cluster" then box.proxied() end
  box.replace { bump = 100, index = unless("the backup is unknown", 9, 0) }
  if unless "an old member still runs" then box.restart(2) end
  box.send(get "z") { revision = unless("it has the bumped revision", 4, 104) }
end)

trips("acknowledged write lost: key \"a\"", function()
  box.filled { is_lossy = true }
  box.send { kind = "backup" } {}
  box.restart(3)
  if unless "the backup follows the restart" then box.send { kind = "backup" } {} end
  box.send(put("d", "x")) { status = "corrupt" }
  box.send(put("e", "x")) { revision = 6 }
  box.send(delete "a") { revision = 5, result = { count = 1 } }
  box.replace(not unless "a member goes on from its own disk"
    and { revision = unless("it has unchecked writes", 4, 5) })
  box.read "a"
end)

trips("acknowledged write lost: key \"a\"", function()
  box.filled()
  box.grant(unless("a lease may have deleted it", 1000, 1))
  box.put("a", "y", unless "a lease may have deleted it" and api.LEASE)
  box.put("b", "z")
  if unless "an unobserved client has leases" then check.unobserved_lease(0) end
  box.replace()
  wait(2)
  if even_if "a write to another key is in flight" then
    box.send(put("c", "z"))
    if unless "its put may be among the doubtful revisions" then box.send(put("c", "zz")) end
  end
  if unless "a delete of it is in flight" then box.send(delete "a") end
  if even_if "the first reply is a write's" then box.put("d", "x") end
  if even_if "the first reply is that of an empty delete" then box.send(delete "z") {} end
  box.read "a"
end)

trips("unfounded error…no other compaction", function()
  box.filled { sees_compactions = not unless "compactions are invisible" }
  if even_if "the cluster is restored" then
    box.restore()
    if unless "it has only listed its members" then
      check.member_list(1, { cluster_id = 7 })
    else
      box.read "z"
    end
  end
  box.send { kind = "compact", revision = unless("there is nothing to compact", 3, 1) } {
    status = unless("the error is another", "compacted", "corrupt") }
end)

trips("revision compacted early", function()
  box.filled()
  check.retention(0, 1)
  box.send(get("a", { revision = unless("the revision has no successor", 9,
    math.maxinteger) })) { status = "compacted" }
end)

trips("revision without a write…can have made it", function()
  box.filled()
  box.send(put("d", "x"))
  local reply = box.send(put("e", "x"))
  box.send(get "z") { revision = 6 }
  reply { status = unless("the second write's outcome is unknown", "corrupt", "timeout") }
  if even_if "another write follows too late" then box.send(put("f", "x")) end
end)

trips("revision without a write…can have made it", function()
  box.filled()
  if unless "a lease may have ended there" then box.grant(1) end
  box.lose(put("d", "x"))
  box.lose(put("e", "x"))
  box.read("d", record("d", "x", 5))
  box.read "e"
end)

-- Two unseen writes, what a read then finds, and the counters after two more puts.
for _, row in ipairs {
  { delete("a", { range_end = "c" }), false, { create_revision = 7, version = 2 } },
  { put("b", "y"), A, { create_revision = 2, version = 3 } },
  { put("a", "y"), record("a", "y", 6, { create_revision = 2, version = 3 }), { create_revision = 2, version = 5 } },
} do
  trips("the key cannot have been created then", function()
    box.filled()
    for _ = 1, 2 do box.lose(row[1]) end
    box.read("a", row[2])
    box.lose(put("a", "z"))
    box.put("a", "w")
    box.read("a", record("a", "w", 8, unless("the counters are right", with(row[3], { create_revision = 5 }), row[3])))
  end)
end

trips("impossible version", function()
  box.filled()
  box.lose(put("d", "x"))
  box.put("d", "y")
  box.read("d", record("d", "y", 6, { create_revision = 5, version = unless("it counts the unseen put", 1, 2) }))
end)

trips("acknowledged write lost…through the proxy", function()
  box.filled()
  box.send(put("d", "x"), 2, check.observed_client "proxy")
  box.send(put("d", "x"), 1, box.proxied()) { revision = unless("the revision is new", 4, 5) }
end)

trips("revision decreased…on m2", function()
  box.filled()
  local client = box.proxied()
  for m = 1, 2 do box.read("z", nil, m) end
  box.send(get("z", SERIAL), unless("that endpoint is the proxy", 2, 1), client) { revision = 3 }
end)

trips("acknowledged write lost: key \"b\"", function()
  box.filled()
  check.unobserved_prefix("a")
  if unless "a second client writes that key" then check.unobserved_prefix("b") end
  box.next_revision()
  box.read "b"
end)

trips("inconsistent replies", function()
  box.filled()
  if unless "an unobserved client ran before the revision" then check.unobserved_client(true) end
  box.lose(put("b", "z"))
  box.read "z"
  check.unobserved_prefix("a")
  box.read("a", record("a", "y", 5, { create_revision = 2, version = 2 }))
end)

trips("wrong result…guard", function()
  box.filled()
  if unless "an unobserved client may have filled the range" then check.unobserved_prefix("m") end
  box.send(api.txn { { key = "d", range_end = "z", number = 1 } }) { result = { succeeded = true } }
end)

trips("client 1's", function()
  box.filled()
  local own = record("d", "x", 5)
  box.write(api.txn({}, { get("d", { revision = 5 }), put("d", "x") }),
    { succeeded = true, results = { unless("it does not see its later put", found(own), {}), {} } })
end)

for words, range_end in pairs { ["read of all keys"] = "\0", ["read of the range from"] = "z" } do
  trips(words, function()
    box.filled()
    box.send(get("\0", { range_end = range_end, flags = "count_only" })) { result = { count = unless("it is 3", 2,
      3) } }
  end)
end

trips("stale read…note: a bit was flipped", function()
  box.filled()
  check.wipe(3) -- Only a lost write is blamed on that.
  check.damaged "a bit was flipped"
  box.send(get "z", 2) { revision = unless("it is the newest", 3, 4) }
end)

trips("acknowledged write lost: key", function()
  box.begin()
  check.initial_revision(2, 0)
  check.initial_key(A)
  box.revision = 2
  if unless "an unknown backup has replaced the initial data" then box.replace { index = 0 } end
  box.read "a"
end)

trips("rejected write applied", function()
  box.filled { is_lossy = unless "the scenario permits loss" }
  local reply = box.send(put("d", "x"), 2)
  box.read("d", record("d", "x", box.next_revision()))
  box.restart(3)
  reply { status = "corrupt" }
end)

trips("acknowledged write lost: key \"c\"", function()
  box.begin()
  box.grant(unless("a lease without a TTL may have expired", 100, 0))
  if unless "a reused lease may have expired" then
    box.send(api.lease "revoke") {}
    box.grant(100)
  end
  box.put("c", "x")
  box.replace()
  wait(2)
  box.read "c" -- If an expiry has made revision 2, the survivor never had the put.
end)

trips("not judged: m1 did not answer", function()
  box.filled()
  box.grant(100)
  box.final_round()
  box.send(get "z") { status = "not_supported_for_learner" }
  assert(table.concat(box.final_round()) == "m1 Kv", "a learner is asked only for its keys")
  if unless "it answers a serializable read" then box.send(get("z", SERIAL)) {} end
  wait(241)
  box.final_round()
end)
