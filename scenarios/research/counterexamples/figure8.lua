-- Figure 8 of the Raft paper: an entry of an earlier term is not committed just because a majority has it.
scenario "figure 8" {
  cluster = { members = 5, max_message = 1, commit_interval = 0 },
  network = { tcp = false }, -- Raft's own model has single messages, and no store.
  run = function(c)
    expect(c:client():put("a", "b"))
    c:await_converged()
    local s1 = c:leader()
    local s2, s3, s4, s5 = table.unpack(c:followers())
    local index, term = s1.last_index + 1, s1.term

    c:inject("drop", { type = "MsgApp", to = { s1, s3, s4, s5 } }) -- (a) Only s2 gets the entry of s1.
    c:client { endpoints = s1 }:async("put", "k", "v")
    eventually(function() return s2.last_index == index end)
    s1:crash()

    c:inject("campaign", { on = s5 }) -- (b) s5 leads, and keeps another entry at that index to itself.
    c:inject("drop", { type = "MsgApp", on = s5 })
    c:await_leader()
    sleep(E / 2)
    s5:crash()

    c:heal() -- (c) s1 leads again. s3 gets the old entry, but none of the new term.
    c:inject("campaign", { on = s1 })
    c:inject("drop", { type = "MsgApp", to = s4 })
    c:inject("drop", { type = "MsgApp", to = s3, where = function(message) return message.to.last_index >= index end })
    s1:restart()
    eventually(function() return s3:term_at(index) == term end)
    sleep(E / 2)
    s1:crash()

    c:heal() -- (d) s5 leads again, and overwrites the entry that a majority had.
    c:inject("campaign", { on = s5 })
    s5:restart()
    eventually(function() return s3:term_at(index) ~= term end)
  end,
}
