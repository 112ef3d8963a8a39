-- SPDX-License-Identifier: Apache-2.0
-- The CPU time of etcd's operations, by its own metrics. Compare a simulated campaign with one under --native.
-- The weights in sim/servers/linux/process/computation.c were chosen on the operations tagged "fitted" only.

local function cpu_time(c)
  local page = c:http("GET", "http://m1:2379/metrics").body
  return tonumber(page:match("\nprocess_cpu_seconds_total (%S+)"))
end

-- `prepare` returns the work to measure.
local function operation(tag, name, cluster, prepare)
  cluster.members = cluster.members or 1
  scenario(name) { tags = { tag }, seeds = 3, cpu = 1, cluster = cluster, run = function(c)
    c:await_healthy()
    local work = prepare(c, c:client { timeout = 60*s })
    sleep(1*s)
    local before, began = cpu_time(c), now()
    work()
    record("elapsed_time", now() - began)
    record("cpu_time", cpu_time(c) - before)
  end }
end

local function put_keys(client, count, size, options)
  for batch = 1, count // 100 do
    local puts = {}
    for i = 1, 100 do puts[i] = { "put", ("key/%d/%d"):format(batch, i), ("v"):rep(size), options } end
    expect(client:txn { success = puts })
  end
end

local function offer(c, duration, options)
  local load = c:load(options)
  sleep(duration)
  load:stop()
  eventually(function() return load.ok + load.failed == load.offered end, { every = 10*ms })
end

operation("fitted", "defragment 64 MiB", {}, function(c, client)
  for i = 1, 256 do expect(client:put("k" .. i, ("x"):rep(256*KiB))) end
  return function() expect(c[1]:defrag()) end
end)

operation("fitted", "40 logins", { auth = true, args = "--bcrypt-cost=10" }, function(c)
  return function()
    local puts = {}
    for i = 1, 40 do puts[i] = c:client():async("put", "k", "v") end
    for _, put in ipairs(puts) do expect(put:await()) end
  end
end)

operation("fitted", "revoke a lease with 50,000 keys", {}, function(_, client)
  local lease = client:grant(10*min)
  put_keys(client, 50000, 1, { lease = lease })
  return function() expect(lease:revoke()) end
end)

operation("fitted", "20,000 puts at once", {}, function(c)
  return function() offer(c, 200*ms, { clients = 20, rate = 100000, mix = { put = 1 }, keys = 10000, value = 256 }) end
end)

operation("fitted", "500 puts/s for 5 s on three members", { members = 3 }, function(c)
  return function() offer(c, 5*s, { clients = 10, rate = 500, mix = { put = 1 } }) end
end)

operation("fitted", "three idle members for 20 s", { members = 3 }, function()
  return function() sleep(20*s) end
end)

operation("unseen", "list 10,000 keys 20 times", {}, function(_, client)
  put_keys(client, 10000, 200)
  return function()
    for _ = 1, 20 do expect(#client:range("key/", nil, { prefix = true }) == 10000) end
  end
end)

operation("unseen", "100 puts to 500 watchers", {}, function(_, client)
  local watches = {}
  for i = 1, 500 do watches[i] = client:watch("k") end
  return function()
    for i = 1, 100 do expect(client:put("k", tostring(i))) end
    for _, watch in ipairs(watches) do
      for _ = 1, 100 do expect(watch:next { within = 5*s }) end
    end
  end
end)

operation("unseen", "10,000 linearizable reads", {}, function(c)
  return function() offer(c, 2*s, { clients = 10, rate = 5000, mix = { get = 1 } }) end
end)

operation("unseen", "500 transactions of 100 puts", {}, function(_, client)
  return function() put_keys(client, 50000, 64) end
end)

operation("unseen", "100 puts of 512 KiB", {}, function(_, client)
  return function()
    for i = 1, 100 do expect(client:put("k" .. i, ("x"):rep(512*KiB))) end
  end
end)

operation("unseen", "count 20,000 keys 300 times", {}, function(_, client)
  put_keys(client, 20000, 1)
  return function()
    for _ = 1, 300 do expect(client:range("key/", nil, { prefix = true, count_only = true }).count == 20000) end
  end
end)
