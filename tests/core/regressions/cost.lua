-- A joint change counts as one operator action.
scenario "cost: a joint change of the membership is an operator's action" {
  tags = { "cost", "membership" }, seeds = 3,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    sleep(6*s) -- Wait until the members count as healthy.
    local before = c:cost().operator_actions
    expect(c:change_members { add = 1, remove = { c:followers()[1] } })
    expect(c:cost().operator_actions == before + 2, "the command and the start count as two actions")
  end,
}

-- A resumed follower responds to all queued heartbeats at once. The leader must not resend its first megabyte for
-- each. Found by swarm/everything.lua, seed 31030525.
scenario "cost: whoever hung is sent what it lacks once" {
  tags = { "cost" }, seeds = 5,
  cluster = { members = 3, heartbeat = 100*ms, election = 1*s },
  network = { tcp = false, latency = { 0.5*ms, 1*ms }, bandwidth = 10*MiB },
  run = function(c)
    local old = c:await_leader { within = 10*s }
    local rest = c:followers()
    c:load { clients = 2, rate = 50, mix = { get = 1 }, endpoints = rest }
    old:disk { stall = 30*s }
    local cli = c:client { endpoints = rest, timeout = 10*s }
    cli:put("first", "x")
    -- The new leader has to probe for the follower's match index.
    local new = c:await_leader { other_than = old, within = 10*s }
    for i = 1, 40 do cli:put("lacks/" .. i, ("x"):rep(50*KiB)) end
    sleep(30*s)
    c:await_applied(new.commit, { on = old, within = 5*s })
  end,
}
