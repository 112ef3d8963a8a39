-- Situations in which the built-in core once flattered. Each must hold on it and on etcd, with default settings.

-- etcd 3.4 ends its clients' streams as soon as it stops, and reconnects to a silent peer after 5 s.
local since_3_5 = system_name():find "^etcd 3%.4%." and function() return function() end end or scenario

local function with_followers(c)
  c:await_healthy()
  return c:leader(), c:followers()
end

local function record_lost(leases)
  for _, lease in ipairs(leases) do record("lost_share", lease:alive() and 0 or 1) end
end

since_3_5 "a connection waits for its retransmission after a cut" { seeds = 1,
  run = function(c)
    local _, followers = with_followers(c)
    local load = c:load { endpoints = followers[1], rate = 4, mix = { put = 1 }, timeout = 2*s }
    sleep(1*s)
    c:isolate(followers[1])
    sleep(8*s)
    c:heal()
    local healed, before = now(), load.ok
    eventually(function() return load.ok > before end)
    record("first_write_time", now() - healed)
  end,
  expect = { { of = "first_write_time", stat = "min", min = 4*s },
             { of = "first_write_time", stat = "max", max = 7*s } },
}

scenario "a renewal waits for a leader that hangs" { seeds = 1,
  run = function(c)
    local leader, followers = with_followers(c)
    local leases = {}
    for i = 1, 8 do
      leases[i] = c:client { endpoints = followers[i % 2 + 1] }:grant(5*s)
      leases[i]:auto(true)
      sleep(250*ms)
    end
    leader:pause()
    sleep(6*s)
    leader:resume()
    sleep(3*s)
    record_lost(leases)
  end,
  expect = { { of = "lost_share", stat = "mean", min = 0.3 } },
}

scenario "only a renewal on an idle connection waits for a leader without power" { seeds = 1,
  run = function(c)
    local leader, followers = with_followers(c)
    local leases = {}
    for i = 1, 8 do
      leases[i] = c:client { endpoints = followers[i % 2 + 1] }:grant(8*s)
      leases[i]:auto(true)
      sleep(300*ms)
    end
    leader:power_off()
    sleep(12*s)
    record_lost(leases)
  end,
  expect = { { of = "lost_share", stat = "mean", min = 0.1, max = 0.5 } },
}

scenario "store commits block the apply" { seeds = 1,
  run = function(c)
    local _, followers = with_followers(c)
    followers[1]:disk { sync = 200*ms }
    local load = c:load { endpoints = followers[1], rate = 3, clients = 3, mix = { put = 1 } }
    sleep(10*s)
    load:stop()
    record("median_latency", load.p50)
  end,
  expect = { { of = "median_latency", stat = "min", min = 600*ms },
             { of = "median_latency", stat = "max", max = 2*s } },
}

scenario "an addition that reaches a removed leader is lost" { seeds = 2,
  run = function(c)
    local leader = with_followers(c)
    sleep(6*s)
    expect(c:remove_member(leader))
    local began = now()
    expect(c:add_member())
    record("add_time", now() - began)
  end,
  expect = { { of = "add_time", stat = "max", min = 13*s, max = 17*s } },
}

scenario "renewals do not wait for a removed leader" { seeds = 2,
  run = function(c)
    local leader, followers = with_followers(c)
    local leases = {}
    for i = 1, 6 do
      leases[i] = assert(c:client { endpoints = followers[i % 2 + 1] }:grant(6*s))
      leases[i]:auto(true)
      sleep(1*s + 1/3)
    end
    expect(c:remove_member(leader))
    sleep(10*s)
    for _, lease in ipairs(leases) do expect(lease:alive()) end
  end,
}

for _, row in ipairs { { "a watch", 8*s }, { "a lease", 8*s }, { "an idle client", 1*s } } do
  local kind, expected = row[1], row[2]
  since_3_5("a leader with " .. kind .. " stops") { seeds = 1,
    run = function(c)
      local leader = with_followers(c)
      local cli = c:client { endpoints = leader, timeout = 500*ms }
      expect(cli:put("k", "v"))
      if kind == "a watch" then cli:watch("k") end
      if kind == "a lease" then cli:grant(30*s):auto(true) end
      sleep(1*s)
      local began = now()
      leader:stop()
      sleep(200*ms)
      expect(cli:get("k") == false, "a member that stops refuses new requests")
      eventually(function() return not leader.alive end)
      expect(math.abs(now() - began - expected) < 300*ms)
    end,
  }
end

since_3_5 "a member that stops still serves its watches" { seeds = 1,
  run = function(c)
    local leader, followers = with_followers(c)
    local watch = c:client { endpoints = followers[1] }:watch("k")
    sleep(500*ms)
    followers[1]:stop()
    sleep(3*s)
    expect(c:client { endpoints = leader }:put("k", "late"))
    expect(watch:next { within = 1*s }.value == "late")
  end,
}

since_3_5 "no put fails while a follower stops" { seeds = 1, disk = { sync = 20*ms },
  run = function(c)
    local _, followers = with_followers(c)
    local cli, calls = c:client(), {}
    for i = 1, 200 do
      calls[i] = cli:async("put", "k" .. i, "v")
      if i == 60 then followers[1]:stop() end
      sleep(3*ms)
    end
    expect(#calls == 200)
    for _, call in ipairs(calls) do expect(call:await()) end
  end,
}

scenario "a client's watches share one member" { seeds = 1,
  run = function(c)
    local _, followers = with_followers(c)
    local cli, watches = c:client { endpoints = followers }, {}
    sleep(500*ms)
    for i = 1, 4 do watches[i] = cli:watch("k") end
    sleep(500*ms)
    followers[1]:pause()
    expect(c:client { endpoints = followers[2] }:put("k", "v"))
    local heard = 0
    for _, watch in ipairs(watches) do heard = heard + (watch:next { within = 300*ms } and 1 or 0) end
    expect(heard == 0 or heard == #watches)
    followers[1]:resume()
  end,
}

scenario "the client sends at most 2 MiB" { seeds = 1, cluster = { members = 1, max_request = 10*MiB },
  run = function(c)
    c:await_healthy()
    local value = string.rep("x", 2*MiB + 1)
    local ok, err = c:client():put("k", value)
    expect(ok == false and err.code == "request too large" and not err.unknown)
    expect(c:client { max_send = 3*MiB }:put("k", value))
  end,
}

scenario "a sort comes before the limit" { seeds = 1, cluster = { members = 1 },
  run = function(c)
    local cli = c:client()
    for i, value in ipairs { "e", "b", "d", "a", "c" } do expect(cli:put("p/" .. i, value)) end
    expect(cli:range("p/", nil, { prefix = true, limit = 2, sort = "value" })[1].value == "a")
  end,
}

scenario "a wiped member of two does not bring the quorum back" { seeds = 1, cluster = { members = 2 },
  tolerance = "exceeded",
  run = function(c)
    local leader, followers = with_followers(c)
    local cli, second = c:client { endpoints = leader }, followers[1]
    for i = 1, 20 do expect(cli:put("k", tostring(i))) end
    second:crash()
    second:wipe()
    c:bootstrap { only = { second }, member = { [second.id] = { state = "existing" } } }
    sleep(5*s)
    expect(not c:remove_member(second, { within = 20*s }))
    expect(not second.alive)
  end,
}

scenario "a client gives up on a machine without power after 3 s" { seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    c[1]:power_off()
    local cli = c:client { timeout = 20*s }
    local put = cli:async("put", "k", "v")
    sleep(7.5*s) -- The first attempt to connect would wait until 15 s for its next SYN.
    c[1]:restart()
    local restarted = now()
    expect(put:await())
    expect(now() - restarted < 5*s)
  end,
}

scenario "a single renewal waits for a leader" { seeds = 1,
  run = function(c)
    local leader, followers = with_followers(c)
    local lease = c:client { endpoints = followers[1] }:grant(60*s)
    leader:crash()
    followers[2]:crash()
    sleep(4*s)
    spawn(function()
      sleep(4*s)
      leader:restart()
    end)
    expect(lease:keepalive())
  end,
}

-- A moment after its election, the followers have sent it their announcements, which they repeat only after 7 s.
for _, row in ipairs { { "at its election", 0, 0, 5*s }, { "1 ms after its election", 1*ms, 6*s, 8*s } } do
  local moment, delay, least, most = table.unpack(row)
  scenario("the first leader crashes " .. moment) { seeds = 1,
    run = function(c)
      local leader = c:await_leader()
      if delay > 0 then sleep(delay) end
      leader:crash()
      local crashed, cli = now(), c:client { timeout = 1*s }
      eventually(function() return cli:put("k", "v") end)
      record("first_write_time", now() - crashed)
    end,
    expect = { { of = "first_write_time", stat = "max", min = least, max = most } },
  }
end

since_3_5 "a renewal waits for its member's store commit" { seeds = 1,
  run = function(c)
    local _, followers = with_followers(c)
    local lease = c:client { endpoints = followers[1] }:grant(60*s)
    c:load { endpoints = followers[2], rate = 5, mix = { put = 1 } }
    followers[1]:disk { sync = 1.5*s }
    sleep(5*s)
    for _ = 1, 4 do
      local sent = now()
      expect(lease:keepalive())
      record("renewal_time", now() - sent)
      sleep(700*ms)
    end
  end,
  expect = { { of = "renewal_time", stat = "max", min = 4*s, max = 6*s } },
}

since_3_5 "a connection that survives a long cut waits for its retransmission" { seeds = 1,
  run = function(c)
    local leader, followers = with_followers(c)
    c:load { endpoints = leader, rate = 5, mix = { put = 1 } }
    sleep(1*s)
    c:isolate(followers[1])
    sleep(130*s)
    c:heal()
    local healed, commit = now(), leader.commit
    eventually(function() return followers[1].commit >= commit end, { within = 2*min })
    record("catch_up_time", now() - healed)
  end,
  expect = { { of = "catch_up_time", stat = "median", min = 70*s, max = 100*s } },
}

scenario "a deposed leader forwards the writes that waited during its pause" { seeds = 1,
  run = function(c)
    local leader = with_followers(c)
    local cli, puts = c:client { endpoints = leader, timeout = 4*s }, {}
    expect(cli:put("k", "v"))
    leader:pause()
    for i = 1, 5 do puts[i] = cli:async("put", "k" .. i, "v") end
    sleep(3*s)
    leader:resume()
    for _, put in ipairs(puts) do record("served_share", put:await() and 1 or 0) end
  end,
  expect = { { of = "served_share", stat = "mean", min = 0.6 } },
}

for _, row in ipairs { { 1, 7*s }, { 3, 14*s } } do
  local members, wait = row[1], row[2]
  since_3_5(("a new voter that a cluster of %d needs waits for each live peer"):format(members)) { seeds = 1,
    cluster = { members = members, strict_reconfig = false },
    run = function(c)
      local _, followers = with_followers(c)
      if followers[1] then followers[1]:crash() end
      local began = now()
      expect(c:add_member())
      expect(now() - began > wait and now() - began < wait + 4*s)
    end,
  }
end

-- The client doubles its interval each time, so the length of an outage shows whether that has happened.
for _, row in ipairs { { "an idle client", 21*s }, { "a client with a watch", 11*s } } do
  local kind, expected = row[1], row[2]
  since_3_5("the pings of " .. kind) { seeds = 1, cluster = { members = 1 },
    run = function(c)
      c:await_healthy()
      local cli = c:client { timeout = 30*s, keepalive = { every = 10*s, timeout = 1*s, idle = true } }
      expect(cli:put("k", "v"))
      if kind == "a client with a watch" then cli:watch("other") end
      sleep(42*s)
      expect(cli:put("k", "v"))
      c[1]:pause()
      local paused = now()
      expect(not cli:put("k", "v"))
      expect(math.abs(now() - paused - expected) < 500*ms)
      c[1]:resume()
    end,
  }
end

scenario "a full disk stops a member only when its database grows" { seeds = 1, cluster = { members = 1 },
  run = function(c)
    local cli = c:client { timeout = 1*s }
    eventually(function() return cli:put("k", "v") end)
    sleep(1*s)
    expect(c[1].disk_used > 120*MiB)
    c[1]:disk { full = c[1].disk_used }
    expect(cli:put("k", "v"))
    eventually(function() return not cli:put("k", string.rep("x", 1*KiB)) and not c[1].alive end)
    expect(c[1].exit:find("db"))
    c[1]:disk { full = 0 }
    c[1]:restart()
  end,
}

scenario "a large write to distant members starts slowly" { seeds = 1, network = { latency = 35*ms },
  run = function(c)
    local cli = c:client { endpoints = (with_followers(c)) }
    expect(cli:put("k", "v"))
    for _, step in ipairs { { idle = 2*s, takes = 450*ms }, { idle = 0, takes = 170*ms } } do
      sleep(step.idle)
      local sent = now()
      expect(cli:put("k", string.rep("x", 100000)))
      expect(math.abs(now() - sent - step.takes) < 80*ms)
    end
  end,
}
