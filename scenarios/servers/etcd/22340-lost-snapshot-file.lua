-- A member renames the database that it has received, and records the snapshot in its WAL without syncing that
-- directory. After a power loss the record refers to a file that is gone, and the member cannot start.
-- The file system must not order directory changes: with `ordered_names = true` the scenario holds. #22314 fixes it.
-- https://github.com/etcd-io/etcd/issues/22340
local common = require "common"

scenario "a member loses power after it has received a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    common.leave_behind(c, m)
    local is_off = false
    at("receive MsgSnap", { member = m, nth = 1 }, function()
      -- The first sync is for the snapshot's record, and the second for the commit index that makes it count.
      at("after:syscall fdatasync /wal/", { member = m, nth = 2 }, function()
        m:power_off()
        is_off = true
      end)
    end)
    c:heal()
    eventually(function() return is_off end)
    m:restart()
    sleep(1*s)
  end,
}
