-- SPDX-License-Identifier: Apache-2.0
-- Transactions, logs, sets, queues, counters and banks. Each case returns the function that checks its history.
local count

local function begin(model)
  count = 0
  check.txns_new(model)
end

-- A transaction begins, by default in a session of its own. The returned function completes it.
local function invoke(steps, more)
  count = count + 1
  local slot = check.txns_invoke(with({ id = count, session = count }, more), steps)
  return function(outcome, lacks_result) check.txns_complete(slot, outcome or "ok", not lacks_result and steps) end
end

local function perform(steps, more) invoke(steps, more)() end

local function checked(level, options, rank)
  return function() return check.txns_check(options or {}, level, rank) end
end

local function append(key, value, offset)
  return { kind = "append", key = key, value = value, has_offset = offset ~= nil, offset = offset }
end

local function read(key, values, offsets) return { kind = "read", key = key, values = values, offsets = offsets } end
local function poll(values, offsets) return { kind = "poll", key = 1, values = values, offsets = offsets } end
local function final(member) return { is_final = true, member = member or "m1" } end

-- The edges of each class by Adya's definitions, and the strongest level that permits it.
for _, class in ipairs {
  { "G0", { "ww", "ww" } },
  { "G1c", { "wr", "ww" }, "strong-read-uncommitted" },
  { "G-single", { "rw", "ww" }, "strong-read-committed" },
  { "G-nonadjacent", { "rw", "wr", "rw", "wr" }, "parallel-snapshot-isolation" },
  { "G2-item", { "rw", "rw" }, "strong-snapshot-isolation" },
} do
  for suffix, level in pairs { [""] = "serializable", ["-process"] = "strong-session-serializable",
    ["-realtime"] = "strict-serializable" } do
    trips(class[1] .. suffix .. ":", function()
      begin "list_append"
      local size = #class[2] + (suffix == "" and 0 or 1)
      local txns, observer = {}, {}
      for slot = 1, size do txns[slot] = {} end

      -- Each edge has a key of its own.
      for key, edge in ipairs(class[2]) do
        local from, to = txns[key], txns[key % size + 1]
        if key == 1 and unless "one edge is reversed" then from, to = to, from end
        table.insert(from, edge == "rw" and read(key, {}) or append(key, 1))
        table.insert(to, edge == "wr" and read(key, { 1 }) or append(key, 2))
        if edge == "ww" then table.insert(observer, read(key, { 1, 2 })) end
      end

      -- With a suffix, the last transaction ends before the first begins. All others overlap.
      local ends, session = {}, suffix == "-process" and { session = 0 }
      for slot = 2, size - 1 do ends[#ends + 1] = invoke(txns[slot]) end
      ends[#ends + 1] = invoke(txns[size], session)
      if suffix ~= "" then table.remove(ends)() end
      perform(txns[1], session)
      for _, finish in ipairs(ends) do finish() end
      if #observer > 0 then perform(observer) end

      if suffix ~= "" and unless "the level ignores that order" then return checked "serializable" end
      return checked(class[3] and unless "the level permits it" and class[3] or level)
    end)
  end
end

trips("unexpected:", function()
  begin "list_append"
  perform { append(1, 1) }
  perform { read(1, { unless("it was written", 2, 1) }) }
  return checked "serializable"
end)

trips("duplicate-elements:", function()
  begin "log"
  perform { append(1, 7, 0) }
  perform { read(1, { 7, 7 }) }
  return checked(nil, { is_at_least_once = unless "delivery is at least once" })
end)

trips("lost-write:", function()
  begin "set"
  perform { append(1, 1) }
  invoke { append(1, 2) }(unless "its outcome is unknown" and "unknown")
  perform({ read(1, { 1 }) }, final())
  return checked()
end)

trips("lost-write:…nobody polled it", function()
  begin "log"
  invoke { append(1, 8, 1) }
  invoke { append(1, 7, unless("its offset is unknown", unless("no consumer got that far", 0, 2), nil)) }(
    unless "it was aborted" and "failed")
  perform { poll({ 8 }, { 1 }) }
  return checked(nil, { is_consumed = not unless "consumers have not finished" })
end)

trips("G1a:", function()
  begin "list_append"
  invoke { append(1, 1) }(unless("its outcome is unknown", "failed", "unknown"))
  perform { read(1, { 1 }) }
  return checked "read-committed"
end)

trips("dirty-update:", function()
  begin "list_append"
  invoke { append(1, 1) }(unless("its outcome is unknown", "failed", "unknown"))
  perform { append(1, 2) }
  perform { read(1, { 1, 2 }) }
  return checked("read-committed", {}, 1) -- The read that shows it is a G1a, which is more severe.
end)

trips("replica-divergence:", function()
  begin "set"
  invoke { append(1, 1) }
  perform({ read(1, { 1 }) }, final())
  perform({ read(1, unless("both have it", {}, { 1 })) }, final "m2")
  return checked()
end)

trips("incompatible-order:", function()
  begin "list_append"
  for value = 1, 2 do perform { append(1, value) } end
  perform { read(1, { 1, 2 }) }
  perform { read(1, unless("it is a prefix", { 2 }, { 1 })) }
  return checked "read-committed"
end)

trips("inconsistent-offsets:", function()
  begin "log"
  perform { append(1, 7, 0) }
  invoke { append(1, 8, unless("the offsets differ", 0, 1)) }(unless "one was aborted" and "failed")
  perform { poll({ 7 }, { 0 }) }
  return checked()
end)

trips("reordered:", function()
  begin "queue"
  local finish = invoke { append(1, 7) }
  if not unless "the first may have taken effect later" then finish() end
  perform { append(1, 8) }
  for value = 8, 7, -1 do perform { poll { value } } end
  return checked(nil, { is_fifo = not unless "the queue keeps no order" })
end)

trips("G1b:", function()
  begin "list_append"
  perform { append(1, 1), append(unless("the second append has another key", 1, 2), 2) }
  perform { read(1, { 1 }) }
  return checked(unless("the level permits it", "read-committed", "read-uncommitted"))
end)

trips("future-read:", function()
  begin "list_append"
  perform(unless("it appends first", { read(1, { 1 }), append(1, 1) }, { append(1, 1), read(1, { 1 }) }))
  perform { read(1, { 1 }) }
  return checked "read-committed"
end)

trips("precommitted-read:", function()
  begin "log"
  local steps = { append(1, 7, 0), poll({ 7 }, { 0 }) }
  if unless "another transaction has sent it" then perform { table.remove(steps, 1) } end
  perform(steps)
  return checked()
end)

trips("lost-update:", function()
  begin "list_append"
  perform { read(1, {}), append(1, 1) }
  perform { read(1, unless("it reads the first", {}, { 1 })), append(1, 2) }
  return checked(unless("the level permits it", "cursor-stability", "read-committed"))
end)

trips("internal:", function()
  begin "list_append"
  perform { append(1, 1) }
  perform { append(1, 2), read(1, { 1, unless("it sees its own append", nil, 2) }) }
  return checked "serializable"
end)

trips("stale-read:", function()
  begin "set"
  for value = 1, 2 do perform { append(1, value) } end
  perform { read(1, { 1 }) }
  perform({ read(1, { 1, 2 }) }, final())
  return checked(unless("reads may be stale", "linearizable", "serializable"))
end)

local CONSUMER = { session = 0 }

for words, offset in pairs { ["poll-skip:"] = 2, ["nonmonotonic-poll:"] = 0 } do
  trips(words, function()
    begin "log"
    for value = 0, 2 do perform { append(1, value, value) } end
    if unless "the server may move the consumer" then
      invoke({ { kind = "subscribe", key = 1 } }, CONSUMER)(even_if "that subscription has failed" and "failed")
    end
    invoke({ poll({ 0 }, { 0 }) }, CONSUMER)(unless "the first poll was aborted" and "failed")
    if unless "it seeks" then perform({ { kind = "seek", key = 1 } }, CONSUMER) end
    if unless "the reply to a poll is lost" then invoke({ poll() }, CONSUMER)("unknown", true) end
    if even_if "the reply to a read is lost" then invoke({ read(1) }, CONSUMER)("unknown", true) end
    if unless "it was assigned another key" then
      perform({ { kind = "assign", key = even_if("that was the same key", 2, 1) } }, CONSUMER)
    end
    local next = unless("it goes on in order", offset, 1)
    perform({ poll({ next }, { next }) }, not unless "another consumer polls" and CONSUMER)
    return checked()
  end)
end

trips("counter-bounds:", function()
  begin "counter"
  perform { append(0, 2) }
  invoke { append(0, 3) }(unless("an addition's outcome is unknown", "failed", "unknown"))
  perform { read(0, { even_if("the value is too low", 5, 1) }) }
  return checked()
end)

for words, balances in pairs { ["wrong-total:"] = { 6, 5 }, ["negative-balance:"] = { -1, 11 } } do
  trips(words, function()
    begin "bank"
    perform { append(0, 5, 1) }
    perform { read(0, unless("the balances are possible", balances, { 0, 10 }), { 0, 1 }) }
    return checked(nil, { has_total = true, total = 10 })
  end)
end

-- Each of these occurs on two keys, and is then described once and counted twice.
for _, row in ipairs {
  { "G1b", "list_append", { { append(1, 1), append(1, 2) }, { read(1, { 1 }) } }, { read(1, { 1, 2 }) } },
  { "future-read", "list_append", { { append(1, 1) }, { read(1, { 1, 2 }), append(1, 2) } }, { read(1, { 1 }) } },
  { "incompatible-order", "list_append",
    { { append(1, 1) }, { append(1, 2) }, { read(1, { 1, 2 }) }, { read(1, { 2 }) } }, { read(1, { 1 }) } },
  { "internal", "list_append", { { append(1, 1) }, { read(1, { 1 }), read(1, {}) } }, { read(1, { 1 }) } },
  { "internal", "list_append", { { append(1, 1) }, { append(1, 2), read(1, {}) } },
    { append(1, 2), read(1, { 1, 2 }), append(1, 3) } },
  { "duplicate-elements", "log", { { append(1, 7, 0) }, { poll({ 7 }, { 1 }) } }, { poll({ 7 }, { 0 }) } },
  { "precommitted-read", "log", { { append(1, 7, 0) }, { append(1, 8, 1), poll({ 7, 8 }, { 0, 1 }) } },
    { append(1, 8, 1), poll({ 7 }, { 0 }) } },
  { "reordered", "log", { { append(1, 7, 1) }, { poll({ 7 }, { 1 }) }, { append(1, 8, 0) } }, { append(1, 8, 2) } },
  { "poll-skip", "log", { { append(1, 7, 0), append(1, 8, 1), append(1, 9, 2) }, { poll({ 7, 9 }, { 0, 2 }) } },
    { poll({ 7, 8 }, { 0, 1 }) } },
  { "duplicate-elements", "queue", { { append(1, 7) }, { poll { 7, 7 } } }, { poll { 7 } } },
  { "reordered", "queue", { { append(1, 7) }, { append(1, 8) }, { poll { 8, 7 } } }, { poll { 7, 8 } } },
} do
  trips(row[1] .. ":…(1 of 2)", function()
    begin(row[2])
    local txns = with(row[3], unless "the last transaction is right" and { [#row[3]] = row[4] })
    for key = 1, 2 do
      for _, txn in ipairs(txns) do
        local steps = {}
        for slot, step in ipairs(txn) do steps[slot] = with(step, { key = key }) end
        perform(steps)
      end
    end
    return checked(even_if("the level is spelt as in SQL", "read-atomic", "READ_ATOMIC"), { is_fifo = true })
  end)
end

trips("negative-balance:…(1 of 2)", function()
  begin "bank"
  for _ = 1, 2 do perform { read(0, { -1, 11 }, { 0, 1 }) } end
  return checked(nil, { allows_negative_balances = unless "accounts may be overdrawn" })
end)

trips("G-single:", function()
  begin "list_append"
  perform { append(1, 1), append(2, 1) }
  perform { read(1, { 1 }), read(2, unless("it sees both appends", {}, { 1 })) }
  perform { read(1, { 1 }), read(2, { 1 }) }
  return checked "read-atomic"
end)

trips("stale-read:…only the later one", function()
  begin "set"
  perform { append(1, 9) }
  local finish, first = invoke { read(1, { 2, 9 }) }, invoke { append(1, 1) }
  local overlaps = unless "the additions overlap"
  if not overlaps then first() end
  perform { append(1, 2) }
  if overlaps then first() end
  finish()
  return checked "linearizable"
end)

trips("stale-read:…the opposite (1 of 2)", function()
  begin "set"
  for key = 1, 2 do
    for value = 1, 3 do invoke { append(key, value) } end
    local finish = invoke { read(key, { 1, 3 }) }
    perform { read(key, unless("one read contains the other", { 2, 3 }, { 1, 2, 3 })) }
    finish()
  end
  return checked "linearizable"
end)

trips("stale-read:…reached offset 1 without it (1 of 2)", function()
  begin "log"
  for key = 1, 2 do
    local offset = unless("the missing message has no known offset", unless("it comes later", 0, 2), nil)
    local from = unless "the read begins after it" and { has_offset = true, offset = even_if("it begins there", 1, 0) }
    local ends = { invoke { append(key, 7, offset) }, invoke { append(key, 8, 1) } }
    perform { with(read(key, { 8 }, { 1 }), from) }
    for _, finish in ipairs(ends) do finish() end
  end
  return checked "linearizable"
end)

trips("stale-read:…lacks it", function()
  begin "log"
  for offset = 0, 1 do perform { append(1, offset, offset) } end
  local finish = invoke { append(1, 2, 2) }
  local overlaps = unless "the read overlaps the send"
  if not overlaps then finish() end
  perform { with(read(1, { 1 }), { has_offset = true, offset = 1 }) }
  if overlaps then finish() end
  return checked "linearizable"
end)

trips("reordered:", function()
  begin "queue"
  for value = 7, 8 do perform { append(1, value) } end
  if unless "a lost dequeue may have taken the first" then invoke { poll() }("unknown", true) end
  perform { poll { 8 } }
  local is_growing = unless "the first may still turn out lost"
  if not is_growing then perform { poll { 7 } } end
  return checked(nil, { is_fifo = true, is_at_least_once = true, is_growing = is_growing })
end)

trips("counter-bounds:", function()
  begin "counter"
  perform { append(0, 2) }
  perform { read(0, { 2 }) }
  invoke { read(0, { 9 }) }("ok", unless "the read has no result")
  return checked()
end)
