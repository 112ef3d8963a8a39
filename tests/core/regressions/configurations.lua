-- Correct runs in unusual configurations, on which no checker may fire.

-- A leader steps down after its own election timeout, not its followers'.
scenario "the leader has the old timeouts and is cut off" {
  seeds = 5,
  cluster = { heartbeat = 500*ms, election = 5*s, member = { [3] = { heartbeat = 100*ms, election = 1*s } } },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    if c:leader() ~= c[3] then expect(c:move_leader(c[3])) end
    sleep(30*s)
    expect(c:leader() == c[3])
    c:isolate(c[3])
    c:await_leader { other_than = c[3] }
  end,
}

-- Each member raises a TTL to its own minimum, which is no divergence of their stores.
scenario "a short lease while one member has longer timeouts" {
  seeds = 3,
  cluster = { member = { [3] = { heartbeat = 500*ms, election = 5*s } } },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli = c:client { endpoints = { 1 } }
    local lease = cli:grant(5)
    lease:auto(true)
    for i = 1, 300 do expect(cli:put("agent", i, { lease = lease })) end
  end,
}

-- Connecting and writing through a follower takes 3.6 s, so some calls must time out.
scenario "a deadline shorter than the path" {
  seeds = 3, cluster = { heartbeat = 1*s, election = 10*s }, network = { tcp = false, latency = 450*ms },
  intends = { "failed_requests" },
  run = function(c)
    c:await_healthy()
    sleep(60*s)
    for _ = 1, 10 do c:client { timeout = 3*s }:put("a", "b") end
  end,
}

-- Writes wait for a place in the pipeline.
scenario "a narrow pipeline" {
  seeds = 4, cluster = { max_inflight = 4, max_message = 4*KiB }, network = { tcp = false, latency = 20*ms },
  run = function(c)
    c:await_healthy()
    sleep(5*s)
    c:load { clients = 18, value = 5000, mix = { put = 1 } }
    sleep(10*s)
  end,
}

-- Requests wait for the CPU.
scenario "members on small boards" {
  seeds = 3, cpu = { request = 2*ms, message = 0.5*ms, entry = 0.5*ms },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    c:load { clients = 16 }
    sleep(10*s)
  end,
}

for _, change in ipairs { { "raised", 1*s, 5*s }, { "lowered", 5*s, 1*s } } do
  local verb, before, after = table.unpack(change)
  scenario("timeouts are " .. verb .. " member by member") {
    seeds = 5, cluster = { election = before, snapshot_entries = 5 }, arms = { "steady", "lease", "store" },
    network = { tcp = false },
    run = function(c)
      for _, m in ipairs(c:members()) do
        c:await_healthy()
        expect(c:client():grant(1))
        m:crash()
        m:restart { election = after }
        c:await_healthy()
        if c:leader() ~= m then expect(c:move_leader(m)) end
        for _, through in ipairs(c:members()) do expect(c:client { endpoints = { through } }:grant(1)) end
        sleep(40*s)
        expect(#c:client():leases() == 0)
        c:isolate(m)
        c:await_leader { other_than = m }
        c:heal()
        sleep(1*s)
      end
    end,
  }
end

scenario "a backup with a short lease is restored under a longer timeout" {
  seeds = 2, cluster = { members = 1 },
  network = { tcp = false },
  run = function(c)
    local lease = c:client():grant(2)
    local backup = c:backup(c[1])
    c[1]:crash()
    c[1]:restart { election = 5*s }
    c[1]:crash()
    c:restore(backup, { members = { c[1] } })
    expect(c:client():lease(lease.id):keepalive() == 8)
  end,
}

scenario "a ping timeout shorter than the round trip" {
  seeds = 3, cluster = { heartbeat = 500*ms, election = 5*s }, network = { tcp = false, latency = 100*ms },
  intends = { "failed_requests" },
  run = function(c)
    local cli = c:client { keepalive = { every = 1*s, least = 1*s, timeout = 100*ms }, reconnect = 1*s }
    for _ = 1, 20 do
      sleep(5*s)
      cli:put("k", "v")
    end
  end,
}

scenario "a run ends with a minute of queued requests" {
  seeds = 2, cluster = { members = 1, election = 300*ms }, cpu = { request = 50*ms },
  network = { tcp = false },
  intends = { "failed_requests" },
  run = function(c)
    c:await_healthy()
    c:load { rate = 300 }
    sleep(5*s)
  end,
}

scenario "clients saturate a slow CPU" {
  seeds = 3, cpu = { request = 50*ms, message = 2*ms, entry = 5*ms },
  network = { tcp = false },
  intends = { "failed_requests" },
  run = function(c)
    c:await_healthy()
    sleep(10*s)
    c:load { clients = 150, timeout = 4*s }
    sleep(20*s)
  end,
}
