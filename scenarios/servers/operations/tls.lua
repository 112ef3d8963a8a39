-- etcd checks a certificate only when a connection is made, and reads its own again for each handshake.
local NEEDS = { "etcd", "tls" }

scenario "an expired certificate goes unnoticed until its member restarts" {
  needs = NEEDS, seeds = 3, cluster = { tls = true },
  run = function(c)
    local leader = c:await_leader()
    local m = c:followers()[1]
    m:certificate { expires = 4*s }
    m:crash()
    m:restart()
    c:await_healthy()
    local connected = c:client { endpoints = m }
    expect(connected:put("k", "1"))
    sleep(5*s)
    expect(connected:put("k", "2"), "open connections continue")
    expect(c:client { endpoints = m, timeout = 1*s }:get("k") == false, "a new client rejects the certificate")

    m:crash()
    m:restart()
    expect(c:client { endpoints = leader }:put("k", "3"))
    sleep(2*s)
    expect(m.leader == nil, "the peers reject it too")
    m:certificate()
    expect(c:client { endpoints = m, reconnect = 1*s }:get("k") == "3", "a rotation needs no restart")
  end,
}

scenario "members admit only clients with a valid certificate" {
  needs = NEEDS, seeds = 3, cluster = { members = 1, client_tls = true },
  run = function(c)
    local client = c:client { timeout = 1.5*s, reconnect = 1*s }
    expect(client:put("k", "v"))
    for _, invalid in ipairs { { trusted = false }, { expires = -2*s }, { starts = 1*hour } } do
      client:certificate(invalid)
      client:disconnect()
      expect(client:get("k") == false)
    end
    client:certificate()
    client:disconnect()
    expect(client:get("k") == "v")
    expect(c:exec({ "etcdctl", "get", "k", "--print-value-only" }).stdout == "v\n")

    client:clock { jump = 2*hour }
    c[1]:certificate { expires = 1*hour }
    client:disconnect()
    expect(client:get("k") == false, "the client's own clock decides")
  end,
}

scenario "a member joins and receives a snapshot under peer TLS" {
  needs = NEEDS, seeds = 3, cluster = { members = 1, peer_tls = true, snapshot_entries = 5 },
  run = function(c)
    local client = c:client()
    for i = 1, 10 do expect(client:put("k", i)) end
    sleep(200*ms)
    c[1]:crash() -- A restart drops the log before the snapshot.
    c[1]:restart()
    c:await_healthy()
    local snapshots = 0
    at("send MsgSnap", function() snapshots = snapshots + 1 end)
    local added = assert(c:add_member {})
    expect(c:client { endpoints = added }:get("k") == "10")
    expect(snapshots > 0, "peer messages are decoded")
  end,
}
