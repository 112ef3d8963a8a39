-- A bootstrap through a discovery service or SRV records fails. With real etcd, the service is another etcd.
-- See https://etcd.io/docs/v3.5/op-guide/failures/ and https://etcd.io/docs/v3.5/op-guide/clustering/#discovery
local common = require "common"

local SEEDS = common.SEEDS // 2
-- A manifest has its own way to bootstrap, and bootstrap.lua decides the claim for that way.
local ALL_MEMBERS = not common.has_pods and { "bootstrap.all" } or nil

---@param c faultline.cluster
---@param token string
---@param count integer
local function await_registered(c, token, count)
  eventually(function() return c:discovery():registered(token) == count end, { every = 200*ms, within = 10*s })
end

---@param c faultline.cluster
---@return integer id of the cluster in which every member serves
local function await_one_cluster(c)
  c:await_healthy { within = 60*s + 10 * E } -- A member's backoff doubles while the service is away.
  for _, m in ipairs(c:members()) do
    expect(m.alive and m.cluster_id == c[1].cluster_id, "every member runs in the same cluster")
  end
  return c[1].cluster_id
end

---@param member faultline.member
---@return string why it has exited
local function await_refusal(member)
  eventually(function() return member.exit end, { within = 20*s })
  return member.exit
end

---The documented remedy: remove all data, and take a new token.
---@param c faultline.cluster
---@return integer id of the new cluster
local function start_again(c)
  common.wipe(c:members())
  local began = now()
  c:bootstrap { discovery = "second" }
  local id = await_one_cluster(c)
  expect(c:client():put("k", "v"), "the new cluster accepts writes")
  record("rediscovery_time", now() - began)
  return id
end

scenario "discovery waits for every member" {
  claims = ALL_MEMBERS,
  note = "with discovery, a quorum is not enough: no member starts until as many have registered as the token's size",
  needs = { "discovery" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    local early = shuffle(c:members())
    local late = table.remove(early)
    c:bootstrap { discovery = "first", only = early }
    await_registered(c, "first", #early)
    expect(not c:client { timeout = 3 * E }:put("k", "v"), "a quorum of registered members serves nothing")
    local began = now()
    c:start(late)
    await_one_cluster(c)
    record("discovery_time", now() - began)

    c:discovery():crash()
    late:crash()
    late:restart()
    await_one_cluster(c)
    expect(common.client_of(c, late):put("k", "v"), "a member with data restarts without the service")
  end,
}

scenario "the discovery service fails halfway" {
  claims = ALL_MEMBERS,
  needs = { "discovery" },
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    local late = shuffle(c:members())
    c:bootstrap { discovery = "first", only = { table.remove(late) } }
    await_registered(c, "first", 1)
    sleep(200*ms) -- With v2, a member exits if the service fails before confirming its registration.
    local service = c:discovery()
    local fault = choose {
      { inject = function() service:crash() end, repair = function() service:restart() end },
      { inject = function() service:pause() end, repair = function() service:resume() end },
      { inject = function() c:isolate("discovery") end, repair = function() c:heal() end },
    }
    fault.inject()
    for _, m in ipairs(late) do c:start(m) end
    sleep(5.5*s + random() * 2*s)
    expect(c:leader() == nil, "no cluster forms without the service")
    fault.repair()
    local repaired = now()
    for _, m in ipairs(late) do -- With v2, a member retries after a refused connection, but not after 5 s of silence.
      if m.exit and m.exit:find("context deadline exceeded") then m:restart() end
    end
    await_one_cluster(c)
    record("resumed_after", now() - repaired)
  end,
}

scenario "a member dies after it has registered" {
  claims = { "bootstrap.anew" },
  note = "with v2 discovery, a member that dies between registering and writing its log can never use that token again",
  needs = { "discovery" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    local victim = choose(c:members())
    c:bootstrap { discovery = "first", only = { victim } }
    await_registered(c, "first", 1)
    common.kill(victim)
    for _, m in ipairs(c:members()) do c:start(m) end
    c:await_healthy()
    expect(c:discovery():registered("first") == #c, "no member is registered twice")
    expect(victim.alive or victim.exit:find("registered with discovery service"), "it joins, or says why it cannot")
    record("members_locked_out", victim.alive and 0 or 1)
    start_again(c)
  end,
}

scenario "a discovery token is used again" {
  claims = { "bootstrap.anew" },
  note = "etcd's v3 discovery admits a wiped member under its old id, and Raft then panics at the leader's heartbeat",
  needs = { "discovery" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { discovery = "first" }
    local first, victim = await_one_cluster(c), choose(c:followers())
    common.wipe { victim }
    c:bootstrap { discovery = "first", only = { victim } }
    local why = await_refusal(victim)
    expect(why:find("registered with discovery service") or why:find("has already been bootstrapped")
      or why:find("tocommit%(%d+%) is out of range"), "a wiped member cannot return under the old token")
    expect(start_again(c) ~= first, "the new token gives a new cluster")
  end,
}

scenario "a discovery token's size is too small" {
  claims = { "bootstrap.anew" },
  needs = { "discovery" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { discovery = "first", size = #c - 1 }
    c:await_healthy()
    local refused = {}
    for _, m in ipairs(c:members()) do refused[#refused + 1] = m.exit end
    expect(#refused == 1 and refused[1]:find("cluster is full"), "only the last member to register is refused")
    start_again(c)
  end,
}

scenario "a discovery token's size is missing, invalid or too large" {
  claims = { "bootstrap.anew" },
  needs = { "discovery" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { discovery = "missing", size = false, only = { 1 } }
    expect(await_refusal(c[1]):lower():find("key not found"), "a token without a size is refused")
    c:bootstrap { discovery = "invalid", size = -1, only = { 2 } }
    expect(await_refusal(c[2]):find("size key is bad"), "a negative size is refused")
    common.wipe { c[1], c[2] }
    c:bootstrap { discovery = "first", size = #c + 1 }
    await_registered(c, "first", #c)
    expect(not c:client { timeout = 3 * E }:put("k", "v"), "the members wait for one that does not exist")
    start_again(c)
  end,
}

scenario "an SRV record is missing" {
  claims = offers("processes") and { "bootstrap.anew" } or nil, -- The model has no name server.
  needs = { "discovery", "processes" },
  seeds = SEEDS,
  cluster = common.cluster { start = "none", peer_tls = true }, -- etcd 3.4.23 insists on the records for TLS.
  run = function(c)
    local name = "_etcd-server-ssl._tcp.example.test"
    c:dns(name, { srv = { "m1:2380", "m2:2380" } })
    c:bootstrap { srv = "example.test" }
    expect(await_refusal(c[3]):find("in SRV records"), "a member without a record is refused")
    c:await_healthy()
    local first = c[1].cluster_id
    common.wipe(c:members())
    c:dns(name, { srv = { "m1:2380", "m2:2380", "m3:2380" } })
    c:bootstrap { srv = "example.test", token = "second" }
    expect(await_one_cluster(c) ~= first, "the corrected records give a new cluster")
  end,
}
