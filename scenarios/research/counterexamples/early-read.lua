-- Section 8 of the Raft paper: a new leader's commit index may lag behind its predecessor's until its first own entry
-- is committed. A read before that could miss an acknowledged write.
scenario "a read before the new leader's first commit" {
  cluster = { commit_interval = 0 },
  network = { tcp = false }, -- Raft's own model has single messages, and no store.
  run = function(c)
    c:await_converged()
    local old, heir = c:leader(), c:followers()[1]
    local index = old.last_index + 1

    -- The followers get the write, but never hear that it is committed.
    c:inject("drop", { on = old, where = function(message) return message.commit >= index end })
    expect(c:client { endpoints = old }:put("k", "v"))
    eventually(function() return heir.last_index == index end)
    old:crash()

    -- Heartbeats confirm the new leader, but its first entry is not acknowledged.
    c:inject("campaign", { on = heir })
    local acknowledgements = c:inject("hold", { type = "MsgAppResp", to = heir })
    expect(c:await_leader() == heir)
    local read = c:client { endpoints = heir }:async("get", "k")
    sleep(E / 2)
    expect(heir.commit < index, "the read has met a leader with an old commit index")

    acknowledgements:undo()
    expect(read:await() == "v")
  end,
}
