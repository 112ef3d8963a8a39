-- After its member installs a snapshot, a watch on a future revision gets earlier events.
-- https://github.com/etcd-io/etcd/issues/20221
local common = require "common"

scenario "a watch waits for a future revision during a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local follower = c:followers()[1]
    local client = c:client { endpoints = follower }
    client:watch("k", { rev = 100 })
    common.force_snapshot(c, follower)
    sleep(300*ms)
    client:put("k", "early")
    sleep(300*ms)
  end,
}
