-- How long a write takes. Without disks it is the time until a majority has answered: the
-- (n//2)-th fastest of the n - 1 followers, an order statistic with a closed form. And
-- Davis et al., "LeaseGuard" (SIGMOD 2026): with a lease a write costs one round trip and
-- the disk, a read at the leader none at all.
--
-- These sources count only the latency of messages and the log's syncs. So each experiment turns off TCP, store commits
-- and the cost of computation.

local sized = require "sized"

-- Links to and from the leader, one way each; a client beside it.
local function connect(c, to, from)
  local leader = c:await_leader { within = 24*hour }
  for _, m in ipairs(c:followers()) do
    c:link(leader, m, { latency = to })
    c:link(m, leader, { latency = from })
  end
  return c:client { endpoints = { leader } }
end

-- etcd limits the election timeout to 50 s, so its round trips are shorter.
local is_server = offers("processes")
local unit = is_server and 100*ms or 1*s
local election = is_server and 50*s or 20000*s
local distributions = {
  exponential = exponential(unit),
  uniform = uniform(0, unit),
}

local means = {
  exponential = { [3] = 0.5, [5] = 0.5833, [7] = 0.6167, [9] = 0.6345 },
  uniform = { [3] = 1 / 3, [5] = 0.4, [7] = 0.4286, [9] = 0.4444 },
}

local expected = {}
for trips, by_size in pairs(means) do
  for members, mean in pairs(by_size) do
    expected[#expected + 1] = {
      where = { trips = trips, members = members }, stat = "mean", of = "commit", near = mean, within = 0.01,
    }
  end
end

experiment "a write waits for a majority, by cluster size" (sized {
  source = "the mean of an order statistic; exact",
  tags = { "latency" },
  grid = { trips = { "exponential", "uniform" }, members = { 3, 5, 7, 9 } },
  seeds = 500,
  on_server = { grid = { trips = { "uniform" }, members = { 3, 5 } }, seeds = 3 },
  limit = 1000*hour,
  cluster = function(p)
    return { members = p.members, heartbeat = election / 10, election = election, commit_interval = 0 }
  end,
  network = { tcp = false, latency = constant(0) },
  disk = { write = 0, sync = 0 },
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c, p)
    -- The request takes all the time. A delayed reply would also wait for TCP's acknowledgement ahead of it.
    local cli = connect(c, distributions[p.trips], constant(0))
    for _ = 1, is_server and 100 or 200 do
      sleep((p.trips == "uniform" and 3 or 20) * unit) -- No write then queues behind the slowest reply.
      local began = now()
      if cli:put("k", "v") then record("commit", (now() - began) / unit) end
    end
  end,
  figure = {
    x = "members", y = "mean of commit", y_label = "write latency (relative)", by = "trips",
    by_label = "round trips",
  },
  expect = expected,
})

local oneways = { 1, 2, 3, 4, 5, 10 } -- In ms, as published from 1 to 10.
local published = { [1] = 2.26, [2] = 4.27, [3] = 6.26, [4] = 8.29, [5] = 10.27, [10] = 20.29 }
local of_leases = {}
for i, write in pairs(published) do
  of_leases[#of_leases + 1] = {
    where = { oneway = i }, stat = "p90", of = "write", near = write*ms, within = 0.03, published = true,
  }
end
of_leases[#of_leases + 1] = { stat = "max", of = "read", near = 0, within = 0, published = true }

experiment "a lease answers reads without a round trip" (sized {
  source = "Davis et al., SIGMOD 2026, figure of latency by network latency (lease and inconsistent)",
  tags = { "latency" },
  grid = { oneway = oneways },
  seeds = 50,
  cluster = { members = 3, read = "lease", heartbeat = 500*ms, election = 5*s, commit_interval = 0 },
  network = { tcp = false, latency = constant(0) },
  disk = { write = 0, sync = constant(250*us) },
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c, p)
    -- Mean and variance in us are the same number there: hardly a spread at all.
    local mean = p.oneway * 1000
    local oneway = lognormal(mean*us, 1 / math.sqrt(mean))
    local cli = connect(c, oneway, oneway)
    sleep(6*s)
    for _ = 1, 100 do
      local began = now()
      if cli:put("k", "v") then record("write", now() - began) end
      began = now()
      if cli:get("k") then record("read", now() - began) end
      sleep(20*ms)
    end
  end,
  figure = {
    x = "oneway", x_label = "one-way latency (ms)", y = "p90 of write", y_label = "p90 write latency",
    y_unit = "ms",
  },
  expect = of_leases,
})

-- Without a lease, and under the paper's load: somebody calls every 300 us, two thirds of all
-- calls are reads. Here a read asks a quorum whether its leader still leads, as in etcd, and
-- one that comes while a round of that is under way waits for the next: one to two round trips.
--
-- In the paper's simulator a read commits an entry, as a write does, and a follower takes one
-- entry every 250 us. So calls queue there, reads and writes alike. A model of that queue,
-- without a core, has 3.56, 5.51, 7.48, 9.48 and 11.50 ms for the first five rows of writes.
local why = {
  write = "in the paper's simulator reads commit entries, too, and writes queue behind them",
  read = "a read commits an entry in the paper's simulator; here it waits for up to two heartbeat rounds",
}
local by_quorum = {}
local of_quorum = {
  [1] = { 3.60, 3.65 }, [2] = { 5.43, 5.53 }, [3] = { 7.68, 7.73 }, [4] = { 9.56, 9.60 }, [5] = { 11.60, 11.65 },
  [10] = { 21.52, 21.59 },
}
for oneway, of in pairs(of_quorum) do
  local where = { oneway = oneway }
  for i, metric in ipairs { "write", "read" } do
    by_quorum[#by_quorum + 1] = {
      where = where, stat = "p90", of = metric, near = of[i]*ms, within = 0.03, published = true,
      parts = why[metric],
    }
  end
  by_quorum[#by_quorum + 1] = { where = where, stat = "p90", of = "read", near = 1.9 * 2*oneway*ms, within = 0.03 }
end

experiment "without a lease a read takes one to two round trips" (sized {
  source = "Davis et al., SIGMOD 2026, figure of latency by network latency (quorum)",
  tags = { "latency" },
  grid = { oneway = oneways },
  seeds = 50,
  on_server = { grid = { oneway = { 5, 10 } }, seeds = 2 },
  cluster = { members = 3, heartbeat = 500*ms, election = 5*s, commit_interval = 0 },
  network = { tcp = false, latency = constant(0) },
  disk = { write = 0, sync = constant(250*us) },
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c, p)
    local mean = p.oneway * 1000
    local oneway = lognormal(mean*us, 1 / math.sqrt(mean))
    local cli = connect(c, oneway, oneway)
    sleep(6*s)
    expect(cli:put("k", "v"), "the leader is ready")
    local function call(name, metric)
      local began = now()
      if cli[name](cli, "k", name == "put" and "v" or nil) then record(metric, now() - began) end
    end
    for i = 1, 600 do
      sleep(-math.log(1 - random()) * 300*us)
      if i % 3 == 0 then spawn(call, "put", "write") else spawn(call, "get", "read") end
    end
  end,
  figure = {
    {
      name = "reads", x = "oneway", x_label = "one-way latency (ms)", y = "p90 of read",
      y_label = "p90 read latency", y_unit = "ms",
    },
    {
      name = "writes", title = "Write latency with quorum reads", x = "oneway", x_label = "one-way latency (ms)",
      y = "p90 of write", y_label = "p90 write latency", y_unit = "ms",
    },
  },
  expect = by_quorum,
})

-- Ongaro 2014, section 10.2.1: a leader may write to its disk while its followers do. Then a
-- write takes a round trip and one disk write, not two.
local pause = param("pause", is_server and 400*ms or 100*ms) -- etcd also syncs its database, within 100 ms of a write.
local overlap = {}
for _, share in ipairs { 0.1, 0.5, 1, 2 } do
  overlap[#overlap + 1] = {
    where = { disk = share }, stat = "mean", of = "commit", near = 1 + share, within = 0.01,
  }
end

experiment "a leader writes to its disk while its followers do" (sized {
  source = "Ongaro 2014, section 10.2.1; the times are derived, in round trips",
  tags = { "latency", "disk" },
  grid = { disk = { 0.1, 0.5, 1, 2 }, members = { 3, 5 } },
  seeds = 5,
  on_server = { grid = { disk = { 0.5, 2 }, members = { 3 } }, seeds = 2 },
  cluster = function(p) return { members = p.members, heartbeat = 1*s, election = 10*s, commit_interval = 0 } end,
  network = { tcp = false, latency = constant(0) },
  disk = function(p) return { write = 0, sync = constant(p.disk * 10*ms) } end,
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c)
    local cli = connect(c, constant(5*ms), constant(5*ms))
    for _ = 1, 20 do
      sleep(pause)
      local began = now()
      if cli:put("k", "v") then record("commit", (now() - began) / (10*ms)) end
    end
  end,
  figure = {
    x = "disk", x_label = "disk write time (round trips)", y = "mean of commit",
    y_label = "write latency (round trips)", by = "members",
  },
  expect = overlap,
})
