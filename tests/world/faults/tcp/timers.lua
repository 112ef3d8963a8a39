-- SPDX-License-Identifier: Apache-2.0
-- After a drop at time 0, Linux retransmits at about 0.2, 0.4, 0.8, 1.7, 3.3, 6.7, 13.4 and 27 s.
local TCP = { tcp = true }

local function connected_client(c, timeout)
  c:await_healthy()
  local member = c:followers()[1]
  local client = c:client { endpoints = member, timeout = timeout }
  expect(client:put("key", "old"))
  return client, member
end

local function expect_elapsed(since, least, most)
  local elapsed = now() - since
  expect(elapsed >= least and elapsed <= most, ("took %.2f s, expected %g to %g"):format(elapsed, least, most))
end

scenario "a request survives a cut, and arrives with the next retransmission" {
  network = TCP,
  run = function(c)
    local client, member = connected_client(c, 20*s)
    local began = now()
    c:cut(client, member)
    spawn(function() sleep(4*s) c:heal() end)
    expect(client:put("key", "new"))
    expect_elapsed(began, 6.5, 7)
  end,
}

scenario "a new connection does not wait for an old one's timer" {
  network = TCP,
  run = function(c)
    local client, member = connected_client(c, 4*s)
    c:cut(client, member)
    expect(not client:put("key", "lost"))
    c:heal()
    client:disconnect()
    local began = now()
    expect(client:put("key", "new"))
    expect_elapsed(began, 0, 0.1)
  end,
}

scenario "without acknowledgements, a connection stops at its first timeout" {
  network = TCP,
  run = function(c)
    local client, member = connected_client(c, 1*s)
    c:cut(member, client)
    expect(not client:put("key", "first"))
    expect(not client:put("key", "second"))
    expect(c:client():get("key") == "first")
  end,
}

scenario "a client learns of a power loss from its next retransmission" {
  network = TCP,
  run = function(c)
    local client, member = connected_client(c, 20*s)
    local began = now()
    member:power_off()
    spawn(function() sleep(8*s) member:restart() end)
    expect(client:get("key") == "old")
    expect_elapsed(began, 13, 14)
  end,
}

scenario "a connection gives up after 15 timeouts" {
  network = TCP,
  run = function(c)
    local client, member = connected_client(c, 1*hour)
    local began = now()
    c:cut(client, member)
    expect(not client:put("key", "new"))
    expect_elapsed(began, 924, 950)
  end,
}

for _, case in ipairs {
  { name = "at once without tcp", network = { tcp = false }, cut = 8*s, least = 0, most = 0.5 },
  { name = "at the next retransmission", cut = 8*s, least = 5, most = 6 },
  { name = "after more than the checkers' usual bound", cut = 110*s, least = 100, most = 106 },
  { name = "at once after keepalive has ended its connections", cut = 170*s, least = 0, most = 0.5 },
  { name = "at once after a read timeout", network = { tcp = true, read_timeout = 5*s },
    cut = 8*s, least = 0, most = 0.5 },
  { name = "at once if it restarted during the cut", restarts = true, cut = 8*s, least = 0, most = 0.5 },
} do
  scenario("an isolated follower catches up " .. case.name) {
    network = case.network or TCP,
    run = function(c)
      c:await_healthy()
      local leader, follower = c:leader(), c:followers()[1]
      c:isolate(follower)
      expect(c:client { endpoints = leader }:put("key", "new"))
      if case.restarts then
        follower:crash()
        follower:restart()
      end
      sleep(case.cut)
      c:heal()
      local healed = now()
      c:await_applied(leader.commit, { on = follower, within = 2*min })
      expect_elapsed(healed, case.least, case.most)
    end,
  }
end

scenario "the end of a run waits for the next retransmission" {
  network = TCP,
  run = function(c)
    c:await_healthy()
    c:isolate(c:members())
    sleep(60*s)
  end,
}

scenario "a default deadline waits for the next retransmission" {
  network = TCP,
  run = function(c)
    c:await_healthy()
    c:isolate(c:members())
    sleep(60*s)
    c:heal()
    c:await_healthy()
  end,
}
