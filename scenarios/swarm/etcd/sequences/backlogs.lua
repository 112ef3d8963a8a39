-- etcd works in batches, and a light workload never fills one. These sequences cross the batches' limits.

local api = require "etcd.api"
local kit = require "toolkit"

local WATCH_BATCH_REVISIONS, WATCHES_PER_SYNC, DATABASE_BATCH_ROWS, TRANSACTION_OPERATIONS = 1000, 512, 10000, 128

---@type table<string, swarm.server_sequence>
local all = {}

-- A compaction in small batches would need a sync for every few of these revisions.
---@param smallest_batch integer
---@return fun(swarm: swarm.state): boolean
local function has_room(smallest_batch)
  return function(swarm)
    local cluster = swarm.world.cluster
    return not cluster.quota and not cluster.compact_period and (cluster.compaction_batch or 1000) >= smallest_batch
  end
end

---@param cli faultline.client
---@param options faultline.watch_options
---@return faultline.watch|false
local function watch(cli, options)
  options["end"] = "backlog0"
  return cli:watch("backlog/", options)
end

-- Spares the rest of the run the backlog.
---@param cli faultline.client
---@return any is_done
local function discard(cli)
  local revision = cli:delete("backlog/", "backlog0") and cli:put("backlog", unique_value())
  return revision and cli:compact(revision)
end

-- One client stops reading, one starts from the beginning, and a follower misses everything.
all.watch_backlog = {
  state = "watches were more than a batch of revisions behind", voters = 1, applies = has_room(10),
  run = function(on)
    local cli, slow = on:patient_client(on.leader), on:patient_client(on.leader)
    local first, blocked = cli:put("backlog/first", unique_value()), watch(slow, { prev_kv = true })
    if not first then return false end
    local absent = { table.unpack(on.followers, 1, #on.followers // 2) }
    for _, m in ipairs(absent) do m:pause() end
    slow:pause()
    for _ = 1, 4 do cli:put("backlog/large", kit.padded_value(48*KiB)) end -- Fills the stream's window.
    for _ = 0, WATCH_BATCH_REVISIONS // 150 do
      api.batch(cli, 150, function(i)
        local puts = { { "put", "backlog/a" .. i % 3, unique_value() }, { "put", "backlog/b", unique_value() } }
        return "txn", { success = puts }
      end)
    end
    local late = watch(cli, { rev = first })
    slow:resume()
    for _, m in ipairs(absent) do m:resume() end
    local last = cli:put("backlog/last", unique_value())
    local has_caught_up = last and api.drain(late, last) and api.drain(blocked, last)
    discard(cli)
    return has_caught_up
  end,
}

-- Watches of overlapping ranges start at different revisions. Some are cancelled, and a compaction overtakes others.
all.many_watches = {
  state = "more watches were behind than etcd serves at once", voters = 1,
  run = function(on)
    local cli, watches, opened = on:patient_client(on.followers[1] or on.leader), {}, 0
    local function write() api.batch(cli, 6, function(i) return "put", "many/" .. i, unique_value() end) end
    local first, count = cli:put("many/0", unique_value()), WATCHES_PER_SYNC + 30
    if not first then return false end
    write()
    for i = 1, count do
      spawn(function()
        local from = random(6)
        local options = { rev = first + random(0, 6), ["end"] = i % 8 == 0 and "many/" .. from + random(2) or nil }
        watches[i] = cli:watch("many/" .. from, options)
        opened = opened + 1
      end)
    end
    kit.await(10*s, function() return opened == count end)
    if random(2) == 1 then cli:compact(first + 3) end
    sleep(300*ms)
    for i = 1, count do
      if watches[i] and random(8) > 1 then watches[i]:cancel() end
    end
    write()
    sleep(300*ms)
    return opened == count
  end,
}

-- A row that is lost between two batches of a defragmentation or a restart shows only in the history.
all.large_history = {
  state = "a member rewrote, loaded and compacted more than a batch of rows", voters = 1, applies = has_room(1000),
  run = function(on)
    local m, puts = on.followers[1] or on.leader, {}
    local cli, own = on:patient_client(on.leader), on:patient_client(m)
    for i = 1, TRANSACTION_OPERATIONS do puts[i] = { "put", "backlog/" .. i, unique_value() } end
    local first, count = cli:put("backlog/first", unique_value()), DATABASE_BATCH_ROWS // #puts + 2
    local last = api.batch(cli, count, function() return "txn", { success = puts } end)
      and own:put("backlog/last", unique_value())
    if not (first and last and m:defrag()) then return false end
    kit.reboot { m }
    on.c:await_healthy { within = 60*s }
    for revision = last - 6, last do own:range("backlog/", "backlog0", { rev = revision }) end
    api.drain(watch(own, { rev = last - 6 }), last)
    eventually(function() return m.database > 0 end) -- It is unknown until the first poll after a restart.
    local size = m.database
    if not discard(own) then return false end
    eventually(function()
      sleep(500*ms)
      return m:defrag() and own:put("backlog", unique_value()) and m.database < size / 2
    end)
    return true
  end,
}

-- The member's limit for a request is also that for a fragment.
all.large_events = {
  state = "the events of one revision needed several fragments", voters = 1,
  applies = function(swarm) return not swarm.world.cluster.quota and swarm.world.cluster.socket_buffer >= 64*KiB end,
  run = function(on)
    local cli = on:patient_client(on.leader)
    if not api.has_flag(on.c, "max-request-bytes") then
      api.refuses("a request above its limit", cli:put("backlog/huge", kit.padded_value(1537*KiB)))
    end
    for i = 1, 3 do cli:put("backlog/" .. i, kit.padded_value(700*KiB)) end
    local fragmented = watch(cli, { prev_kv = true, fragment = true })
    local revision = cli:delete("backlog/", "backlog0")
    local has_arrived = revision and api.drain(fragmented, revision)
    discard(cli)
    return has_arrived
  end,
}

-- Renewals and revocations reorder the queue of expiries, and a new leader rebuilds it. The `lease` checker allows an
-- expiry to be 30 s late, since it must cope with faults; here there are none.
all.lease_queue = {
  state = "leases of different lengths expired around a change of leader", voters = 1,
  applies = function(swarm) return not api.is_overridden(swarm.c, "election-timeout") end,
  run = function(on)
    local c, cli, leases, longest = on.c, on:patient_client(on.leader), {}, math.ceil(1.5 * E) + 1
    for i = 1, 9 do
      leases[i] = cli:grant(i == 1 and 1*hour or random(longest - 1, longest))
      if not (leases[i] and cli:put("queued/" .. i, unique_value(), { lease = leases[i] })) then return false end
    end
    cli:watch("queued/", { ["end"] = "queued0" })
    leases[2]:auto(true)
    sleep(E)
    leases[3]:revoke()
    if on.followers[1] and random(4) > 1 then c:move_leader(on.followers[1]) end
    sleep(E / 2)
    for i = 4, 6 do leases[i]:keepalive() end
    local leader = c:await_leader()
    local term = leader.term
    sleep(longest + E + 1.5*s)
    local left = cli:range("queued/3", "queued0")
    if not (left and kit.leads(leader, term)) then return false end
    expect(#left == 0, "a healthy cluster ends a lease when it is due")
    leases[9]:keepalive()
    leases[2]:revoke()
    return true
  end,
}

return all
