scenario "a backlog leaves at the restored bandwidth" {
  network = { tcp = true, bandwidth = 100*MiB },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    c:link(leader, follower, { bandwidth = 1000 })
    expect(c:client { endpoints = leader }:put("k", ("x"):rep(500000)))
    sleep(500*ms)
    expect(follower.applied < leader.applied)

    c:link(leader, follower, { bandwidth = 100*MiB })
    c:await_converged { within = 2*s }
  end,
}
