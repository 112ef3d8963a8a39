-- After its member installs a snapshot, a watch starts again from its first revision.
-- https://github.com/etcd-io/etcd/issues/15271
local common = require "common"

scenario "a watch's member catches up by snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local follower = c:followers()[1]
    local client = c:client { endpoints = follower }
    client:watch("k")
    for i = 1, 3 do expect(client:put("k", i)) end
    common.force_snapshot(c, follower)
    sleep(500*ms)
  end,
}
