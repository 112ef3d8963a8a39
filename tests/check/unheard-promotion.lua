-- etcd#12359 while a cluster grows. The leader commits a promotion, and fails before the others hear of
-- that. Two of the three voters are alive and hold the entry, but they never elect a leader.
scenario "the leader fails just after it has committed a promotion" {
  seeds = 2, intends = { "no_quorum" }, cluster = { members = 2 },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local leader, voter = c:leader(), c:followers()[1]
    local learner = assert(c:add_member { learner = true })
    sleep(6*s)
    voter:disk { stall = 400*ms }
    spawn(function() sleep(200*ms); c:cut(leader, { voter, learner }) end)
    local before = leader.commit
    spawn(function() c:promote(learner) end)
    sleep(800*ms)
    expect(leader.commit > before, "the promotion has committed")
    leader:power_off()
    leader:wipe()
    c:heal()
  end,
}
