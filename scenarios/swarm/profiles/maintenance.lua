-- Maintenance profile: operator actions on a healthy cluster whose links duplicate and reorder but never drop.
-- Each must cause minimal disruption or fail with the right error.

local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.profile>

---@return faultline.network_options
local function reordering_network()
  return { latency = { E / 2000, E / 400 }, loss = 0, duplicate = 0.5, reorder = 0.5, corrupt = 0 }
end

-- Transfer leadership, sometimes to a lagging follower or with a minority down. At most one election may result.
---@param c faultline.cluster
---@param world swarm.config
local function transfer(c, world)
  local leader, to = c:leader(), choose(c:followers())
  local term, cli, away = leader.term, c:client { endpoints = leader, timeout = 5*s }, {}
  for _, m in ipairs(shuffle(c:minority())) do
    if m ~= to and random(2) == 1 then
      m:crash()
      away[#away + 1] = m
    end
  end
  if random(2) == 1 then
    c:link(leader, to, { loss = 1 })
    for i = 1, random(5) do cli:async("put", "upkeep/" .. i, "x") end
    sleep(random() * world.cluster.heartbeat)
    c:link(leader, to, reordering_network())
  end
  c:move_leader(to)
  c:await_leader(setup.patience())
  expect(c:leader().term <= term + 1, "a transfer causes at most one election")
  for _, m in ipairs(away) do m:restart() end
end

-- A write sent to a leaderless member must wait for the next leader.
---@param c faultline.cluster
local function write_during_election(c)
  local leader, m = c:leader(), choose(c:followers())
  local cli = c:client { endpoints = m, timeout = 30*s }
  cli:put("upkeep/1", "x") -- Establish the connection.
  leader:crash()
  eventually(function() return m.leader ~= leader end, { within = 30 * E, every = 1*ms })
  local asked, done = now(), cli:put("upkeep/2", "x")
  expect(done or now() - asked > 5*s, "a write waits for the next leader")
  leader:restart()
end

-- One follower is down, and the operator removes a different one.
---@param c faultline.cluster
local function remove_wrong_member(c)
  local followers = shuffle(c:followers())
  if #followers < 2 then return end
  followers[1]:crash()
  sleep(random(0.0, 3.0))
  local _, err = c:remove_member(followers[2])
  expect(not err or err.code ~= "not enough started members", "a crashed member still counts as started")
  followers[1]:restart()
end

---@type fun(c: faultline.cluster, count: integer)
local function remove_followers(c, count)
  for _ = 1, count do
    local gone = choose(c:followers())
    eventually(function() return (c:remove_member(gone)) end, { within = 1*min, every = 100*ms })
    eventually(function() return not gone.alive end, { within = 1*min })
  end
end

-- Remove followers one by one while reading from the leader.
---@param c faultline.cluster
local function shrink(c)
  local leader, is_over, readers, slowest = c:leader(), false, 3, 0
  local cli = c:client { endpoints = leader, timeout = 5*s }
  cli:put("upkeep/1", "x") -- Establish the connection.
  for _ = 1, readers do
    spawn(function()
      while not is_over do
        local asked = now()
        cli:get("upkeep/1")
        slowest = math.max(slowest, now() - asked)
      end
      readers = readers - 1
    end)
  end
  remove_followers(c, random(#c:followers()))
  is_over = true
  eventually(function() return readers == 0 end, { within = 10*s })
  expect(slowest < 400*ms, "no read waits for a removed member")
end

-- A leader with an apply backlog must still reject the promotion of a lagging learner.
---@param c faultline.cluster
local function promote_too_early(c)
  local leader = c:leader()
  local cli, m = c:client { endpoints = leader, timeout = 10*s }, c:add_member { learner = true }
  if not m then return end
  m:crash()
  for i = 1, 50 do cli:put("upkeep/" .. i % 10, tostring(i)) end
  local load = c:load { clients = 10, rate = 300, mix = { put = 1 }, endpoints = { leader } }
  leader:slow(random(100, 1000), "apply")
  sleep(random(0.1, 0.5))
  local done = c:promote(m)
  expect(not done, "a lagging learner is not promoted")
  leader:slow(1, "apply")
  load:stop()
  m:restart()
end

-- A stopping leader must promptly transfer leadership to a member that can take over.
---@param c faultline.cluster
local function stop_leader(c)
  if #c:followers() < 2 then return end
  if c:add_member { learner = true } then c:await_applied(c:leader().commit, setup.patience()) end
  local old, late, kind = c:await_leader(setup.patience()), choose(c:followers()), random(3)
  if kind == 1 then -- One follower is up to date but down.
    c:await_applied(old.commit, setup.patience())
    late:crash()
    sleep(2 * E) -- Let its last messages arrive.
  elseif kind == 2 then -- One follower is too distant to take over in time.
    c:link(old, late, { latency = E })
    local cli = c:client { endpoints = old, timeout = 5*s }
    for i = 1, 3 do cli:async("put", "upkeep/" .. i, "x") end
    sleep(E / 4)
  end
  local asked = now()
  old:stop()
  eventually(function() return not old.alive end, { within = 30*s, every = 1*ms })
  expect(now() - asked < E + 1*s, "a stopping leader transfers leadership promptly")
  if not late.alive then late:restart() end
  expect(c:await_leader(setup.patience()) ~= old, "another member becomes leader")
  c:link(old, late, reordering_network())
  old:restart()
end

-- A cluster of any size must accept a new member and promote a learner that has caught up.
---@param c faultline.cluster
local function grow(c)
  remove_followers(c, random(0, #c:followers()))
  local m, why = c:add_member { learner = random(2) == 1 }
  expect(m or why.code == "timeout", "a member can be added")
  if not m then return end
  c:await_applied(c:leader().commit, { on = m, within = setup.patience().within })
  if m.role ~= "learner" then return end
  if random(2) == 1 then c:update_member(m) end -- The update must not change its role.
  sleep(6*s) -- Wait until it counts as healthy.
  local done, err = c:promote(m)
  expect(done or err.code == "timeout", "a learner that has caught up is promoted")
end

-- An idle watch must receive progress notifications at the configured interval.
---@param c faultline.cluster
---@param world swarm.config
local function idle_watch(c, world)
  local cli, every = c:client { timeout = 5*s }, world.cluster.progress_notify
  local watch = cli:watch("silence", { progress = true })
  if not watch then return end
  for i = 1, random(3, 6) do
    local revision = cli:put("upkeep/1", tostring(i))
    eventually(function()
      local _ = watch:next { within = 10*ms }
      return not revision or watch.revision >= revision
    end, { within = every + 200*ms, every = 10*ms })
  end
  watch:cancel()
end

all.maintenance = {
  members = { 2, 5 }, needs = "model", changes = true,
  suits = function(world) return world.cluster.election <= 1*s end,
  shape = function(world) world.cluster.learners, world.cluster.backoff = 0, 1 end,
}

function all.maintenance.run(c, world)
  c:network(reordering_network())
  c:await_healthy(setup.patience())
  for _ = 1, random(2, 6) do
    local is_enough = #c:followers() > 1
    if is_enough and random(4) == 1 then write_during_election(c) else transfer(c, world) end
    c:await_healthy(setup.patience())
  end
  sleep(6*s) -- Membership changes need members that have published themselves and been connected for 5 s.
  choose { remove_wrong_member, shrink, promote_too_early, stop_leader, grow, idle_watch }(c, world)
end

return all
