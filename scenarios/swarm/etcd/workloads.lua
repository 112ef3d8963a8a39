-- The workloads of the etcd fuzzer. Each runs until `swarm.is_over`.

local aliases = require "etcd.episodes.aliases"
local api = require "etcd.api"
local general = require "workloads.general"
local kit = require "toolkit"
local kubernetes = require "workloads.kubernetes"
local leases = require "workloads.leases"
local permissions = require "etcd.permissions"
local requests = require "workloads.kv_requests"

---@type table<string, fun(swarm: swarm.state, cli: faultline.client)>
local workloads = { kubernetes = kubernetes.run, transactions = general.transactions, users = permissions.run }
for name, workload in pairs(aliases.workloads) do workloads[name] = workload end

---@param swarm swarm.state
---@param options faultline.load_options
local function run_load(swarm, options)
  local load = swarm.c:load(options)
  while not swarm.has_recovered do sleep(200*ms) end
  load:stop()
end

function workloads.registers(swarm)
  run_load(swarm, { clients = 2, rate = 8, keys = 4, timeout = 3*s, mix = { put = 3, get = 4, txn = 1, delete = 1 } })
end

-- Each member has a client that reads what the others write. A member that is cut off still gets requests.
function workloads.readers(swarm)
  for _, m in ipairs(kit.voters(swarm.c)) do
    local cli = swarm.c:client { endpoints = m, timeout = 1*s, reconnect = 1*s }
    spawn(swarm.work, swarm, 400*ms, function()
      if random(4) == 1 then cli:async("put", "shared", unique_value()) else api.send_read(cli, "shared") end
    end)
  end
end

function workloads.sessions(swarm, cli)
  spawn(swarm.work, swarm, 1*s, function() leases.step(cli) end)
  run_load(swarm, { clients = 2, rate = 4, keys = 4, timeout = 3*s, mix = { lease = 2, lock = 1, put = 1 } })
end

function workloads.requests(swarm, cli) swarm:work(400*ms, function() requests.make(cli) end) end

-- Each member has a client that renews a lease through it.
function workloads.keepalive(swarm)
  for _, m in ipairs(kit.voters(swarm.c)) do
    local cli = swarm.c:client { endpoints = m, reconnect = 1*s }
    local lease = cli:grant(random(2, 4))
    if lease and cli:put("session/" .. m.name, unique_value(), { lease = lease }) then
      lease:auto(true)
      cli:watch("session/" .. m.name)
    end
  end
end

-- A lease that outlasts the run, and a watch of all that follows it.
function workloads.observer(_, cli)
  local lease = cli:grant(3*hour)
  local revision = lease and cli:put("observer", unique_value(), { lease = lease })
  if revision then cli:watch("\0", { ["end"] = "\0", rev = revision }) end
end

-- Each member is asked about a lease whose keys change, and which is renewed, revoked or left to expire.
function workloads.lookups(swarm, owner)
  local lease
  for _, m in ipairs(kit.voters(swarm.c)) do
    local cli = swarm.c:client { endpoints = m, timeout = 1*s, reconnect = 1*s }
    spawn(swarm.work, swarm, 600*ms, function()
      if lease and random(6) == 1 then cli:lease(lease.id):keepalive() end
      if lease then cli:lease(lease.id):ttl { keys = true } end
    end)
  end
  swarm:work(500*ms, function()
    if not lease or random(12) == 1 then lease = owner:grant(random(3, 9)) end
    owner:put("attached/" .. random(3), unique_value(), { lease = random(3) > 1 and lease or nil })
    if lease and random(15) == 1 then lease:revoke() end
  end)
end

-- etcd lets a transaction put a key and delete it, if the delete is open-ended. No other workload's keys follow "~".
function workloads.rewrites(swarm, cli)
  for _, filter in ipairs { false, "noput", "nodelete" } do
    cli:watch("~", { ["end"] = "\0", prev_kv = true, filter = filter or nil })
  end
  local compacts = random(4) == 1
  swarm:work(400*ms, function()
    local key = "~" .. random(3)
    local steps = { { "put", key, unique_value() }, { "delete", "~" .. random(3), "\0" }, { "range", "~", "\0" } }
    local reply = cli:txn { success = shuffle(steps) }
    if reply and compacts and random(8) == 1 then cli:compact(reply.revision) end
  end)
end

-- etcd's own client library competes for a lock, and watches it. Each process costs about 0.2 CPU-seconds.
function workloads.etcdctl(swarm)
  local function run(within, ...) local _ = swarm.c:exec({ "etcdctl", ... }, { within = within }) end
  spawn(run, 12*s, "watch", "--prefix", "--prev-kv", "door/")
  local function compete() run(random(2, 5), "lock", "--ttl=2", "door") end
  for _ = 1, 2 do spawn(swarm.work, swarm, 200*ms, compete) end
end

function workloads.large_requests(swarm, cli)
  swarm:work(600*ms, function()
    local filler = ("x"):rep(random(400*KiB))
    cli:txn { compare = { { "absent", "version", ">", 0 } }, success = { { "put", "absent", filler } } }
  end)
end

-- Fill the quota, and free it as etcd's documentation says. A member that was down or behind can raise the alarm
-- again, so the operator stays until the end.
function workloads.large_values(swarm, cli)
  while not swarm.has_recovered do
    if not swarm.is_over then cli:put("large", unique_value() .. ("x"):rep(random(32*KiB))) end
    if #(cli:alarms() or {}) > 0 then
      local all = cli:range("large", "largf", { count_only = true })
      if all then cli:compact(all.revision) end
      for _, m in ipairs(swarm.c:members()) do
        if m.alive then m:defrag() end
      end
      cli:disarm()
    end
    sleep(random() * 400*ms)
  end
end

-- Two clients share a gRPC proxy, which merges their watches and caches serializable reads.
function workloads.proxy(swarm)
  local c = swarm.c
  if swarm.world.cluster.tls then return record("skipped_proxies", 1) end -- Its clients have no certificates.
  local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints=" .. c:endpoints(),
                        "--listen-addr=0.0.0.0:23790", "--data-dir=/tmp/proxy", fuzz = false }
  for _ = 1, 2 do
    local cli = c:client { endpoints = proxy.name .. ":23790", timeout = 3*s, reconnect = 1*s }
    spawn(function()
      local lease = cli:grant(random(3, 6))
      if lease then lease:auto(true) end
      cli:watch("proxied/", { ["end"] = "proxied0" })
      swarm:work(600*ms, function()
        local key, how = "proxied/" .. random(2), random(4)
        if how <= 2 then cli:get(key, { serializable = how == 1 }) end
        if how == 3 then cli:put(key, unique_value(), { lease = random(3) == 1 and lease or nil }) end
        if how == 4 then cli:delete(key) end
      end)
    end)
  end
end

-- The leases that the feature `lease_checkpoints` has granted are renewed, looked up or left to expire.
function workloads.old_leases(swarm, cli)
  local ids = cli:leases() or {}
  if not ids[1] then return end
  swarm:work(1*s, function()
    local lease = cli:lease(choose(ids))
    if random(6) == 1 then lease:keepalive() else lease:ttl { keys = true } end
  end)
end

return workloads
