-- The leader fails. The end of a run restarts or resumes it.
local common = require "common"

scenario "the leader crashes" {
  seeds = common.SEEDS, intends = common.MAY_DEMAND_NOTHING,
  run = function(c)
    local leader, rest = common.begin(c), c:followers()
    common.kill { leader }
    common.expect_service(c, rest)
  end,
}

scenario "the leader pauses" {
  seeds = common.SEEDS, intends = common.MAY_DEMAND_NOTHING,
  run = function(c)
    local leader, rest = common.begin(c), c:followers()
    leader:pause()
    common.expect_service(c, rest)
    leader:resume()
    sleep(E)
  end,
}

scenario "a lease outlasts its leader, then expires" {
  needs = { "leases", "failover", "replication" }, seeds = common.SEEDS,
  run = function(c)
    local leader, rest = common.begin(c), c:followers()
    local client = c:client { endpoints = rest, timeout = E }
    local owner = c:client { endpoints = rest }
    local lease, granted = owner:grant(math.ceil(4*E)), now()
    expect(lease and owner:put("leased", unique_value "v", { lease = lease }))
    common.kill { leader }
    repeat sleep(E / 4) until client:get("leased") == nil or now() > granted + 30*E
    record("lease_life", now() - granted)
  end,
}
