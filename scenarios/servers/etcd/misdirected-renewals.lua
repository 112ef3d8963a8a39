-- The leader's name leads to another member for a while. A follower keeps the connection that it opened meanwhile.
-- See reports/misdirected-renewals.md.
scenario "a follower forwards a renewal while the leader's name has a wrong address" {
  seeds = 4, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    local leader, follower, other = c:leader(), table.unpack(c:followers())
    local lease = assert(c:client { endpoints = follower, timeout = 1*s }:grant(300))

    c:dns(leader, { address = other })
    sleep(6*s) -- Go caches the hosts file for 5 s.
    lease:keepalive()
    c:dns(leader, true)

    sleep(param("idle", 0))
    c:audit { steps = { "serve" } }
  end,
}
