-- The default fuzz campaign for etcd binaries. It uses the faults of everything.lua in shorter runs with
-- lighter workloads. Each seed enables a random subset of both, so that a frequent bug does not end every run.

if not (offers("processes") and offers("revisions")) then return end

local faults = require "faults"
local kubernetes = require "workloads.kubernetes"
local requests = require "workloads.kv_requests"
local subset = require "subset"

-- Each runs until `swarm.is_over`.
---@type table<string, fun(swarm: swarm.state, cli: faultline.client)>
local workloads = { kubernetes = kubernetes.run }

function workloads.registers(swarm)
  swarm.c:load { clients = 2, rate = 8, keys = 4, timeout = 3*s, mix = { put = 3, get = 4, txn = 1, delete = 1 } }
end

function workloads.sessions(swarm)
  swarm.c:load { clients = 2, rate = 4, keys = 4, timeout = 3*s, mix = { lease = 2, lock = 1, put = 1 } }
end

function workloads.requests(swarm, cli)
  while not swarm.is_over do
    requests.make(cli)
    sleep(random() * 400*ms)
  end
end

-- Each member has a client that renews a lease through it.
function workloads.keepalive(swarm)
  for _, m in ipairs(swarm.c:members()) do
    local cli = swarm.c:client { endpoints = m, reconnect = 1*s }
    local lease = cli:grant(random(2, 4))
    if lease and cli:put("session/" .. m.name, "alive", { lease = lease }) then
      lease:auto(true)
      cli:watch("session/" .. m.name)
    end
  end
end

-- Each member has a long-lived watch, from now or from a future revision.
function workloads.watches(swarm)
  for _, m in ipairs(swarm.c:members()) do
    swarm.c:client { endpoints = m, reconnect = 1*s }:watch("\0", { ["end"] = "\0", rev = choose { 0, random(200) } })
  end
end

function workloads.compaction(swarm, cli)
  while not swarm.is_over do
    local key = "compacted/" .. random(2)
    local revision = random(2) == 1 and cli:delete(key) or cli:put(key, now())
    if revision and random(2) == 1 then cli:compact(revision) end
    sleep(random() * s)
  end
end

-- A restarted etcd keeps no log before its snapshot, so the isolated member needs a transfer.
function faults.kinds.snapshot(swarm, m)
  if not m then return end
  swarm.c:isolate(m)
  return function()
    for _, other in ipairs(swarm.c:members()) do
      if other ~= m and other.alive then
        other:crash()
        other:restart()
      end
    end
    swarm.c:heal()
  end
end

local election = param("election", choose { 0.5, 1 })
local batch = param("compaction_batch", choose { 0, 2, 10 }) -- 0: the server's default.
local upgrade = param("upgrade", "") -- The NAME of a --server-binary to move to during the faults.
local world = {
  cluster = {
    members = param("members", choose { 1, 3, 3, 3, 3, 5 }),
    election = election,
    pre_vote = param("pre_vote", random(3) > 1),
    snapshot_entries = param("snapshot_entries", choose { 5, 20, 10000 }),
    thread_delay = param("thread_delay", choose { 0, 1*ms, 10*ms }),
    tcp_split = param("tcp_split", choose { 0, 0.02, 0.3 }),
    socket_buffer = param("socket_buffer", choose { 4*KiB, 64*KiB, 1*MiB }),
    ordered_names = param("ordered_names", random(4) == 1),
    compaction_batch = batch > 0 and batch or nil,
  },
  network = { latency = { 0.1*ms, param("latency", choose { 1*ms, 10*ms }) }, loss = 0, reorder = 0 },
  kinds = subset("faults", {
    "crash", "power_off", "stop", "pause", "partition", "isolate", "cut", "hold", "late", "disk_stall", "slow", "skew",
    "move_leader", "compact", "storm", "client", "membership", "defrag", "snapshot",
  }, 7),
  ambushes = param("triggered", random(2) == 1),
  points = {
    { "before:syscall fdatasync", 20 }, { "after:syscall fdatasync", 20 }, { "after:syscall fdatasync /snap/", 8 },
    { "after:syscall write /wal/", 10 }, { "after:syscall pwrite64", 20 }, { "before:syscall fsync", 2 },
    { "after:syscall renameat", 1 }, { "role:candidate", 1 }, { "role:leader", 1 }, { "commit", 10 },
    { "receive MsgSnap", 1 }, { "receive MsgReadIndex", 5 }, { "send MsgVoteResp", 1 },
  },
  answers = { each = 2*s, within = 60*s },
}
local chosen = subset("workloads", {
  "kubernetes", "registers", "sessions", "requests", "keepalive", "watches", "compaction",
}, 3)

---@param c faultline.cluster
local function roll(c)
  for _, m in ipairs(c:members()) do
    sleep(random() * 3*s)
    if m.alive then m:crash() end
    if m.exit ~= "removed" and m.exit then m:restart { binary = upgrade } end
  end
end

scenario "swarm: server processes" {
  tags = { "swarm" }, seeds = 100, limit = 10*min,
  cluster = world.cluster, network = world.network,
  run = function(c)
    c:await_healthy { within = 60*s }
    local swarm = faults.begin(c, world, {})
    if upgrade ~= "" then
      swarm.is_changing = true -- A member that joins on the old binary could not follow.
      spawn(roll, c)
    end
    for i, name in ipairs(chosen) do
      swarm.clients[i] = c:client { timeout = 3*s, reconnect = 1*s }
      spawn(workloads[name] or error("workloads: there is no " .. name), swarm, swarm.clients[i])
    end
    local stop = now() + param("duration", 12*s)
    while now() < stop - 3*s do
      sleep(random() * 2.5*s)
      faults.strike(swarm)
    end
    sleep(math.max(0, stop - now()))
    swarm.is_over = true
    faults.heal(swarm)
    faults.await_answer(swarm, faults.prober(swarm))
  end,
}
