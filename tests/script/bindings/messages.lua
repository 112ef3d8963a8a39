-- These run on the built-in core and on an external one.
local function settled(c)
  c:await_converged()
  return c:leader(), table.unpack(c:followers())
end

scenario "a drop takes only its own messages" { run = function(c)
  local leader, behind, other = settled(c)
  local drop = c:inject("drop", { type = { "MsgApp", "MsgSnap" }, to = behind })
  expect(c:client { endpoints = leader }:put("k", "v"))
  sleep(E / 4)
  expect(drop:count() > 0 and behind.last_index < other.last_index)
  drop:undo()
  eventually(function() return behind.revision == 2 end)
end }

scenario "a held message outlasts its sender and a cut" { run = function(c)
  local leader, behind = settled(c)
  local index = behind.last_index
  local hold = c:inject("hold", { type = "MsgApp", where = function(message) return message.to == behind end })
  expect(c:client { endpoints = leader }:put("k", "v"))
  local cut = c:inject("cut", { on = leader, to = behind })
  sleep(10*ms)
  cut:undo()
  leader:crash()
  expect(behind.last_index == index)
  hold:undo()
  eventually(function() return behind.last_index > index end, { within = E / 10 })
end }

scenario "a duplicate arrives twice" { run = function(c)
  local leader, follower = settled(c)
  c:cut(leader, follower) -- Nothing stays in flight.
  sleep(1*ms)
  c:heal()
  local surplus = 0
  at("after:send MsgApp", { member = leader, peer = follower }, function() surplus = surplus - 1 end)
  at("after:receive MsgApp", { member = follower }, function() surplus = surplus + 1 end)
  local twice = c:inject("duplicate", { type = "MsgApp", to = follower, times = 2 })
  for _ = 1, 4 do expect(c:client():put("k", "v")) end
  leader:pause()
  sleep(E / 10)
  expect(twice:count() == 2 and surplus == 2)
end }

for _, pre_vote in ipairs { true, false } do
  scenario("the chosen member leads next, pre_vote " .. tostring(pre_vote)) {
    cluster = { members = 5, pre_vote = pre_vote },
    run = function(c)
      local leader = settled(c)
      local chosen = choose(c:followers())
      c:inject("campaign", { on = chosen })
      leader:crash()
      expect(c:await_leader { within = 100 * E } == chosen)
      sleep(E / 10)
      chosen:crash()
      c:await_leader()
    end,
  }
end

scenario "random faults of messages raise no alarm" { run = function(c)
  c:load { clients = 2, rate = 20 }
  for _ = 1, 8 do
    local fault = c:inject(choose { "drop", "hold", "duplicate" }, {
      [choose { "on", "to" }] = choose(c:members()), where = function() return random() < 0.7 end })
    sleep(random(0.1, 4.0) * E)
    if random() < 0.7 then fault:undo() end
  end
end }

scenario "a copy arrives late" { run = function(c)
  c:await_converged()
  local follower, copied_at, held_at = c:followers()[1], nil, nil
  c:inject("duplicate", { to = follower, times = 1, where = function() copied_at = now() return true end })
  local late = c:inject("hold", { to = follower, times = 1, where = function() held_at = now() return true end })
  expect(c:client { endpoints = c:leader() }:put("k", "v"))
  expect(late:count() == 1 and held_at == copied_at, "the hold takes the copy, not the next message")
  late:undo()
end }
