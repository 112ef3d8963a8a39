-- A minority fails for good after a member has missed changes of membership. One of the others can win an election, so
-- the final checks demand a leader (core/raft/README.md §1.11).

-- Without PreVote, the absent member raises its term. It asks only the old voters, so the new one never hears of that.
scenario "the only possible leader is unknown to a candidate with a higher term" {
  seeds = 20, cluster = { members = 3, pre_vote = false, strict_reconfig = false },
  network = { tcp = false },
  run = function(c)
    c:await_converged()
    local leader, absent, replaced = c:leader(), table.unpack(c:followers())
    c:isolate(absent)
    local added = assert(c:add_member { learner = true })
    eventually(function() return c:promote(added) end)
    expect(c:remove_member(replaced))
    sleep(20 * E)

    for _, m in ipairs { leader, replaced } do
      if m.alive then m:power_off() end
      m:wipe()
    end
    c:heal()
  end,
}
