-- SPDX-License-Identifier: Apache-2.0
local function case(name, options, body)
  options.run = function(c)
    c:await_converged()
    local followers = c:followers()
    body(c, c:leader(), followers[1], followers[2])
  end
  scenario(name)(options)
end

local function time_of(action)
  local began = now()
  action()
  return now() - began
end

-- --- single messages ---

for kind, change in pairs { drop = -1, hold = -1, duplicate = 1 } do
  case(kind .. " acts on the first matching messages", {
    network = { latency = 1*ms },
  }, function(c, leader, victim, other)
    local received, times = { [victim] = 0, [other] = 0 }, random(1, 4)
    at("receive MsgHeartbeat", { member = { victim, other } }, function(m) received[m] = received[m] + 1 end)
    eventually(function() return received[other] > 0 end)
    sleep(30*ms)
    received[victim], received[other] = 0, 0

    local fault = c:inject(kind, { on = leader, to = victim, type = "MsgHeartbeat", times = times })
    sleep(1*s)
    expect(fault:count() == times)
    expect(received[other] == 10 and received[victim] == 10 + change * times)

    fault:undo()
    sleep(20*ms)
    expect(received[victim] == (kind == "hold" and 10 or 10 + change * times))
  end)
end

case("a forwarded write is never duplicated", {}, function(c, leader, follower)
  local fault, revision = c:inject("duplicate", { on = follower }), leader.revision
  c:client { endpoints = follower }:put("k", "v")
  sleep(300*ms)
  expect(fault:count() > 1 and leader.revision == revision + 1)
end)

case("a predicate may end its own fault", {}, function(c)
  local fault
  fault = c:inject("drop", { where = function()
    if fault:count() == 2 then fault:undo() end
    return true
  end })
  sleep(1*s)
  expect(fault:count() == 2)
end)

case("a held snapshot arrives after its release", {
  cluster = { snapshot_entries = 5, catchup_entries = 1 },
}, function(c, leader, follower)
  local client = c:client { endpoints = leader }
  follower:crash()
  for _ = 1, 15 do client:put("k", "v") end
  local fault = c:inject("hold", { type = "MsgSnap" })
  follower:restart()
  sleep(1*s)
  expect(fault:count() > 0 and follower.revision < leader.revision)
  fault:undo()
  c:await_converged()
end)

for _, pre_vote in ipairs { true, false } do
  case("a campaign lasts until its member wins, pre_vote " .. tostring(pre_vote), {
    cluster = { pre_vote = pre_vote },
  }, function(c, leader)
    local fault = c:inject("campaign", { on = leader })
    sleep(300*ms) -- Its heartbeats as the old leader must not end the fault.
    leader:crash()
    always(function() return not c:leader() end, { during = 4*s, every = 100*ms })
    leader:restart()
    expect(c:await_leader { within = 200*s } == leader and fault:count() > 0)

    c:await_converged()
    leader:crash()
    c:await_leader()
    leader:restart()
  end)
end

-- --- machines ---

case("only the latest fault of a machine repairs it", { intends = { "idle_fault" } }, function(c, _, m)
  local first = c:inject("pause", { on = m })
  expect(not c:inject("pause", { on = m }) and not c:inject("stop", { on = m }))
  m:resume()
  c:inject("pause", { on = m })
  first:undo()
  sleep(10*ms)
  expect(m.paused)

  local crash = c:inject("crash", { on = m })
  expect(not m.alive)
  crash:undo()
  expect(m.alive and not m.paused)
end)

case("a slowdown ends despite later ones elsewhere", {}, function(c, leader, follower)
  local client = c:client { endpoints = leader }
  local function put() expect(client:put("k", "v")) end
  local fault = c:inject("slow", { on = leader, factor = 20000, stage = "apply" })
  c:inject("slow", { on = follower, factor = 2, stage = "apply" })
  c:inject("slow", { on = leader, factor = 2, stage = "lessor" })
  expect(time_of(put) > 90*ms)
  fault:undo()
  expect(time_of(put) < 50*ms)
end)

case("a new member goes to the site that has lost one", {
  sites = { a = 1, b = 1, c = 1 }, cluster = { strict_reconfig = false },
}, function(c)
  local gone = c[random(2, 3)]
  c:remove_member(gone)
  if gone.alive then gone:crash() end
  c:await_healthy()
  expect(c:add_member { learner = true, start = false }.site == gone.site)
  expect(c:add_member().site == "a")
end)

-- --- links ---

-- 100 kB take 0.5 s at first.
for _, row in ipairs {
  { tcp = true, rate = 2e6, takes = 0.14 },
  { tcp = true, rate = 1e5, takes = 0.5 },
  { tcp = false, rate = 2e6, takes = 0.14 },
} do
  case(("data in flight when the bandwidth becomes %d, tcp %s"):format(row.rate, row.tcp),
    { network = { tcp = row.tcp, latency = 1*ms } }, function(c, leader, follower, other)
    local index = leader.last_index
    c:link(leader, follower, { bandwidth = 2e5 })
    c:link(leader, other, { bandwidth = 2e5 })
    c:client { endpoints = leader }:async("put", "k", ("x"):rep(100000))
    eventually(function() return leader.last_index > index end, { every = 1*ms })

    local began = now()
    sleep(100*ms)
    c:link(leader, follower, { bandwidth = row.rate })
    eventually(function() return follower.last_index > index end)
    expect(math.abs(now() - began - row.takes) < 0.04)
    eventually(function() return other.last_index > index end)
    expect(math.abs(now() - began - 0.5) < 0.04)
  end)
end

local OBSTACLES = {
  cut = function(c, from, to) c:cut(from, to) end,
  ["cut and hold"] = function(c, from, to) c:cut(from, to) sleep(500*ms) c:heal() c:hold(from, to) end,
  corruption = function(c, from, to) c:link(from, to, { corrupt = 1 }) end,
  ["black hole"] = function(c, from, to) c:link(from, to, { mtu = 600 }) end,
}

for name, obstruct in pairs(OBSTACLES) do
  for _, restarted in ipairs { "nobody", "sender", "receiver" } do
    case(("tcp delivers a write only after a %s; %s restarts"):format(name, restarted), {
      network = { tcp = true },
    }, function(c, leader, follower, other)
      local revision = follower.revision
      obstruct(c, other, follower)
      obstruct(c, leader, follower)
      if name == "cut and hold" then c:hold(other, follower) end
      expect(c:client { endpoints = leader }:put("k", ("x"):rep(3000)))

      local m = ({ sender = leader, receiver = follower })[restarted]
      if m then m:power_off() end
      sleep(1*s)
      if m then m:restart() end
      sleep(2*s)
      expect(follower.revision == revision)

      c:heal()
      for _, from in ipairs { leader, other } do c:link(from, follower, { corrupt = 0, mtu = 1500 }) end
      c:await_converged()
      expect(follower.revision == revision + 1)
    end)
  end
end

-- --- an operator's requests, and damage ---

case("move_leader makes its victim the leader", {}, function(c, _, follower)
  c:inject("move_leader", { on = follower })
  eventually(function() return c:leader() == follower end, { within = E / 2 })
end)

case("compact discards the history that its victim has", {}, function(c, leader)
  local cli = c:client()
  local first = assert(cli:put("k", "1"))
  expect(cli:put("k", "2"))
  c:await_converged()
  c:inject("compact", { on = leader })
  sleep(1*s)
  local _, err = cli:get("k", { rev = first })
  expect(err.code == "compacted")
end)

case("defrag reaches its victim, unless that is down", {}, function(c, _, follower, other)
  local cli = c:client()
  local revision
  for i = 1, 20 do revision = assert(cli:put("k", ("x"):rep(10*KiB) .. i)) end
  expect(cli:compact(revision))
  sleep(1*s)
  c:inject("defrag", { on = follower })
  sleep(1*s)
  expect(follower.database < other.database)

  other:crash()
  expect(not c:inject("defrag", { on = other }))
end)
