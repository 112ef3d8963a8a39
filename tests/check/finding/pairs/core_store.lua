-- SPDX-License-Identifier: Apache-2.0
-- The store, its replies and its watches, as seen inside a core.
local api, core = require "requests", require "core"
local get, put, delete, record, found = api.get, api.put, api.delete, api.record, api.found
local written, deleted = api.written, api.deleted

local SECOND_VERSION = { version = 2, create_revision = 2 }
local WRONG_FIELDS = { key = "z", value = "z", version = 9, create_revision = 9, lease = 9 }
local function compaction(revision) return { kind = "compact", revision = revision } end

-- The keys a, b and c have the revisions 2, 3 and 4.
local A, B, C = record("a", "x", 2), record("b", "y", 3), record("c", "w", 4)
local function filled(options)
  core.led(options)
  for _, each in ipairs { A, B, C } do core.put(each.key, each.value) end
end

trips("invalid change…did not exist", function()
  if unless "the initial keys are unknown" then core.led_from_snapshot() else core.led() end
  core.put("a", "x")
  core.perform(nil, { deleted(unless("the key exists", "b", "a"), core.revision + 1) })
end)

for _, field in ipairs { "version", "create_revision" } do
  trips("wrong key version", function()
    if even_if "the initial keys are unknown" then core.led_from_snapshot() else core.led() end
    core.put("a", "x")
    local counters = { version = 2, create_revision = core.revision }
    core.put("a", "y", unless("it follows the last", with(counters, { [field] = 1 }), counters))
  end)
end

trips("revision out of sequence…the newest revision is", function()
  core.led()
  if even_if "nothing was applied before" then core.begin() end
  if even_if "the cluster began with a snapshot" then core.led_from_snapshot() end
  check.change(1, written("a", "x", core.revision + even_if("the revision is the present one", 1, 0)),
    unless("it is the first change", 1, 0))
end)

trips("revision out of sequence…the newest revision is", function()
  filled()
  core.boot(2)
  check.change(2, written("d", "x", even_if("it skips a revision", 4, 6)), unless("it is the next change", 2, 1))
end)

trips("revision out of sequence…after change", function()
  filled()
  check.change(1, written("d", "x", even_if("it begins a revision", 4, 5)), unless("it is the next change", 2, 1))
end)

for field, wrong in pairs(WRONG_FIELDS) do
  trips("members disagree: m2…as change 0", function()
    core.led()
    check.change(1, { record = A }, 0)
    check.change(2, { record = unless("the changes are equal", with(A, { [field] = wrong }), A),
      is_delete = even_if "one deletes the key" }, 0)
  end)
end

trips("members disagree…made more", function()
  core.led()
  local entry = core.commit()
  core.apply(1, entry, nil, { written("a", "x", 2), written("b", "x", 2) })
  core.apply(2, entry, nil, { written("a", "x", 2), unless("it makes both", nil, written("b", "x", 2)) })
  check.change(2, written("c", "x", 3), 0)
end)

trips("rejected entry had an effect", function()
  core.led()
  local entry = core.commit()
  if even_if "only the revision moves" then
    if unless "its last revision is unknown" then core.boot(1) end
    return core.apply(1, entry, nil, nil, "no_space", 2)
  end
  core.apply(1, entry, nil, { unless("nothing changes", written("a", "x", 2), nil) }, "no_space", 1)
end)

trips("invalid change…writes none", function()
  core.led()
  core.perform(unless("the request is a put", compaction(1), put("a", "x")), { written("a", "x", 2) })
end)

trips("members disagree: m2 applied entry", function()
  core.led()
  local entry = core.commit()
  core.apply(1, entry, nil, nil, unless("the first store is full", "ok", "no_space"))
  if even_if "only the revisions differ" then return core.apply(2, entry, nil, nil, "ok", 2) end
  core.apply(2, entry, nil, nil, unless("the second store is full", unless("they agree", "corrupt", "ok"), "no_space"))
end)

trips("revision decreased: m1 went back", function()
  filled()
  core.apply(1, core.commit(), nil, nil, "ok", unless("it stays", 3, 4))
end)

trips("revision skipped", function()
  filled()
  local entry = core.commit()
  if unless "its last revision is unknown" then core.boot(1) end
  core.apply(1, entry, nil, nil, "ok", unless("it grows by one", 6, 5))
end)

trips("members disagree…store hash", function()
  core.led()
  if unless "the first is a snapshot" then check.snapshot(1, 1, 2, 77) else check.settled(1, 1, 1, 77) end
  if unless "the second is a snapshot" then return check.snapshot(2, 1, 2, even_if("the hashes differ", 77, 78)) end
  check.settled(2, unless("they are at different entries", 1, 2), unless("the revisions are equal", 2, 1), 77)
end)

trips("acknowledged write lost: m2 ended", function()
  filled { is_exceeded = unless "the faults exceed the tolerance" }
  check.settled(2, 3, unless("it has the revision", 3, 4), 0)
end)

trips("acknowledged write lost: m2 has replaced revision", function()
  core.led { off = "store" }
  if unless "no client has heard of the revision" then
    core.perform(nil, { written("a", "x", 2) })
  else
    core.put("a", "x")
  end

  core.boot(2)
  check.change(2, written("a", unless("the changes are equal", "y", "x"), 2), 0)
end)

trips("acknowledged write lost: cluster", function()
  if unless "nothing was written" then core.led() else filled { is_exceeded = unless "the tolerance is exceeded" } end
  local id = core.restore({ revision = 1 }, nil, not unless "its heir is restored from an older backup")
  if even_if "that cluster is restored in turn" then core.restore({ cluster_id = id }, id + 1) end
  if not unless "no member reaches the end" then check.settled(1, 1, core.revision, 0) end
end)

trips("unrequested write…is a put", function()
  filled()
  if unless "a client has asked for it" then
    core.invoke(put("d", "x"))
    if even_if "it is applied twice" then core.perform(put("d", "x")) end
  end
  core.perform(unless("it is a read", put("d", "x"), get "d"), nil, unless "it is rejected" and "no_space")
end)

trips("premature acknowledgement: client 1's put", function()
  core.led()
  local finish = core.invoke(put("a", "x"))
  if unless "it was applied" then core.perform(put("a", "x"), { { record = A } }) end
  finish({}, unless "its outcome is unknown")
end)

trips("rejected write applied: client 1's put", function()
  core.led()
  if unless "an equal put is in flight" then core.invoke(put("a", "x")) end
  core.call(put("a", "x"), { { record = A } }, { status = "corrupt" })
end)

trips("revision decreased: m1 served", function()
  filled()
  local read = get("z", { flags = "serializable" })
  local finish = unless "the reads overlap" and core.invoke(read)
  core.invoke(read) { revision = 2 }
  core.invoke(read) {}
  if unless "it has restarted" then core.start(1, core.status()) end
  finish = finish or core.invoke(read)
  finish { revision = unless("it stays", 3, 4), member_id = unless("another member answers", 1, 2) }
end)

trips("revision without a write: client", function()
  filled()
  core.invoke(get "z") { revision = unless("it is the newest", 5, 4) }
end)

trips("stale result…returned revision", function()
  filled()
  local call = unless("the call only asks for a status", even_if("it compacts", get "z", compaction(1)),
    { kind = "status" })
  core.invoke(call) { revision = unless("it is the newest", 1, 4),
    cluster_id = unless("another cluster answers", core.CLUSTER, 5) }
end)

for words, is_concurrent in pairs { ["existed before"] = false, ["another write"] = true } do
  trips("revision reused…" .. words, function()
    core.led()
    local first = core.invoke(put("a", "x"))
    local second = is_concurrent and core.invoke(put("a", "x"))
    core.perform(put("a", "x"), { { record = A } })
    second = second or core.invoke(put("a", "x"))
    core.perform(put("a", "x"), { written("a", "x", 3, SECOND_VERSION) })
    first { revision = 2 }
    second { revision = unless("it has its own revision", 2, 3) }
  end)
end

trips("stale result…future revision", function()
  filled()
  local read = get("a", { revision = unless("it names none", unless("that is the future", 4, 5), 0),
    flags = unless "it is serializable" and "serializable" })
  core.invoke(even_if("it is a compaction", read, compaction(4))) { status = "future_revision",
    cluster_id = unless("another cluster answers", core.CLUSTER, 5) }
end)

trips("wrong error", function()
  filled()
  core.perform(compaction(3))
  if even_if "a later compaction has failed" then core.perform(compaction(9), nil, "future_revision") end
  core.perform(compaction(1))
  core.invoke(unless("it repeats the compaction", get("a", { revision = unless("it is older", 3, 2) }),
    compaction(3))) {
    status = unless("the error is another", "compacted", "corrupt") }
end)

trips("premature acknowledgement…compaction", function()
  filled()
  core.perform(compaction(unless("it was applied", 2, 3)))
  core.ask(compaction(3)) {}
end)

trips("wrong alarm list", function()
  core.led()
  local raised = { { "no_space", 1 }, { "no_space", 1 }, { "corrupt", 1 }, { "no_space", 2 }, { "list", 3 } }
  for _, alarm in ipairs(raised) do core.perform { kind = "alarm", alarm = alarm[1], member = { id = alarm[2] } } end
  local listed = { { id = 1, name = "no space" }, { id = 1, name = "corrupt" } }
  if unless "it lists all three" then
    listed[3] = { id = 2, name = even_if("one has the wrong type", "no space", "corrupt") }
    listed[4] = even_if("it lists a fourth", nil, { id = 3, name = "corrupt" })
  end
  core.ask { kind = "alarm", alarm = unless("the request raises one", "list", "corrupt") } {
    members = listed, applied = unless("the member lags", core.index, 4) }
end)

trips("invalid error…does not apply", function()
  core.led()
  core.ask(unless("the request is a grant", get "a", api.lease "grant")) { status = "lease_exists" }
end)

trips("invalid error…require_leader", function()
  core.led(unless "the core is external" and core.EXTERNAL)
  core.ask { kind = unless("the request never waits", "compact", "member_add"), require_leader = unless "it did" } {
    status = "no_leader" }
end)

trips("invalid error…not a learner", function()
  core.led()
  core.commit({}, { 1, 2 })
  if unless "it is one" then check.configuration(3, { voters = { 1, 2 }, learners = { 3 } }) end
  if unless "a snapshot is not installed yet" then check.restore(3, { index = 2, term = 2 }) end
  core.ask(get "a", 3) { status = "not_supported_for_learner" }
end)

trips("invalid error…no corruption alarm", function()
  core.led()
  core.perform { kind = "alarm", alarm = unless("one is active", "no_space", "corrupt") }
  if unless "a backup may have had one" then core.restore() end
  core.ask(get "a") { status = "corrupt" }
end)

for _, row in ipairs(require "results") do
  trips("history: wrong result", function()
    filled()
    core.call(row.call, row.events, { result = unless("the result is right for " .. row[1], row.wrong, row.right) })
  end)
end

-- The call, the change that it must make, and changes that it must not make.
for _, row in ipairs {
  { put("a", "z"), written("a", "z", 5, SECOND_VERSION), deleted("a", 5), written("d", "z", 5),
    written("a", "y", 5, SECOND_VERSION), written("a", "z", 5, with(SECOND_VERSION, { lease = api.LEASE })) },
  { put("a", "", { flags = "ignore_value ignore_lease" }), written("a", "x", 5, SECOND_VERSION),
    written("a", "", 5, SECOND_VERSION) },
  { delete "a", deleted("a", 5), deleted("b", 5), written("a", "z", 5, SECOND_VERSION) },
} do
  for slot = 3, #row do
    trips("history: wrong result", function()
      filled()
      core.grant(10)
      local events = even_if("it makes one change too many", { row[slot] }, { row[2], written("e", "x", 5) })
      core.call(row[1], unless("it makes the requested change", events, { row[2] }), { result = { count = 1 } })
    end)
  end
end

-- Each of these replies implies a key that no client has written.
for _, row in ipairs {
  { get "old", found(record("old", "x", 1)) },
  { get("a", { range_end = "z" }), found(record("old", "x", 1)) },
  { put("old", "y", { flags = "prev_kv" }), found(record("old", "x", 1)), "y" },
  { api.txn({ { key = "old", target = "version", number = 1 } }), { succeeded = true } },
  { delete "old", { count = 1 } },
} do
  trips("history: wrong result", function()
    if unless "the initial keys are unknown" then core.led_from_snapshot() else core.led() end
    core.call(row[1], { row[3] and written("old", row[3], core.revision + 1) }, { result = row[2] })
  end)
end

trips("history: wrong result", function()
  core.led_from_snapshot()
  core.put("a", "x")
  core.invoke(get("a", { revision = unless("the revision precedes the snapshot", 10, 5) })) {}
end)

-- Watches the keys from a to z.
local function watch(revision, flags, m)
  core.ask({ kind = "watch_create", watch = 1, revision = revision, op = get("a", { range_end = "z", flags = flags }) },
    m) {}
end

local function deliver(events, more) check.watched(core.CLIENT, 1, with({ events = events }, more)) end

trips("wrong resumption", function()
  filled()
  watch(2)
  deliver { { record = A } }
  if unless "the watch was canceled" then deliver({}, { compact_revision = -1 }) end
  watch(unless("it resumes at the next revision", 4, 3), nil, 2)
end)

trips("repeated or reordered an event", function()
  filled()
  watch(2)
  deliver { { record = A }, { record = B } }
  if unless "the watch was canceled" then deliver({}, { compact_revision = -1 }) end
  deliver { { record = unless("it is the next", even_if("it is an older one", B, A), C) } }
end)

trips("an event before its start", function()
  filled()
  if not unless "its creation was not observed" then watch(unless("it starts there", 3, 2)) end
  deliver { { record = A } }
end)

trips("an event that no member applied", function()
  filled()
  watch(0)
  if unless "it was applied" then core.put("d", "x") end
  deliver { written("d", "x", 5) }
end)

trips("missed an event at", function()
  core.led()
  watch(0)
  for key = 1, even_if("many other keys change first", 0, 40) do core.put("~" .. key, "x") end
  core.put(unless("that key is outside its range", "a", "A"), "x")
  core.put("b", "x")
  deliver { written("b", "x", core.revision) }
end)

for field, wrong in pairs(WRONG_FIELDS) do
  trips("a wrong event", function()
    filled()
    watch(2)
    deliver { { record = unless("it is right", with(A, { [field] = wrong }), A),
      is_delete = even_if "it is a delete" } }
  end)
end

for field, wrong in pairs { mod_revision = 3, value = "z", version = 9, lease = 9 } do
  trips("a wrong previous value", function()
    filled()
    watch(0, "watch_prev_kv")
    core.perform(nil, { deleted("a", 5) })
    local previous = unless("it is right", with(A, { [field] = wrong }), A)
    deliver { with(deleted("a", 5), { has_previous = true, previous = previous }) }
  end)
end

trips("omitted the previous value at", function()
  filled()
  watch(0, not unless "it was not requested" and "watch_prev_kv")
  core.perform(nil, { deleted("a", 5) })
  if unless "it is compacted" then core.perform(compaction(5)) end
  deliver { deleted("a", 5) }
end)

trips("delivered only part of", function()
  filled()
  watch(0)
  core.perform(nil, { deleted("a", 5), deleted("b", 5) })
  deliver({ deleted("a", 5) }, { fragment = unless "it is a fragment" })
  deliver { deleted("b", 5) }
end)

trips("reported progress to the future", function()
  filled()
  watch(0)
  deliver({}, { revision = unless("it is the newest revision", 5, 4) })
end)

trips("overtaking an event", function()
  if unless "the watch starts before the known history" then core.led_from_snapshot() else core.led() end
  core.put("a", "x")
  watch(2, unless "it ignores puts" and "watch_no_put")
  deliver({}, { revision = core.revision })
end)

trips("a nonexistent compaction", function()
  filled()
  core.perform(compaction(3))
  watch(2)
  deliver({}, { compact_revision = unless("it names the real one", 4, 3) })
end)

trips("needlessly cancelled", function()
  filled()
  core.perform(compaction(3))
  watch(unless("it needs an older revision", 3, 2))
  deliver({}, { compact_revision = 3 })
end)

trips("watch leaked", function()
  filled()
  watch(0)
  check.watch_unwanted(0, true)
  wait(unless("it still has time", 3.1, 2.9))
  check.watch_unwanted(0, not unless "the client cannot reach the member")
end)

trips("stalled in a fault-free period", function()
  filled()
  if unless "the member has not confirmed the watch" then
    core.ask { kind = "watch_create", watch = 1, revision = unless("it starts now", 2, 0), op = get "a" }
  else
    watch(2)
  end
  if unless "it is between two fragments" then deliver({ { record = A } }, { fragment = true }) end
  check.watch_rest(core.CLIENT, 1)
  if unless "a fault comes between" then core.rest(9) end
  if unless "it has advanced" then deliver { { record = A } } end
  wait(unless("it still has time", 3.1, 2.9))
  check.watch_rest(core.CLIENT, 1)
end)

trips("wrong result…does not exist in the range", function()
  filled()
  core.invoke(get("a", { range_end = "c", sort_target = "version" })) {
    result = found(A, unless("the key exists", with(B, { key = "bb" }), B)) }
end)

trips("wrong result…another value", function()
  core.led_from_snapshot()
  core.call(put("old", "", { flags = unless "it keeps an unknown value" and "ignore_value" }),
    { written("old", "x", 10) })
end)

trips("history: wrong result", function()
  filled()
  local request = api.request(get("a", { revision = unless("no member has reached that revision", 4, 9) }))
  if not unless "the call's start was not observed" then check.invoke(core.CLIENT, 99, request) end
  check["return"](core.CLIENT, 99, request, { cluster_id = core.CLUSTER, revision = 4 })
end)

trips("invalid change…did not exist", function()
  filled()
  core.restore { revision = unless("the backup has the key", 3, 4) }
  core.perform(nil, { deleted("c", core.revision + 1) })
end)

trips("wrong key version", function()
  if unless "the parent's keys are not all known" then core.led_from_snapshot() else core.led() end
  core.put("a", "x")
  core.restore(unless "the backup is newer than what was observed" and { revision = 20 })
  core.perform(nil, { written("old", "y", core.revision + 1, SECOND_VERSION) })
end)

trips("revision without a write: client", function()
  filled()
  local finish = core.invoke(get "z")
  core.boot(1)
  check.forced(1)
  check.restarted(1, core.status())
  finish { term = unless("the reply left before the forced restart", 3, 2),
    member_id = unless("a member of the old cluster answers", 1, 2) }
end)

trips("missed an event at", function()
  filled()
  core.ask { kind = "watch_create", watch = 1, op = get("a", { range_end = "z" }) } {
    revision = unless("its confirmation has no revision", 1, 0) }
  if unless "its confirmation has no revision" and unless "it reports progress first" then
    deliver({}, { revision = 2 })
  end
  deliver { { record = B } }
end)

for words, previous in pairs { ["a wrong previous value"] = B, ["omitted the previous value"] = false } do
  trips(words, function()
    filled()
    watch(0, "watch_prev_kv")
    core.perform(nil, { written("a", "y", 5, SECOND_VERSION), written("d", "x", 5) })
    local first = with(written("a", "y", 5, SECOND_VERSION), { has_previous = true, previous = A })
    deliver { unless("only the new key has none",
      with(first, { has_previous = previous and true, previous = previous }), first),
      written("d", "x", 5) }
  end)
end
