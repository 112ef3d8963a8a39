-- The options that turn off the built-in core's likeness to etcd, and what it keeps beside TCP.

scenario "commit_interval = 0 makes store commits free" { cluster = { commit_interval = 0 },
  run = function(c)
    c:await_healthy()
    local follower = c:followers()[1]
    follower:disk { sync = 200*ms }
    local load = c:load { endpoints = follower, rate = 3, clients = 3, mix = { put = 1 } }
    sleep(10*s)
    load:stop()
    expect(load.p50 < 400*ms)
  end,
}

scenario "datagrams flow as soon as a cut heals" { network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    c:isolate(follower)
    sleep(8*s)
    c:heal()
    eventually(function() return follower.leader == leader end, { within = 200*ms })
  end,
}

scenario "Raft's messages are still duplicated on request" {
  run = function(c)
    c:await_healthy()
    local sent, received = 0, 0
    at("after:send MsgHeartbeat", {}, function() sent = sent + 1 end)
    at("after:receive MsgHeartbeat", {}, function() received = received + 1 end)
    c:network { duplicate = 1 }
    sleep(3*s)
    expect(sent > 10 and received > 1.8 * sent)
  end,
}

scenario "Raft's messages are still reordered on request" {
  run = function(c)
    c:await_healthy()
    local newest, is_reordered = 0, false
    at("after:receive MsgApp", { member = c:followers()[1] }, function(_, point)
      is_reordered = is_reordered or point.index < newest
      newest = math.max(newest, point.index)
    end)
    c:network { reorder = 0.5, latency = { 1*ms, 30*ms } }
    c:load { rate = 300, clients = 20, mix = { put = 1 } }
    sleep(1*s)
    expect(is_reordered)
  end,
}

scenario "a snapshot brings the leader's free space along" { cluster = { snapshot_entries = 20, catchup_entries = 1 },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    local cli = c:client { endpoints = leader }
    follower:crash()
    for _ = 1, 10 do expect(cli:put("k", string.rep("x", 100*KiB))) end
    expect(cli:put("k", "small"))
    expect(cli:compact(leader.revision))
    sleep(1*s)
    for _ = 1, 50 do expect(cli:put("k", "small")) end
    follower:restart()
    c:await_converged()
    expect(follower.database >= 1000*KiB and follower.database == leader.database)
  end,
}

-- The first renewal waits for its timeout, which ends in the next fault-free period. `prompt` must allow those behind
-- it that long, and no longer: the mutant stream-stalls never serves them.
scenario "renewals wait behind one that was lost" {
  network = { tcp = false }, cluster = { election = 500*ms, heartbeat = 50*ms },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    local cli = c:client { endpoints = follower }
    sleep(100*ms)
    local long, short = cli:grant(30*s), cli:grant(4*s)
    c:cut(follower, leader)
    long:auto(true)
    short:auto(true)
    sleep(20*ms)
    c:heal()
    sleep(12*s)
    expect(long:alive() and not short:alive())
    for _ = 1, 5 do cli:grant(10*s):auto(true) end
    sleep(10*s)
  end,
}

scenario "TCP slows a client down where a full queue would break its connection" {
  cluster = { members = 1 }, network = { queue = 16 },
  run = function(c)
    local cli, puts = c:client(), {}
    expect(cli:put("k", "v"))
    c[1]:pause()
    for i = 1, 50 do puts[i] = cli:async("put", "k", tostring(i)) end
    sleep(1*s)
    c[1]:resume()
    expect(#puts == 50)
    for _, put in ipairs(puts) do expect(put:await()) end
  end,
}

-- A new voter's wait is longer than 30 of these election timeouts.
for _, is_awaited in ipairs { true, false } do
  scenario("the deadlines allow for a new voter's wait, " .. (is_awaited and "in the script" or "at the end")) {
    cluster = { members = 1, election = 50*ms, heartbeat = 5*ms },
    run = function(c)
      expect(c:client():put("k", "v"))
      local m = assert(c:add_member { start = is_awaited })
      if not is_awaited then c:start(m) end
    end,
  }
end

scenario "with datagrams, a new voter joins at once and the log grows on demand" {
  cluster = { members = 1 }, network = { tcp = false },
  run = function(c)
    c:await_healthy()
    expect(c:add_member { within = 1*s })
    expect(c[1].disk_used < 1*MiB)
  end,
}
