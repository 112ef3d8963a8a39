-- Measures what a server costs. Store one build's results with --db, and run another --against them with
-- --max-regression. The network and the disk are steady, so that a difference comes from the server.
local REQUESTS, BACKLOG = 10, 60
local COMMIT_DELAY = 150*ms -- What a server writes shortly after its reply belongs to the request.
local RESOURCES = { "descriptors", "threads", "goroutines" }

---Runs an action, and records its syncs and bytes for each of `count` units of work.
---@param c faultline.cluster
---@param unit string
---@param count number
---@param action fun()
local function measure(c, unit, count, action)
  local before = c:cost()
  action()
  local after = c:cost()
  record("syncs_per_" .. unit, (after.syncs - before.syncs) / count)
  if not offers("native") then record("disk_bytes_per_" .. unit, (after.disk_bytes - before.disk_bytes) / count) end
  record("sent_bytes_per_" .. unit, (after.bytes - before.bytes) / count)
end

---@param metric string
---@param action fun()
local function timed(metric, action)
  local began = now()
  action()
  record(metric, now() - began)
end

---Sends puts or gets for the keys k1 to k`count` at once, and waits for all replies.
---@param client faultline.client
---@param operation string
---@param count integer
---@param ... string the value of a put
local function burst(client, operation, count, ...)
  local calls = {}
  for i = 1, count do calls[i] = client:async(operation, "k" .. i, ...) end
  for _, call in ipairs(calls) do call:await() end
end

---@param client faultline.client
---@param value string
local function await_write(client, value)
  eventually(function() return client:put("probe", value) end, { within = 60*s + 30*E })
end

---@param c faultline.cluster
---@param client faultline.client
local function measure_requests(c, client)
  measure(c, "write", REQUESTS, function()
    for i = 1, REQUESTS do timed("write_latency", function() expect(client:put("k" .. i, "one")) end) end
    sleep(COMMIT_DELAY)
  end)
  measure(c, "burst_write", REQUESTS, function()
    timed("burst_write_latency", function() burst(client, "put", REQUESTS, "many") end)
    sleep(COMMIT_DELAY)
  end)
  measure(c, "read", REQUESTS, function()
    for i = 1, REQUESTS do timed("read_latency", function() expect(client:get("k" .. i)) end) end
  end)
  timed("burst_read_latency", function() burst(client, "get", REQUESTS) end)
  measure(c, "idle_second", 1, function() sleep(1*s) end)
end

---@param c faultline.cluster
---@param client faultline.client
---@param follower faultline.member
local function measure_catch_up(c, client, follower)
  follower:crash()
  await_write(client, "behind")
  for round = 1, BACKLOG // REQUESTS do burst(client, "put", REQUESTS, tostring(round):rep(200)) end
  measure(c, "catch_up", 1, function()
    timed("catch_up_time", function()
      follower:restart()
      c:await_healthy { within = 60*s + 30*E }
    end)
  end)
end

---@param c faultline.cluster
local function measure_failover(c)
  local leader = c:await_leader()
  local client = c:client { endpoints = c:followers(), timeout = E / 5, reconnect = 1*s }
  timed("failover_time", function()
    leader:crash()
    await_write(client, "failover")
  end)
  leader:restart()
  c:await_healthy { within = 60*s + 30*E }
end

---Uses each of etcd's services once, and releases what it took.
---@param c faultline.cluster
---@param client faultline.client
local function use_etcd(c, client)
  local revision = client:put("watched", "earlier")
  expect(revision)
  local current, behind = client:watch("watched"), client:watch("watched", { rev = revision })
  timed("watch_latency", function() expect(client:put("watched", "later") and current:next()) end)
  expect(behind:next())
  current:cancel()
  behind:cancel()
  for _ = 1, 5 do -- Enough streams for a leak in each to stand out from the peers' changing connections.
    local watcher = c:client { endpoints = c:leader() }
    watcher:watch("watched"):cancel()
    watcher:disconnect()
  end
  timed("compaction_time", function() expect(client:compact(revision)) end)
  timed("backup_time", function() expect(c:backup(c:await_leader())) end)
  timed("defragmentation_time", function() expect(c:await_leader():defrag()) end)
end

---One round of work after which a server should hold no more than before.
---@param c faultline.cluster
local function churn(c)
  for _, member in ipairs { c:await_leader(), c:followers()[1] } do
    local client = c:client { endpoints = member, timeout = E }
    burst(client, "put", 3, "round")
    burst(client, "get", 3)
    local lease = offers("leases") and client:grant(math.ceil(10*E))
    if lease then
      lease:keepalive()
      lease:revoke()
    end
    if offers("etcd") and member.role == "leader" then use_etcd(c, client) end
    client:disconnect()
  end
  for _, follower in ipairs(c:followers()) do
    for _ = 1, 2 do
      c:reset(follower)
      sleep(0.3*E)
    end
  end
  c:await_healthy()
end

---The sum over all members. The least of a few samples leaves out what only lasts for a moment.
---@param c faultline.cluster
---@return table<string, integer>
local function resources(c)
  local least = {}
  for _ = 1, 3 do
    sleep(170*ms)
    for _, name in ipairs(RESOURCES) do
      local sum = 0
      for _, member in ipairs(c:members()) do sum = sum + (member[name] or 0) end
      least[name] = math.min(least[name] or sum, sum)
    end
  end
  return least
end

---@param c faultline.cluster
---@param round fun(c: faultline.cluster)
---@param count integer
local function measure_growth(c, round, count)
  round(c) -- The first round fills pools and caches.
  local before = resources(c)
  for _ = 1, count do round(c) end
  local after = resources(c)
  for _, name in ipairs(RESOURCES) do
    if before[name] > 0 then record(name .. "_gained", after[name] - before[name]) end
  end
end

local releases_log_at = 0 -- etcd keeps its log for 30 s after a transfer.

---Leaks hide on error paths. A follower is cut off, so that requests time out there. It then needs a snapshot, whose
---first transfer breaks. If it catches up without one, the leader has kept a log that it should have released.
---@param c faultline.cluster
local function fail_requests_and_transfer(c)
  local leader, follower = c:await_leader(), c:followers()[1]
  local writer, stranded = c:client { endpoints = leader }, c:client { endpoints = follower, timeout = 100*ms }
  c:isolate(follower)
  c:reset(follower)
  burst(stranded, "get", REQUESTS)
  burst(stranded, "put", REQUESTS, "stranded")
  sleep(math.max(0, releases_log_at - now()))
  for _ = 1, 3 do burst(writer, "put", REQUESTS, "missed") end
  local has_snapshot = false
  at("send MsgSnap", { member = leader, nth = 1 }, function()
    has_snapshot = true
    c:reset(follower)
  end)
  c:heal()
  timed("rejoin_time", function() c:await_healthy() end)
  record("log_retained", has_snapshot and 0 or 1)
  releases_log_at = now() + 31*s
  writer:disconnect()
  stranded:disconnect()
end

scenario "the cost of requests, reconnections and recovery" {
  needs = { "processes", "registers" }, seeds = 8,
  network = { latency = { 4*ms, 5*ms } },
  run = function(c)
    timed("bootstrap_time", function() c:await_healthy() end)
    local client = c:client { endpoints = c:await_leader() }
    await_write(client, "first")
    measure_requests(c, client)
    measure_growth(c, churn, 2)
    if offers("failover") and #c >= 3 then
      measure_catch_up(c, c:client { endpoints = c:await_leader() }, c:followers()[1])
      measure_failover(c)
    end
  end,
}

scenario "the cost of failed requests and snapshot transfers" {
  needs = { "processes", "etcd" }, seeds = 8,
  cluster = { snapshot_entries = 5, catchup_entries = 5, heartbeat = 500*ms, election = 2500*ms },
  network = { latency = { 4*ms, 5*ms } },
  run = function(c)
    c:await_healthy()
    measure_growth(c, fail_requests_and_transfer, 1)
  end,
}

-- Small batches and a slow disk make maintenance last as it does on a large store.
scenario "the cost of maintenance to other clients" {
  needs = { "processes", "etcd" }, seeds = 8,
  cluster = { members = 1, compaction_batch = 5 }, disk = { sync = { 10*ms, 11*ms } },
  run = function(c)
    c:await_healthy()
    local client, puts, revision = c:client(), {}, nil
    for i = 1, 100 do puts[i] = { "put", "k" .. i, "x" } end
    for _ = 1, 5 do revision = client:txn { success = puts }.revision end

    local kinds = {
      backup = function() return c:backup(c[1]) end,
      compaction = function() return client:compact(revision) end,
      defragmentation = function() return c[1]:defrag() end,
    }
    for name, maintain in pairs(kinds) do
      local is_done = false
      spawn(function()
        expect(maintain())
        is_done = true
      end)
      repeat
        timed(name .. "_write_latency", function() expect(client:put("probe", now())) end)
        timed(name .. "_read_latency", function() expect(client:get("probe")) end)
      until is_done
    end
  end,
}
