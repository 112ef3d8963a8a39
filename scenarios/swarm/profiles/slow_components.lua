-- Profiles with a slow component: watchers, a follower that lags under load, or a leader's disk.

local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.profile>

-- Write revisions of one to seven keys, back to back.
---@param cli faultline.client
---@param count integer
---@param value string
local function write_history(cli, count, value)
  for i = 1, count do
    local puts = {}
    for k = 1, random(1, 7) do puts[k] = { "put", "k" .. k, value .. i } end
    cli:txn { success = puts }
  end
end

-- Watch from revision `first` to `last`, with random pauses, progress requests and disconnects.
---@param cli faultline.client
---@param first integer
---@param last integer
local function follow(cli, first, last)
  local watch, seen = cli:watch("k", {
    ["end"] = "l", rev = first, fragment = random(3) > 1, prev_kv = random(2) == 1,
  }), 0
  while seen < last do
    if random(100) == 1 then
      cli:pause()
      sleep(random(0.0, 3.0))
      cli:resume()
      watch:progress()
    end
    local event, err = watch:next { within = 1*min }
    expect(event or err.code == "compacted", "a slow watcher catches up")
    if not event then return end
    expect(event.mod_revision >= seen, "watch revisions never decrease")
    seen = event.mod_revision
    if random(200) == 1 then cli:disconnect() end
  end
end

-- Create a client, sometimes on a narrow link that disconnects mid-batch. That is rarer with fixed `endpoints`,
-- the idle case, where a reconnect would hide a missed wakeup.
---@param c faultline.cluster
---@param endpoints faultline.member[]?
---@return faultline.client
local function watch_client(c, endpoints)
  local cli, width = c:client { timeout = 10*s, endpoints = endpoints }, random(40, 150) * KiB
  if random(3) > (endpoints and 2 or 1) then
    for _, m in ipairs(c:members()) do c:link(m, cli, { bandwidth = width }) end
    spawn(function()
      for _ = 1, random(5) do
        sleep(random(0.0, 3.0))
        cli:disconnect()
      end
    end)
  end
  return cli
end

all.slow_watchers = {
  members = { 1, 5 },
  suits = function(world) return world.cluster.max_message > 512 end,
  -- A short link queue would break the stream on every large batch.
  shape = function(world)
    world.cluster.compact_period, world.network.queue, world.network.bandwidth = nil, 4096, 0
    if random(3) > 1 then world.cluster.max_request = 8*KiB end -- Fragment most batches.
  end,
}

function all.slow_watchers.run(c, world)
  setup.await_calm(c)
  local is_quiet, there = world.cluster.members > 2 and random(2) == 1, c[random(world.cluster.members)]
  if is_quiet then c:isolate(there) end
  local cli = c:client { timeout = 10*s, endpoints = is_quiet and kit.others(c:members(), there) or nil }
  local first
  eventually(function()
    first = cli:put("k", "0")
    return first
  end, setup.patience())
  write_history(cli, random(100, 500), ("v"):rep(choose { 0, 300, 300 }))
  local load = not is_quiet and c:load { clients = 2, rate = 100, mix = { put = 3, delete = 1, txn = 1 }, keys = 10 }
  local last, followers, over = cli:put("k", "1"), random(1, 3), 0
  for _ = 1, followers do
    spawn(function()
      follow(watch_client(c, is_quiet and { there } or nil), choose { first, random(first, last) }, last)
      over = over + 1
    end)
  end
  sleep(random(0.0, 1.0))
  c:heal() -- In the idle case, missed events must arrive without further writes.
  eventually(function() return over == followers end, { within = 3*min })
  if load then load:stop() end
end

all.lagging_follower = {
  members = { 3, 5 },
  -- Sending a snapshot takes longer than creating several, but two chunks fit in an election timeout.
  shape = function(world)
    local cluster = world.cluster
    cluster.heartbeat, cluster.election, cluster.election_spread, cluster.candidate_timeout = 100*ms, 1*s, 1*s, nil
    cluster.snapshot_entries, cluster.catchup_entries = 10, random(1, 10)
    cluster.max_inflight, cluster.max_message, cluster.max_request = 512, 8*KiB, 1536*KiB
    world.network = { tcp = world.network.tcp, latency = { 0.1*ms, 1*ms }, bandwidth = random(160, 256) * KiB }
  end,
}

-- The `catch-up` checker makes the assertions.
function all.lagging_follower.run(c, world)
  c:await_leader(setup.patience())
  local away = choose(c:followers())
  local up = kit.others(c:members(), away)
  away:crash()
  local cli = c:client { endpoints = up, timeout = 30*s }
  for i = 1, random(30, 80) do cli:put("k" .. i, ("x"):rep(8*KiB)) end
  c:load { clients = 4, rate = random(10, 30), mix = { put = 1 }, endpoints = up }
  away:restart()
  sleep(75*s)
end

all.stalled_leader_disk = {
  members = { 3, 7 },
  -- With synchronous storage, a stalled log disk must depose the leader. A stall of a separate data disk must not.
  shape = function(world)
    world.cluster.check_quorum, world.cluster.async_storage, world.cluster.learners = true, false, 0
    if random(2) == 1 then world.disk.log_apart, world.cluster.commit_interval = true, choose { 20, 100 } * ms end
  end,
}

function all.stalled_leader_disk.run(c, world)
  setup.await_calm(c)
  local load = c:load(world.work)
  for _ = 1, random(1, 3) do
    local old = c:await_leader(setup.patience())
    c:await_applied(old.commit, { within = 3*min }) -- Let the previous stall's backlog drain first.
    sleep(random(0.0, 3.0))
    if world.disk.log_apart and world.cluster.commit_interval > 0 then
      local term = old.term
      old:disk { stall = 4 * E, only = "data" }
      sleep(5 * E)
      expect(old.role == "leader" and old.term == term, "a stalled data disk does not depose the leader")
    end
    old:disk { stall = 20 * E + 20*s }
    c:await_leader { other_than = old, within = 10 * E + 5*s }
    sleep(20 * E + 20*s)
  end
  load:stop()
end

return all
