-- SPDX-License-Identifier: Apache-2.0
-- Watches, as clients see them.
local api, box = require "requests", require "box"
local get, put, written, deleted = api.get, api.put, api.written, api.deleted
local A, B, C = written("a", "x", 2), written("b", "y", 3), written("c", "w", 4)

local client -- Of the latest watch.

-- Asks for a watch of the keys from a to y.
local function create(revision, flags, is_proxied, id)
  client = is_proxied and box.proxied() or box.CLIENT
  return box.send({ kind = "watch_create", watch = id or 1, revision = revision,
    op = get("a", { range_end = "y", flags = flags }) }, 1, client)
end

local function watch(...) create(...) {} end
local function deliver(events, more) check.watched(client, 1, with({ events = events }, more)) end
local function after(event, previous) return with(event, { has_previous = true, previous = previous }) end

trips("progress notification overtook an event", function()
  box.filled()
  watch(4)
  deliver({}, { revision = unless("it stops before the event", 4, 3) })
end)

trips("incomplete revision", function()
  box.filled()
  watch(0)
  box.write(api.delete("a", { range_end = "c" }), { count = 2 })
  deliver { deleted("a", 5), unless("it has both events", nil, deleted("b", 5)) }
end)

trips("incomplete revision…the delete", function()
  box.filled()
  local key = unless("the delete found nothing", "c", "d")
  if unless "an unseen delete may have come first" then box.lose(api.delete "c") end
  watch(0)
  local count = box.revision == 4 and key == "c" and 1 or 0
  box.write(api.txn({}, { api.delete(key, { range_end = "\0" }), put(key, "z") }),
    { succeeded = true, results = { { count = count }, {} } })
  deliver { written(key, "z", box.revision) }
end)

trips("missed event", function()
  box.filled { is_lossy = unless "a member restarts where loss is permitted" }
  if even_if "the cluster is restored" then box.restore() end
  local confirm = create(unless("it starts later", 2, 3))
  if not unless "the watch is not confirmed" then confirm {} end
  if unless "a member restarts where loss is permitted" then box.restart(2) end
  deliver { B }
end)

trips("missed event", function()
  box.filled()
  watch(unless("it starts later", 5, 6))
  box.lose(put(unless("the key is outside its range", "d", "z"), "x"))
  box.put("e", "x")
  deliver { written("e", "x", 6) }
  local key = unless("the key is outside its range", "d", "z")
  box.read(key, api.record(key, "x", 5))
end)

trips("missed event…the put of \"a\"", function()
  box.filled()
  box.read("a", A.record)
  watch(unless("it starts later", 5, 6), unless("it ignores puts", unless "it ignores deletes" and "watch_no_delete",
    "watch_no_put"))
  box.lose(put("a", "y"))
  box.put("a", "z")
  local event = written("a", "z", 6, { create_revision = 2, version = 3 })
  box.read("a", event.record)
  if unless "it ignores puts" then return deliver({}, { revision = 6 }) end
  if not unless "it lags" then deliver { event } end
end)

local function may_owe_nothing()
  if unless "the client has canceled it" then box.send { kind = "watch_cancel", watch = 1 } end
  if unless "the client does not read it" then check.watch_throttled(box.CLIENT, 1) end
end

trips("watch stalled…no fault occurred", function()
  box.filled()
  watch(unless("it owes nothing", 4, 5))
  watch(5, nil, false, 2)
  may_owe_nothing()
  box.final_round()
  wait(unless("the grace period has not passed", 31, 29))
  box.send(get "z", unless("another connection works", 1, 2), unless("another client reads", 65, 66)) {}
end)

trips("watch stalled…the delete of \"a\" between", function()
  box.begin()
  for id = 7, 8 do box.grant(1, id) end
  box.put("a", "x", 7)
  box.put("z", "x", 8)
  watch(unless("it starts after both expiries", unless("it may start after the delete", 4, 5), 6),
    unless "it ignores deletes" and "watch_no_delete")
  may_owe_nothing()
  wait(2)
  box.revision = 5
  if unless "the leases ended during the final reads" then box.final_round() end
  box.read "a"
  box.final_round()
  wait(31)
  box.read "z"
end)

trips("watch stalled…has served requests", function()
  box.filled()
  local confirm = create(unless("it owes nothing", 4, 5), nil, unless "a proxy answers")
  if not even_if "it owes its confirmation" then confirm {} end
  may_owe_nothing()
  for second = 1, unless("that lasts only 30 s", 31, 30) do
    wait(unless("the reads come in a burst", 1, 0.1))
    box.send(get "z", unless("another connection works", 1, 2), unless("another client reads", client, 66)) {}

    if second == 20 and unless "another watch shows a backlog" then
      local other = even_if("that is another client's", client, 66)
      box.send({ kind = "watch_create", watch = 2, revision = 2, op = get "a" },
        even_if("that is on another connection", 1, 2), other) {}
      check.watched(other, 2, { events = { A } })
    end
  end
end)

trips("unrequested event…asked for \"now\"", function()
  box.filled()
  box.send(get "z", 2) {}
  box.restart(1)
  create(0) { revision = 3 }
  if not unless "it was confirmed at an earlier revision" then watch(0) end
  deliver { C }
end)

trips("unrequested event…exclude", function()
  box.filled()
  watch(even_if("it names its start", 0, 5), not unless "it wants deletes" and "watch_no_delete")
  box.delete "a"
  deliver { deleted("a", 5) }
end)

trips("event repeated or out of order", function()
  box.filled()
  watch(2)
  if even_if "one batch has them out of order" then return deliver { B, A } end
  if even_if "one batch has it twice" then return deliver { A, A } end
  deliver { A }
  if even_if "the watch is created again" then watch(0) end
  deliver { unless("it is the next", A, B) }
end)

trips("wrong watch event", function()
  box.filled()
  watch(2)
  deliver { written("a", unless("the value is right", "z", "x"), 2) }
end)

trips("previous value missing", function()
  box.filled()
  watch(0, not unless "it was not requested" and "watch_prev_kv")
  if unless "its own transaction had put the key" then
    box.write(api.txn({}, { put("d", "x"), api.delete("d", { range_end = "\0" }) }),
      { succeeded = true, results = { {}, { count = 1 } } })
    return deliver { written("d", "x", 5), deleted("d", 5) }
  end
  box.delete "a"
  if unless "it is compacted" then box.compact(5) end
  deliver { deleted("a", 5) }
end)

local GONE = after(deleted("a", 5), A.record)
for _, wrong in ipairs {
  deleted("a", 5, { value = "x" }), deleted("a", 5, { version = 1 }), deleted("a", 5, { create_revision = 2 }),
  deleted("a", 5, { lease = 7 }), { previous = with(A.record, { version = 0 }) },
  { previous = with(A.record, { key = "b" }) },
} do
  trips("malformed event", function()
    box.filled()
    watch(0, "watch_prev_kv")
    box.delete "a"
    deliver { unless("it is right", with(GONE, wrong), GONE) }
  end)
end

trips("malformed event", function()
  box.filled()
  watch(2, nil, unless "a proxy has merged watches")
  if even_if "it only lacks its version" then return deliver { written("a", "x", 2, { version = 0 }) } end
  deliver({ A }, { revision = unless("the header has no revision", unless("the header is as new", 1, 2), 0) })
end)

trips("watch canceled early…by a compaction", function()
  box.filled()
  box.compact(3)
  local confirm = create(unless("it needs an older revision", 3, 2))
  if not unless "the watch is not confirmed" then confirm {} end
  deliver({}, { compact_revision = unless("it is refused for another reason", 3, -1) })
end)

trips("current watch canceled", function()
  box.filled()
  watch(2, nil, unless "a proxy lags behind")
  deliver { A, unless("it lacks an event", B, nil) }
  box.compact(3)
  deliver({}, { compact_revision = 3 })
end)

trips("watch canceled early…without a request", function()
  box.filled { is_lossy = true }
  local reply = create(0, nil, unless "a proxy has lost its own")
  reply {}
  if unless "the client has asked for it" then box.send { kind = "watch_cancel", watch = 1 } end
  if unless "it concerns an earlier attempt" then watch(5) end
  if unless "a member restarts where loss is permitted" then box.restart(2) end
  reply { status = unless("there is no leader", "canceled", "no_leader"), revision = unless("the stream ends", 4, 0) }
end)

local function put_and_delete(key)
  box.write(api.txn({}, { put(key, "x"), api.delete(key, { range_end = "\0" }) }),
    { succeeded = true, results = { {}, { count = 1 } } })
end

trips("incomplete revision…the put", function()
  box.filled()
  watch(0, unless "it ignores puts" and "watch_no_put")
  put_and_delete "d"
  deliver { deleted("d", 5) }
end)

trips("event repeated or out of order", function()
  box.filled()
  watch(0)
  local removal = api.delete("c", { range_end = "\0" })
  box.write(api.txn({}, { removal, put("c", "x"), removal }),
    { succeeded = true, results = { { count = 1 }, {}, { count = 1 } } })
  deliver { deleted("c", 5), written("c", "x", 5),
    unless("it repeats the delete", written("c", "x", 5), deleted("c", 5)) }
end)

trips("previous value missing…the put", function()
  box.filled()
  watch(0, "watch_prev_kv")
  put_and_delete "c"
  local event = written("c", "x", 5, { create_revision = 4, version = 2 })
  deliver { unless("the put has it", event, after(event, C.record)), deleted("c", 5) }
end)

trips("missed event", function()
  box.filled()
  if even_if "the cluster is restored" then box.restore() end
  local first = create(0)
  box.put("d", "x")
  if unless "that confirms an attempt which the client has replaced" then watch(0) end
  first { revision = 4 }
  box.put("e", "x")
  deliver { written("e", "x", 6) }
end)

trips("missed event", function()
  box.filled()
  watch(unless("it starts later", 2, 3))
  for id = 2, 2100 do box.send { kind = "watch_cancel", watch = id } end -- Only closed watches are forgotten.
  deliver { B }
end)

trips("watch stalled…confirmation", function()
  box.filled()
  create(0)
  may_owe_nothing()
  for _ = 1, 31 do
    wait(1)
    box.read "z"
  end
end)

trips("watch stalled…no fault occurred", function()
  box.filled()
  local owner = unless("the client is an application's", box.CLIENT, check.observed_client "a1")
  box.send({ kind = "watch_create", revision = 2, op = get "a" }, 2, owner) {}
  local reader = { members = unless("its member is down", 3, 1), limit_ns = unless("the time is up", 99, 9) * SECOND }
  box.final_round(reader)
  for m = 1, 2 do box.read("z", nil, m) end
  wait(31)
  for _ in ipairs(box.final_round(reader)) do box.send(get "z", 2, owner) {} end -- The checkers test its connection.
end)
