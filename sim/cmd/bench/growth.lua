-- The jobs of `faultline bench growth`. Each has the size N, and its cost should be proportional to that.
local n = assert(math.tointeger(param("n", 10)))

--- Declares a scenario that starts once there is a leader, and may take long.
---@param name string
---@param options table
---@param body fun(c: table)
local function job(name, options, body)
  options.limit = 1000*hour
  function options.run(c)
    c:await_leader()
    body(c)
  end
  scenario(name)(options)
end

--- Puts a load on the cluster for N seconds, under crashes and partitions.
---@param c table
local function load_under_faults(c)
  local load = c:load { clients = 4, rate = 100 }
  c:nemesis { kinds = { "crash", "partition" }, during = n*s }
  sleep(n*s + 10*s)
  load:stop()
  c:await_healthy()
end

job("trivial", {}, function(c)
  expect(c:client():put("k", "v"))
end)

job("idle", {}, function(c)
  expect(c:client():put("k", "v"))
  sleep(n*s)
end)

job("load", {}, function(c)
  c:load { clients = 4, rate = 100 }
  sleep(n*s)
end)

job("faults", {}, load_under_faults)

job("compacted", { cluster = { compact_period = 1*min, segment = 1*MiB, snapshot_entries = 2000 } }, load_under_faults)

job("crashes", {}, function(c)
  c:load { clients = 2, rate = 20 }
  for i = 1, n do
    local member = c[i % 3 + 1]
    member:crash()
    sleep(2*s)
    member:restart()
    sleep(3*s)
  end
end)

job("outage", { intends = { "no_quorum" } }, function(c)
  c:load { clients = 4, rate = 100, timeout = 1*s }
  c[1]:crash()
  c[2]:crash()
  sleep(n*s)
  c[1]:restart()
  c[2]:restart()
end)

job("members", { cluster = { members = math.min(n, 64) } }, function(c)
  c:load { clients = 4, rate = 100 }
  sleep(20*s)
end)

job("clients", {}, function(c)
  c:load { clients = n, rate = n }
  sleep(20*s)
end)

job("tasks", {}, function(c)
  for i = 1, n do
    local client = c:client()
    spawn(function()
      for j = 1, 10 do
        sleep(random())
        client:put("k" .. i, "v" .. j)
      end
    end)
  end
end)

job("awaits", {}, function(c)
  local client = c:client()
  for i = 1, n do
    local writer = spawn(function()
      sleep(i*ms)
      client:put("k", "v")
    end)
    spawn(function() writer:await() end)
  end
end)

job("keys", {}, function(c)
  local client = c:client()
  for i = 1, n do
    expect(client:put("key/" .. i * 7919 % n, "v"))
  end
end)

job("ranges", {}, function(c)
  local client = c:client()
  for i = 1, n do
    expect(client:put("key/" .. i .. "/a", "v"))
    expect(client:range("key/" .. i .. "/", "key/" .. i .. "0"))
  end
end)

job("values", {}, function(c)
  c:load { clients = 2, rate = 20, value = n }
  sleep(10*s)
end)

job("watches", {}, function(c)
  local client = c:client()
  for i = 1, n do
    local watch = client:watch("k" .. i)
    spawn(function() expect(watch:next()) end)
  end
  for i = 1, n do
    expect(client:put("k" .. i, "v"))
  end
end)

job("renewals", {}, function(c)
  local client = c:client()
  for i = 1, n do
    spawn(function()
      local lease = client:grant(10*s)
      lease:auto(true)
      client:put("k" .. i, "v", { lease = lease })
    end)
    sleep(10*s / n)
  end
  sleep(30*s)
end)

job("expiries", {}, function(c)
  local client = c:client()
  for i = 1, n do
    expect(client:put("k" .. i, "v", { lease = client:grant(60*s) }))
  end
  sleep(70*s)
end)

job("locks", {}, function(c)
  for _ = 1, n do
    local client = c:client()
    spawn(function()
      local lock = client:lock("l")
      sleep(10*ms)
      client:unlock(lock)
    end)
  end
end)

job("metrics", {}, function(c)
  expect(c:client():put("k", "v"))
  for i = 1, n do
    record("metric " .. i, i)
    sometimes("condition " .. i, true)
  end
end)

job("units", {}, function(c)
  expect(c:client():put("k", "v"))
  for i = 1, 20 * n do
    record("metric " .. i % n, i, { unit = "B", better = "lower" })
  end
end)

job("loads", {}, function(c)
  for _ = 1, n do
    local load = c:load { clients = 1, rate = 100 }
    sleep(50*ms)
    load:stop()
  end
end)

-- Only the last fault causes this stale read.
job("failure", {}, function(c)
  load_under_faults(c)
  local old = c:await_leader()
  c:client():put("color", "red")
  c:isolate(old)
  local new = c:await_leader { other_than = old }
  c:client { endpoints = new }:put("color", "blue")
  expect(c:client { endpoints = old }:get("color", { serializable = true }) == "blue")
end)

local points = {}
for i = 1, math.min(n, 1000) do
  points[i] = i
end

experiment "grid" { grid = { size = points }, seeds = 4, run = function(c, point)
  c:await_leader()
  expect(c:client():put("k", ("v"):rep(point.size)))
  record("time", now())
end }
