-- Bootstrap profile: staggered starts with crashes, static or through discovery; a second attempt with a leftover
-- member; and a wiped member that tries to bootstrap again.

local clients = require "clients"
local faults = require "faults"
local kit = require "toolkit"

local all = {} ---@type table<string, swarm.profile>

local steps = { "configured", "probed", "ids", "log", "raft", "size", "registered", "complete" }
local writes = {
  "before:write", "after:write", "before:sync", "after:sync", "before:rename", "after:rename",
  "before:syncdir", "after:syncdir",
}

-- Stall the disk so that the member crashes before writing anything.
---@param m faultline.member
local function crash_before_first_write(m)
  m:disk { stall = 20*s }
  sleep(random(2.0, 10.0))
  if m.alive then
    kit.restart { m }
    sleep(1*s)
  end
end

-- Crash members at bootstrap steps and disk operations. Returns a function that ends the faults.
---@param c faultline.cluster
---@return fun()
local function inject_faults(c)
  local is_over, left, pending = false, random(0, 3), 0
  for _ = 1, left do
    local point = random(2) == 1 and "bootstrap:" .. choose(steps) or choose(writes)
    at(point, { nth = random(2) }, function(m)
      if is_over or left == 0 or not m.alive then return end
      left = left - 1
      if random(2) == 1 then m:crash() else m:power_off() end
    end)
  end
  if random(2) == 1 then
    pending = 1
    spawn(function()
      crash_before_first_write(choose(c:members()))
      pending = 0
    end)
  end
  if random(3) == 1 then -- Drop one member's outgoing messages.
    local m = choose(c:members())
    for _, other in ipairs(kit.others(c:members(), m)) do c:cut(m, other) end
  end
  return function()
    is_over = true
    c:heal()
    eventually(function() return pending == 0 end, { within = 1*min })
  end
end

-- Choose static or discovery bootstrap. Returns a function from a member to its c:bootstrap options.
---@param name string
---@return fun(m: faultline.member): faultline.bootstrap_options
local function choose_method(name)
  local is_listed = random(3) > 1
  return function(m)
    return { only = { m }, token = is_listed and name or nil, discovery = not is_listed and name or nil }
  end
end

---@param c faultline.cluster
---@param members faultline.member[]
---@param options_for fun(m: faultline.member): faultline.bootstrap_options
local function start_members(c, members, options_for)
  local end_faults = inject_faults(c)
  for _, m in ipairs(shuffle { table.unpack(members) }) do
    c:bootstrap(options_for(m))
    if random(2) == 1 then sleep(random(0.0, 3.0)) end
  end
  sleep(random(0.0, 5.0))
  end_faults()
  -- c:leader() is unreliable here: a member of the abandoned cluster may have a higher term.
  local cli, over = c:client { endpoints = members, timeout = 2*s }, now() + 5*min
  repeat
    kit.revive(members)
    sleep(100*ms)
  until cli:put("begun", "x") or now() > over -- Discovery retries back off from 2 s to 256 s.
  expect(now() < over, "bootstrap completes")
  kit.revive(members)
  for _, m in ipairs(members) do
    local exit = m.exit or ""
    expect(not exit:find("has already been bootstrapped", 1, true), "an interrupted bootstrap can be retried")
  end
end

-- Start a bootstrap with a different token or member list, abandon it, and wipe the members. Returns the member,
-- if any, that was overlooked and keeps running.
---@param c faultline.cluster
---@return faultline.member?
local function abandon_bootstrap(c)
  local order, options_for, peers = shuffle(c:members()), choose_method("given up"), { "m" .. #c + 1 }
  for i = 1, #c do peers[#peers + 1] = i end
  if random(2) == 1 and members_for_quorums(#peers) == #peers then
    options_for = function(m) return { only = { m }, token = "begun", member = { [m.id] = { peers = peers } } } end
  end
  for i = 1, random(#kit.bare_quorum(c, order) - 1) do c:bootstrap(options_for(order[i])) end
  sleep(random(0.0, 8.0))
  local left = random(3) > 1 and order[1].alive and order[1] or nil
  kit.wipe(kit.filter(order, function(m) return m ~= left and m.alive end))
  return left
end

-- A wiped member has lost its votes and log, so it must not bootstrap again. It has to be removed and re-added.
---@param c faultline.cluster
---@param options_for fun(m: faultline.member): faultline.bootstrap_options
---@param prober faultline.client
local function wipe_and_rejoin(c, options_for, prober)
  local m, listed = choose(c:followers()), prober:members()
  local function is_own(member) return member.id == m.member_id and member.name ~= "" end
  if #kit.filter(listed or {}, is_own) == 0 then return end
  c:network { latency = 1*ms, loss = 0, corrupt = 0, reorder = 0 }
  c:await_applied(c:leader().commit, { within = 20*s }) -- Every peer must know that m has started.
  kit.wipe { m }
  c:bootstrap(options_for(m))
  eventually(function() return not m.alive end, { within = 30*s })
  expect(m.exit:find("has already been bootstrapped", 1, true), "a wiped member cannot bootstrap again")
  eventually(function() return (c:remove_member(m)) end, { within = 60*s })
  eventually(function() return m.alive or (c:add_member { on = m }) end, { within = 60*s })
end

-- More members register than the discovery token allows. The first form the cluster, and the rest exit with an
-- error.
---@param c faultline.cluster
---@param world swarm.config
local function oversubscribe(c, world)
  local size, refused, members = #c - random(1, #c // 2), nil, nil
  c:network { latency = { 0, E / 20 }, loss = 0, corrupt = 0 }
  c:declare { intends = { "refused_start" } }
  c:bootstrap { discovery = "crowded", size = size }
  eventually(function()
    members = kit.running(c)
    refused = kit.others(c:members(), table.unpack(members))
    return #members <= size
  end, { within = 5*min, every = 100*ms })
  for _, m in ipairs(refused) do
    expect(m.exit:find("cluster is full", 1, true), "a surplus member exits because the cluster is full")
  end
  local cli = c:client { endpoints = members, timeout = 2*s }
  eventually(function() return (cli:put("begun", "x")) end, { within = 1*min, every = 100*ms })
  expect(#cli:members() == size, "the cluster has the discovery token's size")
  c:network(world.network)
  c:add_member { on = choose(refused) }
end

all.bootstrap = {
  members = { 3, 5 }, needs = "model", changes = true,
  -- Prefer asynchronous storage: otherwise a member sends nothing while its disk is stalled.
  shape = function(world)
    world.cluster.start, world.cluster.learners, world.cluster.backoff = "none", 0, 1
    world.cluster.async_storage = world.cluster.async_storage or random(3) > 1
  end,
}

function all.bootstrap.run(c, world)
  if random(5) == 1 then return oversubscribe(c, world) end
  local left = random(3) == 1 and abandon_bootstrap(c) or nil
  local members, options_for = kit.others(c:members(), left), choose_method("begun")
  -- Discovery would wait for the leftover member forever.
  if left then options_for = function(m) return { only = { m }, token = "begun" } end end
  start_members(c, members, options_for)
  if left then
    local is_apart = left.role ~= "leader"
    for _, m in ipairs(members) do -- The leftover member may have no cluster id yet.
      is_apart = is_apart and (not left.cluster_id or left.cluster_id ~= m.cluster_id)
    end
    expect(is_apart, "the leftover member stays outside the new cluster")
    sleep(random(0.0, 5.0))
    kit.wipe { left }
    c:bootstrap(options_for(left))
    c:await_healthy { within = 60*s }
  end
  local swarm = faults.begin(c, world)
  c:await_healthy { within = 60*s }
  if random(2) == 1 then
    wipe_and_rejoin(c, options_for, c:client { timeout = 5*s })
    c:network(world.network)
    swarm.moves = 1
  end
  clients.employ(swarm)
  swarm:strike_for(random(0.0, 5.0), world.pace)
  swarm:finish()
end

return all
