-- Ongaro's bug in single-server changes (raft-dev, 2015): a new leader must commit an entry of its own term before it
-- changes the membership. Otherwise its change may compete with one of its predecessor.
scenario "a new leader's early change of membership" {
  cluster = { members = 5, strict_reconfig = false, commit_interval = 0 },
  network = { tcp = false }, -- Raft's own model has single messages, and no store.
  run = function(c)
    c:await_converged()
    local old = c:leader()
    local heir, a, b, d = table.unpack(c:followers())
    local index = old.last_index + 1

    -- Only the heir gets the first change.
    c:inject("drop", { type = "MsgApp", on = old, to = { a, b, d } })
    expect(not c:remove_member(d, { within = E / 2 }))
    expect(heir.last_index == index)
    old:crash()

    -- The heir leads, and is asked for a second change while it cannot commit.
    c:inject("campaign", { on = heir })
    local acknowledgements = c:inject("hold", { type = "MsgAppResp", to = heir })
    expect(c:await_leader() == heir)
    expect(not c:remove_member(old, { within = E / 2 }))
    expect(heir.commit < index, "the first change is still pending")

    acknowledgements:undo()
    expect(c:client { endpoints = heir }:put("k", "v"))
  end,
}
