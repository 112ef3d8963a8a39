-- A member saves a snapshot of its own after it has saved a newer one from the leader. 3.7 restarts from the last
-- snapshot in its WAL, not from the newest, and finds a gap. See reports/snapshots-out-of-order.md.
local common = require "common"

local SAVE = system_name():find "^etcd 3%.[45]%." and "etcdserver.(*storage).SaveSnap" or "storage.(*storage).SaveSnap"

scenario "a member's own snapshot is saved after one from the leader" {
  seeds = 10,
  cluster = { snapshot_entries = 10 },
  run = function(c)
    c:await_healthy()
    local m, client, is_held = c:followers()[1], c:client { endpoints = c:leader() }, false
    at("before:func " .. SAVE, { member = m, nth = 1, hold = 8*s }, function() is_held = true end)
    repeat expect(client:put("k", "v")) until is_held
    common.force_snapshot(c, m)
    sleep(1*s)
    expect(c:client():put("k", "after"))
    sleep(200*ms)
    m:crash()
    m:restart()
    sleep(1*s)
  end,
}
