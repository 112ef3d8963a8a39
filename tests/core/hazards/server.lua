-- Surprising responses of an etcd server. Measurements are from etcd 3.4.23.

-- A restarted member publishes its name through the log before serving, so without a quorum it serves nothing.
scenario "server: who starts again without a quorum serves nobody" {
  needs = { "model" },
  tags = { "server", "restart" }, seeds = 10, tolerance = "exceeded",
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    expect(c:client():put("a", "1"))
    sleep(1*s)
    for _, m in ipairs(c:members()) do m:crash() end
    local m, rest = c[1], { c[2], c[3] }
    m:restart()
    sleep(5*s)
    expect(m.alive, "the member is running")
    local there = c:client { endpoints = { m }, timeout = 5*s }
    expect(there:get("a", { serializable = true }) == false,
      "serializable reads fail until the member has published itself")
    expect(there:status(m) == false, "status requests fail until the member has published itself")
    choose(rest):restart()
    eventually(function() return there:get("a", { serializable = true }) == "1" end, { within = 20*s })
  end,
}

-- Only a newly elected leader attributes a timeout to a leader failure.
scenario "server: what a timeout is called" {
  needs = { "model" },
  tags = { "server", "timeout" }, seeds = 10, tolerance = "exceeded",
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local function ask(m)
      local _, err = c:client { endpoints = { m }, timeout = 60*s }:put("k", "v")
      return err and err.code
    end
    expect(not ask(leader))
    sleep(1*s)
    local answers = {}
    leader:pause()
    for _, m in ipairs(c:followers()) do
      spawn(function() answers[m] = ask(m) end)
    end
    local new = c:await_leader { other_than = leader, within = 20*s }
    sleep(8*s)
    for _, m in ipairs(c:members()) do
      if m ~= leader then
        expect(answers[m] == nil or answers[m] == (m == new and "timeout, leader failed" or "timeout"),
          "the timeout names its cause; got " .. tostring(answers[m])
            .. " at " .. (m == new and "the new leader" or "its follower"))
      end
    end
    sometimes("the new leader reports a leader failure", answers[new] == "timeout, leader failed")
    leader:resume()
    sleep(1*s)
    -- A leaderless member returns a plain timeout.
    local lonely = c:leader()
    for _, m in ipairs(c:followers()) do m:crash() end
    expect(ask(lonely) == "timeout", "a leaderless member returns a plain timeout")
    expect(not c:client { endpoints = { lonely } }:alarms(), "listing alarms needs a quorum")
  end,
}

-- A transaction is served locally only if it asks for that, with serializable reads.
scenario "server: transactions that are as old as their member" {
  tags = { "server", "txn" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local m = choose(c:followers())
    local cli, there = c:client { endpoints = { c:leader() } }, c:client { endpoints = { m }, timeout = 3*s }
    expect(cli:put("k", "old"))
    eventually(function() return there:get("k", { serializable = true }) == "old" end, { within = 5*s })
    c:isolate(m)
    expect(cli:put("k", "new"))
    local answer = there:txn { compare = { { "k", "value", "=", "old" } } }
    expect(not answer, "a transaction that only compares needs a quorum")
    answer = there:txn { success = { { "get", "k", { serializable = true } } } }
    expect(answer and answer.succeeded, "a serializable transaction is served locally")
    expect(not there:txn { success = { { "get", "k" } } }, "a linearizable transaction needs a quorum")
    c:heal()
  end,
}

-- A write during a leadership transfer fails definitely and is not retried.
scenario "server: a write is dropped while leadership is handed over" {
  needs = { "model" },
  tags = { "server", "transfer" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local cli = c:client { endpoints = { leader } }
    expect(cli:put("a", "1"))
    sleep(1*s)
    local to = c:followers()[1]
    to:pause()
    spawn(function() c:move_leader(to) end)
    sleep(300*ms)
    local ok, err = cli:put("x", "1")
    expect(not ok and err.code == "raft proposal dropped" and not err.unknown, "the write fails with a definite error")
    to:resume()
    sleep(3*s)
    expect(c:client():get("x") == nil, "the dropped write has no effect")
  end,
}

-- The health check counts a new voter or learner as down.
scenario "server: nobody is added while one of three is down" {
  needs = { "model" },
  tags = { "server", "membership" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    sleep(6*s)
    local down = c:followers()[1]
    down:crash()
    sleep(2*s)
    for _, learner in ipairs { true, false } do
      local ok, err = c:add_member { learner = learner, start = false, within = 3*s }
      expect(not ok and err.code == "unhealthy cluster", learner and "no learner" or "no voter")
    end
    down:restart()
    sleep(7*s)
    expect(c:add_member { learner = true }, "a healthy cluster accepts a learner")
  end,
}

-- Expired leases are revoked sixteen per commit. Measured: 237 leases in 4.6 s with 100 ms syncs.
scenario "server: many leases end at once" {
  tags = { "server", "lease" }, seeds = 5,
  cluster = { members = 3 },
  disk = { sync = 100*ms },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    local grants, cli = {}, c:client()
    for i = 1, 237 do grants[i] = cli:async("grant", 10) end
    for i = 1, 237 do expect(grants[i]:await()) end
    c:await_applied(c:leader().commit, { within = 5*s }) -- Each member responds from its local state.
    local first
    eventually(function()
      local count = #cli:leases()
      if count < 237 then first = first or now() end
      return count == 0
    end, { within = 60*s, every = 50*ms })
    record("revoked_in", now() - first)
    expect(now() - first > 237 // 16 * 100*ms, "revocations are rate-limited")
  end,
}

-- A leader has at most sixteen revocations in flight. Those lost with its term must not count against that limit.
scenario "server: a leader loses its revocations, and leads again" {
  tags = { "server", "lease" }, seeds = 5,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local first = c:await_leader { within = 10*s }
    local grants, cli = {}, c:client { endpoints = first }
    for i = 1, 20 do grants[i] = cli:async("grant", 3) end
    for i = 1, 20 do expect(grants[i]:await()) end

    sleep(1*s)
    at("before:send MsgApp", { member = first, nth = 1 }, function() c:isolate(first) end)
    c:await_leader { other_than = first, within = 20*s }
    sleep(10*s)
    c:heal()
    c:await_healthy()
    expect(c:move_leader(first))

    expect(c:client():grant(3))
    sleep(40*s) -- The lease checker demands its end, although the cluster is idle.
  end,
}

-- "Too many requests" applies only to requests that go through the log.
scenario "server: a member that lags refuses writes alone" {
  needs = { "model" },
  tags = { "server", "overload" }, seeds = 5,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader { within = 10*s }
    local m = choose(c:followers())
    m:slow(20000, "apply")
    c:load { clients = 50, rate = 6000, mix = { put = 1 }, endpoints = { leader } }
    local there = c:client { endpoints = { m }, timeout = 2*s }
    eventually(function()
      local _, why = there:put("k", "v")
      return why and why.code == "too many requests"
    end, { within = 20*s })
    expect(there:get("k", { serializable = true }) ~= false, "a serializable read is served")
    expect(there:status(m), "a status request is served")
    m:slow(1, "apply")
  end,
}
