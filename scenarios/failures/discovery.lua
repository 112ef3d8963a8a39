-- Bootstrap through a discovery service (core/member/README.md §4.4). Unlike in a static
-- bootstrap, no member starts until the expected number have registered. A second attempt
-- needs a fresh discovery token.
-- See https://etcd.io/docs/v3.5/op-guide/failures/

scenario "discovery: nobody starts before its size has registered" {
  claims = { "bootstrap.all" },
  seeds = 50,
  cluster = { members = 3, start = "none" },
  run = function(c)
    local order = shuffle { 1, 2, 3 }
    c:bootstrap { discovery = "token", only = { order[1], order[2] } }
    sleep(2*s + random() * 20*s)
    expect(c:leader() == nil and c[order[1]].cluster_id == nil, "no member starts until all three have registered")
    expect(c:discovery():registered("token") == 2, "both members are registered")
    c:start(order[3])
    c:await_leader { within = 20*s }
    expect(c:client():put("k", "1"), "the cluster starts after the third registration")
    c:await_healthy { within = 20*s }
  end,
}

scenario "discovery: a token that is used up refuses the next one" {
  intends = { "refused_start" },
  claims = { "bootstrap.all", "bootstrap.anew" },
  seeds = 50,
  cluster = { members = 4, start = "none" },
  run = function(c)
    c:bootstrap { discovery = "token", size = 3, only = { 1, 2, 3 } }
    c:await_leader { within = 20*s }
    c:bootstrap { discovery = "token", only = { 4 } }
    sleep(1*s)
    expect(c[4].exit and c[4].exit:find("cluster is full", 1, true),
      "the extra member exits because the cluster is full")
    -- One that lost its disk and comes back under the token is known to the others.
    c[3]:crash()
    c[3]:wipe()
    c:bootstrap { discovery = "token", only = { 3 } }
    sleep(8*s)
    -- With v3 discovery its peers refuse it, and with v2 the service does.
    local why = c[3].exit or ""
    expect(why:find("has already been bootstrapped", 1, true) or why:find("registered with discovery service", 1, true),
      "the member cannot bootstrap twice")
    expect(c:client { endpoints = { 1, 2 } }:put("k", "1"), "the other members still accept writes")
  end,
}

scenario "discovery: a size that is missing or no number" {
  intends = { "no_quorum", "refused_start" },
  claims = { "bootstrap.all" },
  seeds = 20,
  cluster = { members = 3, start = "none" },
  run = function(c)
    local size = choose { false, "many", "0", "-3", "", 1000 }
    c:bootstrap { discovery = "token", size = size }
    sleep(1*s)
    for _, m in ipairs(c:members()) do
      local why = size == false and "size key not found" or "size key is bad"
      expect(m.exit and m.exit:find(why, 1, true), "the member exits with: " .. tostring(m.exit))
    end
  end,
}

scenario "discovery: a registry that cannot be reached is asked again and again" {
  claims = { "bootstrap.all" },
  seeds = 100,
  cluster = { members = 3, start = "none" },
  run = function(c)
    local trouble = random(4)
    c:bootstrap { discovery = "token", only = { 1 } }
    local registry = c:discovery()
    if trouble == 1 then
      registry:crash()
    elseif trouble == 2 then
      registry:pause()
    elseif trouble == 3 then
      c:isolate("discovery")
    else
      c:cut("discovery", choose { 1, 2, 3 })
    end
    c:start(2)
    c:start(3)
    sleep(random() * 60*s)
    expect(trouble == 4 or c:leader() == nil, "no member starts while discovery is unavailable")
    if trouble == 1 then
      registry:restart()
    elseif trouble == 2 then
      registry:resume()
    else
      c:heal()
    end
    -- With v2 discovery, as in etcd 3.5, a member retries after a refused connection, but exits after 5 s of silence.
    for _, m in ipairs(c:members()) do
      if m.exit and m.exit:find("context deadline exceeded", 1, true) then m:restart() end
    end
    c:await_leader { within = 300*s }
    expect(c:client():put("k", "1"), "the cluster starts once discovery is available")
    c:await_healthy { within = 300*s }
  end,
}

for _, step in ipairs { "configured", "size", "registered", "complete", "probed", "ids", "log", "raft" } do
  scenario("discovery: a member dies at a step of it: " .. step) {
    claims = { "bootstrap.all" },
    tags = { "bootstrap", "crash" },
    seeds = 40,
    cluster = { members = 3, start = "none" },
    run = function(c)
      local victim, died = random(3), false
      at("bootstrap:" .. step, { member = victim, nth = 1 }, function(m)
        died = true
        if random(2) == 1 then m:power_off() else m:crash() end
      end)
      c:bootstrap { discovery = "token" }
      eventually(function() return died end, { within = 20*s })
      sleep(random() * 5*s)
      c[victim]:restart()
      c:await_leader { within = 60*s }
      c:await_healthy { within = 60*s }
      expect(c:client():put("k", "1"), "the cluster starts after the member registers again")
    end,
  }
end

scenario "discovery: all wiped, a new token, and new ids throughout" {
  claims = { "bootstrap.anew" },
  seeds = 50,
  cluster = { members = 3, start = "none" },
  run = function(c)
    c:bootstrap { discovery = "first", only = choose { { 1 }, { 1, 2 } } }
    sleep(random() * 10*s)
    for _, m in ipairs(c:members()) do
      if m.alive then
        m:crash()
        m:wipe()
      end
    end
    c:bootstrap { discovery = "second" }
    c:await_leader { within = 20*s }
    expect(c:client():put("k", "1"), "the new cluster accepts writes")
    expect(c:discovery():registered("first") < 3, "registration under the first token is incomplete")
    c:await_healthy { within = 20*s }
  end,
}
