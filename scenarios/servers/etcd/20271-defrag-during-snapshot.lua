-- A defragmentation renames its copy of the old database over the one that a snapshot has just installed.
-- After a restart, the member serves the old data to linearizable reads.
-- https://github.com/etcd-io/etcd/issues/20271
local common = require "common"

scenario "a member is defragmented while it installs a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    common.leave_behind(c, m)
    m:disk { sync = { 20*ms, 60*ms } }
    at("after:syscall fsync /snap/tmp", { member = m, nth = 1 }, function()
      spawn(function()
        sleep(random(0, 0.1))
        m:defrag()
      end)
    end)
    c:heal()
    c:await_healthy()
    sleep(1*s)
    for i = 1, 3 do c:client():put("after" .. i, i) end
    sleep(500*ms)
    m:crash()
    m:restart()
  end,
}
