-- Production-like configurations: large values, slow and distant links, slow CPUs, mixed options, rolling
-- reconfiguration, and thousands of leases and watches. Long fault-free periods exercise the timing checkers.

declare_param("workload", { values = { "values", "watches", "leases", "requests" } })
declare_param("action", { values = { "none", "reconfigure", "isolate", "transfer" } })

---@type swarm.profile
local operators = { members = { 1, 9 }, needs = "model", limit = 6*hour }

local patience = { within = 30*min, every = 1*s }

-- Draw the options in which members may differ. Every heartbeat is well below every election timeout. PreVote stays
-- on: without it, a stale member with the shortest timeout resets the others' timers forever, in etcd too.
---@param heartbeat number the shortest in the cluster
---@return faultline.cluster_options
local function member_options(heartbeat)
  return {
    heartbeat = heartbeat * choose { 1, 1, 2 }, election = heartbeat * choose { 10, 10, 20, 50 },
    max_inflight = choose { 1, 4, 64, 512, 512 }, max_message = choose { 4*KiB, 64*KiB, 1*MiB, 1*MiB },
    snapshot_entries = choose { 500, 10000 }, catchup_entries = choose { 100, 5000 },
    check_quorum = random(4) > 1, lease_checkpoint = random(3) == 1, quota = choose { 2048, 8192 } * MiB,
  }
end

---@param world swarm.config
function operators.shape(world)
  local distance = param("distance", choose { 0.2, 1, 1, 20, 60, 150, 450 } * ms)
  local heartbeat = distance > 150*ms and 1*s or distance > 20*ms and 300*ms or choose { 30*ms, 100*ms }
  local cluster = member_options(heartbeat)
  cluster.members, cluster.heartbeat, cluster.member = world.cluster.members, heartbeat, {}
  local different = param("different", choose { 0, random(cluster.members) })
  for i = 1, math.min(different, cluster.members) do cluster.member[i] = member_options(heartbeat) end
  local slowness = param("slowness", choose { 1, 1, 1, 10, 100 })
  world.cluster, world.disk = cluster, {}
  world.cpu = { request = slowness * 20*us, message = slowness * 5*us, entry = slowness * 5*us }
  world.network = {
    tcp = world.network.tcp,
    latency = { 0.9 * distance, 1.1 * distance },
    bandwidth = param("link_speed", choose { 0, 0, 0, 250000, 1250000, 125000000 }),
  }
end

-- A large value on a slow link outlasts the server's request timeout, but still takes effect.
---@param cli faultline.client
---@param key string
---@param value string
local function write(cli, key, value)
  eventually(function() return cli:put(key, value) or cli:get(key) == value end, patience)
end

-- Call `action` with 1 to `count` from concurrent tasks, and wait for them.
---@param count integer
---@param action fun(i: integer)
local function concurrently(count, action)
  local tasks, finished = math.min(count, 50), 0
  for first = 1, tasks do
    spawn(function()
      for i = first, count, tasks do action(i) end
      finished = finished + 1
    end)
  end
  eventually(function() return finished == tasks end, patience)
end

-- Each starts a workload, and returns the function that checks and ends it after the operator's action.
---@type table<string, fun(c: faultline.cluster, cli: faultline.client): fun()>
local workloads = {}

function workloads.values(c, cli)
  local value, reader, watches = ("x"):rep(choose { 100000, 100000, 500000, 1500000 }), c:client(), {}
  for i = 1, random(6000000 // #value) do watches[i] = reader:watch("large", { rev = 1 }) end
  write(cli, "large", value)
  return function()
    write(cli, "large", value)
    for _, watch in ipairs(watches) do
      local event = watch:next { within = patience.within }
      expect(event and #event.value == #value, "every watch receives the value")
    end
  end
end

function workloads.watches(c, cli)
  local reader, watches, keys = c:client(), {}, choose { 1, 30 }
  concurrently(choose { 100, 1000, 5000 }, function(i)
    local key = "watched/" .. i % keys
    watches[i] = reader:watch(key, { rev = 1, ["end"] = i % 7 == 0 and key .. "/" or nil })
  end)
  if random(2) == 1 then reader:disconnect() end
  return function()
    for i = 0, keys - 1 do write(cli, "watched/" .. i, "v") end
    for _, watch in ipairs(watches) do expect(watch:next { within = patience.within }, "every watch resumes") end
  end
end

function workloads.leases(_, cli)
  local kept = {}
  concurrently(choose { 10, 10, 200, 2000 }, function(i)
    local lease = cli:grant(choose { 1, 5, 20, 60 })
    if lease and i % 10 == 0 then
      lease:auto(true)
      cli:put("leased/" .. i, "v", { lease = lease })
      kept[#kept + 1] = lease
    end
  end)
  return function()
    for _, lease in ipairs(kept) do lease:auto(false) end
    cli:disconnect() -- On a slow link, the renewals that wait on the stream could keep the leases for hours.
    eventually(function()
      local left = cli:range("leased/", "leased0", { count_only = true })
      return left and left.count == 0
    end, patience)
  end
end

function workloads.requests(c)
  local function burst()
    local load = c:load { clients = choose { 2, 16, 64 }, value = choose { 64, 5000 }, timeout = choose { 1, 3, 30 } }
    eventually(function() return load.offered >= 300 end, { within = patience.within, every = 50*ms })
    load:stop()
  end
  burst()
  return burst
end

---@type table<string, fun(c: faultline.cluster, world: swarm.config)>
local actions = {}

function actions.none() end

function actions.reconfigure(c, world)
  local options = member_options(world.cluster.heartbeat)
  for i = 1, random(#c) do
    c[i]:stop()
    eventually(function() return not c[i].alive end, patience)
    c[i]:restart(options)
    c:await_leader { within = patience.within }
    sleep(random() * E)
  end
end

function actions.isolate(c)
  c:isolate(c:leader() or c[1])
  sleep(random(1, 6) * E)
  c:heal()
end

function actions.transfer(c) c:move_leader(c[random(#c)]) end

local function rest() sleep(random(4, 12) * E) end

---@param c faultline.cluster
---@param world swarm.config
function operators.run(c, world)
  local workload = param("workload", choose { "values", "watches", "leases", "requests" })
  local action = param("action", choose { "none", "reconfigure", "reconfigure", "isolate", "transfer" })
  c:await_healthy()
  rest()
  local cli = c:client { timeout = 2*min }
  local finish = workloads[workload](c, cli)
  actions[action](c, world)
  rest()
  finish()
  write(cli, "last", "v")
end

return { operators = operators }
