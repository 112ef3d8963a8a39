-- A member leads for a moment, and hands its role over. If its lessor stayed primary, it would revoke the lease.
scenario "a former leader revokes no lease" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    sleep(param("tenure", 0))
    c:move_leader(c:followers()[1])
    c:await_healthy()

    local client = c:client { endpoints = c:leader() }
    local lease = client:grant(3*s)
    lease:auto(true)
    sleep(5*s)
    expect(false, "the catalogue is asked")
  end,
}
