-- The network partitions the members. Clients still reach both sides.
local common = require "common"

scenario "the leader is on the majority side" {
  needs = { "replication" }, seeds = common.SEEDS, intends = common.MAY_DEMAND_NOTHING,
  run = function(c)
    local leader = common.begin(c)
    local rest, cut = c:majority(), c:minority()
    if #cut == 0 then rest, cut = { leader }, c:followers() end -- Two members can only split evenly.
    c:isolate(cut)
    common.expect_service(c, rest)
  end,
}

scenario "the leader is on the minority side" {
  needs = { "replication" }, seeds = common.SEEDS, intends = common.MAY_DEMAND_NOTHING,
  run = function(c)
    local leader, rest = common.begin(c), c:followers()
    c:isolate(leader)
    common.expect_service(c, rest)
  end,
}
