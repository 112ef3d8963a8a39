-- The leader of two voters commits its own removal, and exits a second later. If no message with that commit index has
-- reached the other voter by then, that voter waits for ever for the old leader's vote.
scenario "the last voter misses the commit of the leader's removal" {
  seeds = 2, tolerance = "exceeded", cluster = { members = 2 },
  run = function(c)
    c:await_healthy()
    local old, heir = c:leader(), c:followers()[1]
    sleep(6*s) -- etcd refuses a removal until its members have been connected for 5 s.

    -- The cut falls between the arrival of the entry and that of its acknowledgement.
    c:link(heir, old, { latency = 300*ms })
    local removal = old.last_index + 1
    spawn(function() local _ = c:remove_member(old, { within = 2*s }) end)
    eventually(function() return heir.last_index >= removal end, { every = 10*ms })
    c:cut(old, heir)
    eventually(function() return not old.alive end)

    -- The removed machine stays away, or its kernel would retransmit the commit index.
    sleep(20 * E)
    expect(heir.role == "leader", "the last voter leads")
  end,
}
