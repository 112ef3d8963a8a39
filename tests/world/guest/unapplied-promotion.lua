-- The leader fails for good while the other voter logs a promotion. A core that uses a change as soon as it is in
-- the log then has two of three voters, although no survivor has applied the promotion.
scenario "the leader fails before any survivor has applied a promotion" {
  seeds = 3, intends = { "no_quorum" }, cluster = { members = 2 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local leader, voter = c:leader(), c:followers()[1]
    local learner = assert(c:add_member { learner = true })
    sleep(6*s)

    if param("voter_hears", true) then voter:disk { stall = 400*ms } else c:cut(leader, voter) end
    if param("learner_hears", false) then learner:disk { stall = 400*ms } else c:cut(leader, learner) end
    spawn(function() c:promote(learner) end)
    sleep(300*ms)
    leader:crash()
    leader:wipe()
    c:heal()
  end,
}
