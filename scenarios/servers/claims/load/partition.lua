-- The network partitions the members. Clients still reach both sides.
local common = require "common"

scenario "the leader is on the majority side" {
  needs = { "replication" }, seeds = common.SEEDS,
  run = function(c)
    common.begin(c)
    local rest = c:majority()
    c:isolate(c:minority())
    common.expect_service(c, rest)
  end,
}

scenario "the leader is on the minority side" {
  needs = { "replication" }, seeds = common.SEEDS,
  run = function(c)
    local leader, rest = common.begin(c), c:followers()
    c:isolate(leader)
    common.expect_service(c, rest)
  end,
}
