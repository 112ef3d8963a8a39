-- A member must store two changes of membership with the commit index that came with them. Otherwise, after a
-- restart, it wins an election among the three original voters, while the leader of all five keeps committing.
scenario "a member restarts two changes behind" {
  seeds = 5, checks = { ["catch-up"] = false },
  cluster = { members = 3, strict_reconfig = false },
  run = function(c)
    c:await_healthy()
    local leader, victim, voter = c:leader(), c:followers()[1], c:followers()[2]
    c:isolate(victim)
    local side = { leader }
    for _ = 1, 2 do
      local added = assert(c:add_member { learner = true })
      eventually(function() return c:promote(added) end)
      table.insert(side, added)
    end
    c:heal()
    eventually(function() return victim.applied == leader.applied end)

    victim:crash()
    c:partition(side, { victim, voter })
    c:client { endpoints = leader }:put("k", "majority")
    victim:restart()
    sleep(8 * E)
    c:heal()
  end,
}
