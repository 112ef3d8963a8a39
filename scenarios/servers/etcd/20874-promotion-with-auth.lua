-- A follower forwards a promotion to the leader without the client's token, and retries until the request times out.
-- The operator's client then tries the next member. https://github.com/etcd-io/etcd/pull/20874
scenario "a learner is promoted while authentication is enabled" {
  seeds = 10,
  cluster = { auth = true },
  network = { latency = 20*ms }, -- The follower retries without a backoff.
  run = function(c)
    c:await_healthy()
    sleep(5.2*s) -- etcd refuses an addition until its peers have been connected for 5 s.
    local learner = assert(c:add_member { learner = true })
    sleep(1*s)
    local sent = now()
    expect(c:promote(learner) and now() - sent < 5*s, "a healthy cluster accepts a valid promotion")
  end,
}
