-- A follower loses power. The leader's next request for its version never ends, and its shutdown waits for that.
-- See reports/stop-beside-silent-peer.md.
scenario "a leader stops while a follower is off" {
  seeds = 2, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    sleep(5*s)
    local leader = c:leader()
    c:followers()[1]:power_off()
    sleep(5*s) -- The leader asks every 4 s.
    leader:stop()
    sleep(30*s)
    expect(not leader.alive, "a member exits after SIGTERM")
  end,
}
