-- Go's resolver caches the hosts file for 5 s, as a DNS record's TTL would.
local NEEDS = { "processes", "etcd" }
local CLUSTER = { tls = param("tls", false) }

scenario "a member's name stops resolving" {
  needs = NEEDS, seeds = 3, cluster = CLUSTER,
  run = function(c)
    c:await_healthy()
    local leader, m = c:leader(), c:followers()[1]
    local connected = c:client { endpoints = leader }
    expect(connected:put("k", "1"))
    c:dns(leader, false)
    expect(connected:put("k", "2"), "open connections continue")
    expect(c:client { endpoints = leader, timeout = 1*s }:get("k") == false)
    expect(c:exec({ "etcdctl", "--endpoints=" .. leader.name .. ":2379", "get", "k" }, { within = 1*s }).status ~= 0)
    m:crash()
    m:restart()
    sleep(2*s)
    c:dns(leader, true)
    c:await_healthy()
    expect(c:client { endpoints = m }:get("k") == "2")
  end,
}

scenario "a member returns at a new address under its old name" {
  needs = NEEDS, seeds = 3, cluster = CLUSTER,
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    local client = c:client { endpoints = m, timeout = 20*s }
    expect(client:put("k", "1"))
    expect(m:move { keep_name = true } == "http://" .. m.name .. ":2380")
    expect(client:get("k") == "1", "it rejoins without a membership change")
    expect(client:put("k", "2"))
  end,
}

-- Without an answer from a name server, the resolver of Go 1.19 would make the newcomer panic.
scenario "a member joins while another's name does not resolve" {
  needs = NEEDS, seeds = 3, cluster = CLUSTER,
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses additions until all members have been connected for 5 s.
    c:dns(c[2], false)
    local m = c:add_member()
    sleep(5*s)
    c:dns(c[2], true)
    if not m.alive then m:restart() end
    c:await_healthy { within = 1*min }
    expect(c:client { endpoints = m }:put("k", "1"))
  end,
}
