-- A new leader makes its lessor primary only after it has lost its role again. As a follower, it then revokes leases
-- whose renewals it never sees. See reports/promotion-after-demotion.md.
scenario "a leader steps down while it promotes its lessor" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local leader, m = c:leader(), c:followers()[1]
    at("before:func lease.(*lessor).Promote", { member = m, nth = 1, hold = 3*s }, function() end)
    expect(c:move_leader(m))
    c:isolate(m)
    c:await_leader { other_than = m }
    c:heal()
    sleep(4*s)
    local client = c:client { endpoints = leader }
    local lease = assert(client:grant(3*s))
    expect(client:put("k", "v", { lease = lease }))
    lease:auto(true)
    sleep(5*s)
  end,
}
