-- Profiles with a slow component: watchers, a follower that lags under load, or a leader's disk.

local slow = {
  watching = { members = { 1, 5 } }, behind = { members = { 3, 5 } }, hang = { members = { 3, 7 } },
}

---@param world swarm.config
---@return { within: number }
local function within(world) return { within = 30 * world.cluster.election + 30*s } end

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

---@param world swarm.config
---@return boolean
function slow.watching.suits(world) return world.cluster.max_message > 512 end

-- A short link queue would break the stream on every large batch.
---@param world swarm.config
function slow.watching.shape(world)
  world.cluster.compact_period, world.network.queue, world.network.bandwidth = nil, 4096, 0
  if random(3) > 1 then world.cluster.max_request = 8*KiB end -- Fragment most batches.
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

---@param c faultline.cluster
---@param world swarm.config
function slow.watching.run(c, world)
  local E = world.cluster.election
  c:network { latency = { E / 2000, E / 400 }, loss = 0, duplicate = 0, reorder = 0, corrupt = 0 }
  c:await_healthy(within(world))
  local is_quiet, there, others = world.cluster.members > 2 and random(2) == 1, c[random(world.cluster.members)], {}
  for _, m in ipairs(c:members()) do
    if m ~= there then others[#others + 1] = m end
  end
  if is_quiet then c:isolate(there) end
  local cli = c:client { timeout = 10*s, endpoints = is_quiet and others or nil }
  local first
  eventually(function()
    first = cli:put("k", "0")
    return first
  end, within(world))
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

---@return boolean
function slow.behind.suits() return true end

-- Sending a snapshot takes longer than creating several, but two chunks fit in an election timeout.
---@param world swarm.config
function slow.behind.shape(world)
  local cluster = world.cluster
  cluster.heartbeat, cluster.election, cluster.election_spread, cluster.candidate_timeout = 100*ms, 1*s, 1*s, nil
  cluster.snapshot_entries, cluster.catchup_entries = 10, random(1, 10)
  cluster.max_inflight, cluster.max_message, cluster.max_request = 512, 8*KiB, 1536*KiB
  world.network = { tcp = world.network.tcp, latency = { 0.1*ms, 1*ms }, bandwidth = random(160, 256) * KiB }
end

-- The `catch-up` checker makes the assertions.
---@param c faultline.cluster
---@param world swarm.config
function slow.behind.run(c, world)
  c:await_leader(within(world))
  local away, up = choose(c:followers()), {}
  away:crash()
  for _, m in ipairs(c:members()) do
    if m ~= away then up[#up + 1] = m end
  end
  local cli = c:client { endpoints = up, timeout = 30*s }
  for i = 1, random(30, 80) do cli:put("k" .. i, ("x"):rep(8*KiB)) end
  c:load { clients = 4, rate = random(10, 30), mix = { put = 1 }, endpoints = up }
  away:restart()
  sleep(75*s)
end

---@return boolean
function slow.hang.suits() return true end

-- With synchronous storage, a stalled log disk must depose the leader. A stall of a separate data disk must not.
---@param world swarm.config
function slow.hang.shape(world)
  world.cluster.check_quorum, world.cluster.async_storage, world.cluster.learners = true, false, 0
  if random(2) == 1 then world.disk.log_apart, world.cluster.commit_interval = true, choose { 20, 100 } * ms end
end

---@param c faultline.cluster
---@param world swarm.config
function slow.hang.run(c, world)
  local E = world.cluster.election
  c:network { latency = { E / 2000, E / 400 }, loss = 0, duplicate = 0, reorder = 0, corrupt = 0 }
  c:await_healthy(within(world))
  local load = c:load(world.work)
  for _ = 1, random(1, 3) do
    local old = c:await_leader(within(world))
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

return slow
