-- SPDX-License-Identifier: Apache-2.0
-- Stores without revisions, as clients see them.
local api, box = require "requests", require "box"
local get, put = api.get, api.put

local STALE_READS = { guarantees = "durability store lease" }

local function written(options, lease)
  box.begin(options)
  box.revision = 0
  if lease then box.grant(lease) end
  box.send(put("a", "x", { lease = lease and api.LEASE })) {}
end

local function read(value, m) box.read("a", value and { key = "a", value = value }, m) end
local function swap(old, new) return api.txn({ { key = "a", target = "value", value = old } }, { put("a", new) }) end

local function run_unobserved()
  check.unobserved_client(true)
  check.unobserved_client(false)
end

trips("not linearizable…read", function()
  written()
  if unless "a delete is in flight" then box.send(api.delete "a") end
  if unless "an unobserved client writes the key" then check.unobserved_prefix("a") end
  if unless "an unobserved client has run" then run_unobserved() end
  if unless "another cluster answers" then box.cluster = 8 end
  box.send(put("A", "x")) {}
  box.send(get("A", { range_end = "z", limit = unless("a limit cuts the range", 2, 1),
    flags = unless "it is serializable" and "serializable" })) { result = api.found { key = "A", value = "x" } }
end)

trips("not linearizable…found no value", function()
  written({ is_lossy = unless "the scenario permits loss" }, unless "the key had a lease" and 1)
  wait(2)
  box.cluster = 8
  read "x"
  read "x"
  read(nil)
end)

trips("not linearizable…found something other than", function()
  written()
  if unless "an unobserved client writes the key" then check.unobserved_prefix("a") end
  local reply
  if unless "another cluster answers" then
    box.cluster = 8
    box.read "z"
    reply = unless "a read overlaps the swap" and box.send(swap("x", "y"))
    if reply or even_if "a read has shown the value" then read "x" end
  end
  reply = reply or box.send(swap(unless("it expects another value", "x", "w"), "y"))
  reply {}
end)

trips("not linearizable…also found it", function()
  written()
  local first, second = box.send(swap("x", unless("the first keeps the value", "y", "x"))), box.send(swap("x", "z"), 2)
  first { result = { succeeded = not unless "the first is refused" } }
  second { result = { succeeded = true } }
end)

trips("not linearizable", function()
  written()
  local guard = { key = unless("the guard is on another key", "a", "b"), target = "value", value = "w",
    relation = unless("the guard is an inequality", "equal", "not_equal") }
  box.send(api.txn({ guard }, { put("a", "y"), get "a", api.txn() })) { result = { succeeded = true } }
end)

trips("not linearizable…found \"z\"", function()
  written()
  if unless "an unobserved client may have written the expected value" then run_unobserved() end
  read "x"
  box.send(swap(unless("the swap expects the present value", "w", "x"), "z"))
  read "z"
end)

trips("acknowledged write lost: client", function()
  written(STALE_READS)
  if not unless "faults still occur" then box.final_round() end
  read(nil)
  if unless "a later final read has it" then read "x" end
end)

trips("acknowledged write lost: after the restore", function()
  written()
  local is_backup_older = unless "the backup precedes the write"
  if is_backup_older then check.backup_taken "backup" end
  box.send(put("a", "y")) {}
  if not is_backup_older then check.backup_taken "backup" end

  for m = 1, 3 do check.down(m) end
  box.restart(1)
  check.restoring(1)
  check.backup_restored(unless("no backup has returned that file", "backup", "other"))
  box.read "probe"
  read(unless("the key has the later value", "x", "y"))
end)

trips("members disagree…after all faults healed", function()
  written(STALE_READS)
  box.send(put("a", "y"))
  box.final_round { members = 3 }
  if unless "a client still writes the key" then box.send(put("a", "x")) {} end
  for _ = 1, 2 do
    read "x"
    read("y", unless("one member gives both values", 2, 1))
    wait(unless("the grace period has not passed", 31, 29))
  end
end)

trips("lease ended early", function()
  written(STALE_READS, 100)
  if unless "a delete is in flight" then box.send(api.delete "a") end
  if not unless "the read may be stale" then box.final_round() end
  wait(unless("the grace period has not passed", 31, 29))
  local reply = box.send(get "a")
  if unless "the key is put meanwhile" then box.send(put("a", "y", { lease = api.LEASE })) {} end
  reply {}
end)

trips("key deleted after it left its lease", function()
  written(nil, 5)
  box.send(put("a", "y", { lease = unless "the second put names the lease too" and api.LEASE })) {}
  if unless "a delete is in flight" then box.send(api.delete "a") end
  wait(even_if("the lease is revoked instead", 6, 0))
  if even_if "the lease is revoked instead" then box.send(api.lease "revoke") {} end
  read(unless "the key is still there" and "y")
end)

trips("acknowledged a write of \"x\"", function()
  written()
  box.send(swap("w", "y")) {}
  box.send(swap("w", "v"))
  box.send(swap(unless("it expects the present value", "w", "x"), "z")) { result = { succeeded = true } }
end)

trips("acknowledged a write of \"y\"", function()
  written()
  box.send(swap("x", "y")) { result = { succeeded = true } }
  if even_if "a swap of the new value is refused" then return box.send(swap("y", "z")) {} end
  box.send(swap(unless("it expects the new value", "w", "y"), "z")) { result = { succeeded = true } }
end)

trips("durability: not linearizable", function()
  written(STALE_READS)
  if unless "a put is in flight" then box.send(put("b", "x")) end
  box.final_round()
  box.read("b", { key = "b", value = "x" })
end)

for _, row in ipairs { { "on m2", 2 }, { "on m1", 999 }, { "on m1", 2, "server contract" } } do
  trips("not linearizable: client 1's read of \"a\" " .. row[1], function()
    written { observations = row[3] }
    box.send(get "a") { member_id = row[2], result = unless "it has the value" and api.found { value = "x" } }
  end)
end

trips("has \"y\" on m3, but \"x\" on m1", function()
  written(STALE_READS)
  box.send(put("a", "y"))
  if unless "an unobserved client writes the key" then check.unobserved_prefix("a") end
  if unless "an unobserved client runs" then check.unobserved_client(true) end
  box.final_round { members = 7 }

  for _ = 1, 2 do -- The checkers ask each member for its own copy, one at a time.
    for _ = 1, 4 do
      local m = tonumber(table.concat(check.final_round({ members = 7 }, true)):match "%d")
      if m then read(m == 3 and unless("the copies are equal", "y", "x") or "x", m) end
    end
    wait(31)
  end
  box.final_round { members = 7 }
end)

trips("members disagree", function()
  written(unless "reads are linearizable, so copies do not matter" and { off = "history" } or STALE_READS)
  box.send(put("a", "y"))
  wait(unless("m3 has run for long, so it will never serve its copy", 0, 31))
  box.final_round { members = 7 }
  for m = 1, 3 do read("x", m) end
  for m = 1, unless("only one member serves its own copy", 2, 1) do
    check.final_round({ members = 7 }, true)
    read("x", m)
  end
  check.final_round({ members = 7 }, true)
  if #box.final_round { members = 7 } == 0 then return end

  read("y", 3) -- The checkers have waited for m3.
  wait(31)
  read "x"
end)
