-- A watch has been told that it is current at a revision. After a snapshot, it is canceled as compacted at that
-- revision. Found by mit-pdos/etcd-grove.
local common = require "common"

scenario "a member with a current watch installs a snapshot" {
  seeds = 2, cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m, client = c:followers()[1], c:client { endpoints = c:leader() }
    local watch, revision = c:client { endpoints = m }:watch("quiet"), nil
    for i = 1, 5 do revision = client:put("busy", i) end
    sleep(300*ms)
    watch:progress()
    eventually(function() return watch.revision == revision end)

    c:isolate(m)
    expect(client:compact(revision))
    common.force_snapshot(c, m)
    c:client():put("quiet", "v")
    sleep(3*s)
  end,
}
