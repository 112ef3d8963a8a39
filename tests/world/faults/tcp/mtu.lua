-- SPDX-License-Identifier: Apache-2.0
scenario "heartbeats pass, but full packets do not" {
  network = { tcp = param("tcp", false) },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local client = c:client { endpoints = leader, timeout = 4*s }
    for _, follower in ipairs(c:followers()) do c:link(leader, follower, { mtu = 1450 }) end
    expect(client:put("small", "1"))
    expect(not client:put("large", string.rep("x", 4*KiB)))
    for _ = 1, 6 do
      expect(not client:put("small", "2"))
      expect(client:get("small") == "1" and c:leader() == leader)
    end
    for _, follower in ipairs(c:followers()) do c:link(leader, follower, { mtu = 1500 }) end
    c:await_applied(leader.commit + 1, { within = 60*s })
  end,
}

scenario "the limit applies to one direction, and ends with the scenario" {
  network = { tcp = param("tcp", false) },
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local client = c:client { endpoints = leader, timeout = 1*s }
    c:network { mtu = 9000 }
    c:link(leader, client, { mtu = 1000 })
    expect(client:put("large", string.rep("x", 64*KiB)))
    expect(client:put("medium", string.rep("x", 700)))
    expect(client:get("medium"))
    expect(client:get("large") == false)
    expect(client:get("medium") == false, "the large reply blocks the connection")
    c:network { mtu = 68 }
    sleep(1*s)
  end,
}
