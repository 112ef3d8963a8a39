-- A leader whose log has failed is elected again, and saves the new epoch without its history. README.md has the
-- analysis.
scenario "the leader's disk fails one sync, and then loses power" {
  seeds = 16, seeds_per_boot = 16,
  cluster = { ordered_names = true },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local client = c:client { endpoints = leader, timeout = 2*s }
    expect(client:put("k", "old"))
    c:end_boot()
    leader:disk { stall = 100*ms, error = { sync = 1 } }
    expect(client:put("k", "new"), "the followers are a quorum")
    sleep(150*ms)
    leader:disk { error = { sync = 0 } }
    at("after:syscall rename currentEpoch", { member = leader, nth = 1 }, function() leader:power_off() end)
    sleep(E)
    if not leader.alive then leader:restart() end
    c:await_healthy()
  end,
}
