-- SPDX-License-Identifier: Apache-2.0
-- Calls with a right and a wrong result by etcd's API, for both checkers of replies.
-- The store has the records A, B and C.
local api = require "requests"
local get, put, delete, found = api.get, api.put, api.delete, api.found
local A, B, C = api.record("a", "x", 2), api.record("b", "y", 3), api.record("c", "w", 4)

local rows = {}
local function add(name, call, right, wrong, events)
  rows[#rows + 1] = { name, call = call, right = right, wrong = wrong, events = events }
end

local function all(more) return get("a", with({ range_end = "\0" }, more)) end
local function page(...) return with(found(...), { count = 3, more = true }) end
local function bare(record) return with(record, { value = "" }) end

for field, wrong in pairs { key = "b", value = "z", version = 2, create_revision = 1, mod_revision = 3, lease = 9 } do
  add("a record's " .. field, get "a", found(A), found(with(A, { [field] = wrong })))
end
add("a negative version", get "a", found(A), found(with(A, { version = -1 })))
add("a past revision", get("b", { revision = 2 }), found(), found(B))
add("the present revision", get("c", { revision = 4 }), found(C), found())
add("keys only", all { flags = "keys_only" }, found(bare(A), bare(B), bare(C)), found(bare(A), bare(B)))
add("a count", all { flags = "count_only", limit = 1 }, { count = 3 }, { count = 2 })
add("a limit", all { limit = 2 }, page(A, B), with(page(A, B), { more = false }))
add("a limit that cuts nothing", all { limit = 3 }, found(A, B, C), page(A, B, C))
add("descending keys", all { sort_order = "descend" }, found(C, B, A), found(B, C, A))
add("descending keys with a limit", all { sort_order = "descend", limit = 1 }, page(C), page(B))
add("sorted values", all { sort_target = "value", sort_order = "ascend" }, found(C, A, B), found(A, B, C))
add("the newest key", all { sort_target = "mod", sort_order = "descend", limit = 1 }, page(C), page(A))
add("a sorted range", get("a", { range_end = "c", sort_target = "version" }), found(A, B), found(A, C))
add("an empty sorted range", get("d", { range_end = "e", sort_order = "descend" }), found(), { count = 1 })
add("a sorted count", all { sort_order = "descend", flags = "count_only" }, { count = 3 }, { count = 4 })

local REPLACED = { api.written("a", "z", 5, { version = 2, create_revision = 2 }) }
add("a put", put("a", "z"), {}, found(A), REPLACED)
add("a previous value", put("a", "z", { flags = "prev_kv" }), found(A), {}, REPLACED)
add("a new key", put("d", "z", { flags = "prev_kv" }), {}, found(api.record("d", "x", 4)), { api.written("d", "z", 5) })
add("a delete", delete("a", { range_end = "c" }), { count = 2 }, { count = 3 },
  { api.deleted("a", 5), api.deleted("b", 5) })

for _, guard in ipairs {
  { true, { key = "a", target = "value", value = "x" } },
  { true, { key = "a", target = "value", relation = "not_equal", value = "y" } },
  { false, { key = "a", target = "value", relation = "less", value = "x" } },
  { false, { key = "d", target = "value", relation = "not_equal", value = "x" } },
  { true, { key = "a", range_end = "c", target = "mod", relation = "less", number = 4 } },
  { false, { key = "a", range_end = "d", target = "create", relation = "less", number = 4 } },
  { true, { key = "d", range_end = "e", target = "version", number = 0 } },
  { false, { key = "a", target = "lease", relation = "greater", number = 0 } },
} do
  add("a guard on the " .. guard[2].target, api.txn { guard[2] }, { succeeded = guard[1] },
    { succeeded = not guard[1] })
end

for relation, value in pairs { less = "y", greater = "w" } do
  add("a value that is " .. relation,
    api.txn({ { key = "a", target = "value", relation = relation, value = value } }, { get "a" }),
    { succeeded = true, results = { found(A) } }, { succeeded = true, results = { found() } })
end

return rows
