-- The model with large values, many watches and many members.

-- Probing the peers takes seconds, whatever the election timeout.
scenario "nine members with short timeouts" {
  seeds = 5, cluster = { members = 9, heartbeat = 30*ms, election = 150*ms },
  network = { tcp = false },
  run = function(c)
    c:await_leader()
    expect(now() < 2*s)
  end,
}

-- The client recreates more watches at once than the link's queue holds.
scenario "thousands of watches resume" {
  seeds = 1, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli, watches = c:client(), {}
    for i = 1, 4200 do watches[i] = cli:watch("k" .. i) end
    cli:disconnect()
    sleep(15*s)
    expect(c:client():put("k1", "v"))
    expect(watches[1]:next { within = 15*s })
  end,
}

-- The entry takes 4 s per link, and heartbeats must pass it.
scenario "one large value on thin links" {
  seeds = 3, network = { tcp = false, latency = 20*ms, bandwidth = 250000 },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local term = leader.term
    c:client { endpoints = { leader } }:put("k", string.rep("x", 1000000))
    sleep(30*s)
    expect(c:await_leader().term == term, "no election")
  end,
}

-- The events are far larger than the initial flow-control window.
scenario "a large value reaches a hundred watches" {
  seeds = 2,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    sleep(8*s)
    local reader, watches = c:client { endpoints = { 1 } }, {}
    for i = 1, 100 do watches[i] = reader:watch("config") end
    expect(c:client():put("config", string.rep("x", 100000)))
    local began = now()
    for _, watch in ipairs(watches) do expect(watch:next { within = 60*s }) end
    expect(now() - began < 2*s, "an idle link without a limit carries 10 MB soon")
  end,
}

-- Each event of the busy key exceeds the initial window.
scenario "a quiet watch beside a busy one" {
  seeds = 6, cluster = { members = 1 }, network = { tcp = false, latency = { 58*ms, 62*ms } },
  run = function(c)
    c:await_healthy()
    sleep(8*s)
    local reader, writer = c:client(), c:client()
    reader:watch("busy")
    local quiet = reader:watch("quiet")
    spawn(function()
      for _ = 1, 300 do writer:async("put", "busy", string.rep("x", 70000)) sleep(50*ms) end
    end)
    sleep(2*s)
    expect(writer:put("quiet", "1"))
    local began = now()
    expect(quiet:next { within = 60*s })
    local waited = now() - began
    expect(waited < 5*s)
  end,
}

scenario "watches take turns on a saturated link" {
  seeds = 3, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    local reader, writer = c:client(), c:client()
    for _ = 1, 3 do reader:watch("busy") end
    local quiet = reader:watch("quiet")
    c:link(c[1], reader, { latency = 150*ms, window = 1*KiB })
    for i = 1, 100 do
      expect(writer:put(i == 30 and "quiet" or "busy", ("x"):rep(2*KiB)))
      sleep(30*ms)
    end
    expect(quiet:next { within = 1*ms }, "the event arrived while the other key was busy")
  end,
}

scenario "the default wait covers the bootstrap" {
  seeds = 3, cluster = { members = 5, heartbeat = 10*ms, election = 50*ms },
  network = { tcp = false },
  run = function(c) c:await_healthy() end,
}

scenario "more requests at once than a link's queue holds" {
  seeds = 2, cluster = { members = 1 }, network = { tcp = false, queue = 64 },
  run = function(c)
    local cli, calls = c:client(), {}
    for i = 1, 500 do calls[i] = cli:async("put", "k", i) end
    for _, call in ipairs(calls) do expect(call:await()) end
  end,
}

scenario "a restarted follower receives a large entry on a thin link" {
  seeds = 3, network = { tcp = false, bandwidth = 250000 },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    local cli = c:client { endpoints = { leader } }
    follower:crash()
    expect(cli:put("k", ("x"):rep(500000)))
    follower:restart()
    c:await_converged { within = 10*s }
    expect(cli:put("k", "v"))
    c:await_converged { within = 5*s }
    expect(c:leader() == leader)
  end,
}
