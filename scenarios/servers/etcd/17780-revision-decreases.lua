-- A compaction removes the newest revision, a deletion, and the member crashes before it records that.
-- https://github.com/etcd-io/etcd/issues/17780
local common = require "common"

scenario "a member crashes during a compaction" {
  seeds = 30,
  cluster = { members = 1, compaction_batch = 2 },
  run = function(c)
    common.crash_in_compaction(c)
    c:client():get("a")
  end,
}
