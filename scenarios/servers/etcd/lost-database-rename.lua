-- A member renames the database of a snapshot to `db`, and does not sync that directory. Closing the old database then
-- stores the snapshot's consistent index in it. If a power loss undoes the rename, the member takes the old file for
-- current, and serves it. See reports/lost-database-rename.md.
local common = require "common"

local OPEN = system_name():find "^etcd 3%.[45]%." and "etcdserver.openSnapshotBackend" or "storage.OpenSnapshotBackend"

scenario "a member loses power after it has installed a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5, strict_names = true },
  run = function(c)
    c:await_healthy()
    local m, is_held = c:followers()[1], false
    common.leave_behind(c, m)
    m:crash() -- Its old connections could still deliver the entries.
    m:restart { snapshot_entries = 1000 }
    -- The bug needs no hold. It makes all earlier names durable, so that only this rename can be lost.
    at("before:func " .. OPEN, { member = m, nth = 1, hold = 60*s }, function() is_held = true end)
    c:heal()
    eventually(function() return is_held end)
    sleep(60.5*s)
    m:power_off()
    m:restart()
    c:client { endpoints = m }:get("filler")
  end,
}
