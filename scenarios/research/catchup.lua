-- Catching up a new member (Ongaro 2014, section 4.2.1). Each round transfers the writes of the previous one and
-- takes r times as long, where r is the write rate as a fraction of bandwidth. An empty voter counts toward the
-- quorum immediately: if one of three members fails after a fourth is added, nothing commits until it catches up.
-- A learner avoids this.

local sized = require "sized"

local size = 16*KiB -- Bytes per write; framing adds 1 %.
local bandwidth = 256*KiB
local latency = constant(0.5*ms)

-- Fill the leader's log with `count` writes, then limit the bandwidth.
local function fill(c, count)
  c:await_healthy { within = 30 * E }
  local leader = c:leader()
  local cli, value = c:client { endpoints = { leader } }, string.rep("x", size)
  for i = 1, count do expect(cli:put("k" .. i % 8, value), "the write succeeds") end
  c:network { latency = latency, bandwidth = bandwidth }
  return leader, cli, value
end

-- One entry per message makes the progress of a round visible entry by entry. In the dissertation's argument only the
-- bandwidth takes time, so links carry plain messages, store commits are free and syncs are short.
local cluster = {
  members = 3, max_inflight = 2, max_message = size, snapshot_entries = 1000000, catchup_entries = 1000000,
  commit_interval = 0,
}
local network = { tcp = false, latency = latency }
local disk = { sync = constant(100*us) }

local rounds = {}
for _, share in ipairs { 0.25, 0.5, 0.75 } do
  rounds[#rounds + 1] = {
    where = { writes = share }, stat = "median", of = "ratio", near = share, within = 0.05,
  }
end

experiment "rounds in which a new member catches up, by the rate of writes" (sized {
  source = "Ongaro 2014, section 4.2.1: rounds get shorter; their ratio is derived",
  tags = { "membership" },
  grid = { writes = { 0.25, 0.5, 0.75 } },
  seeds = 10,
  -- etcd sends its first message of 1 MB again after each heartbeat until that has arrived, so heartbeats are rare.
  on_server = { grid = { writes = { 0.5 } }, seeds = 2, cluster = { members = 3, heartbeat = 5*s, election = 50*s } },
  cluster = cluster,
  network = network,
  disk = disk,
  run = function(c, p)
    local leader, cli, value = fill(c, 100)
    local is_over = false
    spawn(function()
      while not is_over do
        sleep(size / bandwidth / p.writes)
        cli:async("put", "w", value)
      end
    end)
    sleep(random() * 1*s)
    local began, target, before = now(), leader.last_index, nil
    local new
    spawn(function() new = c:add_member { learner = true, start = false, within = 1*min } c:start(new) end)
    eventually(function() return new end, { within = 1*min })
    for round = 1, 4 do
      eventually(function() return new.last_index >= target end, { within = 5*min, every = 5*ms })
      local took = now() - began
      if round > 2 then record("ratio", took / before) end
      began, target, before = now(), leader.last_index, took
    end
    is_over = true
    c:network { latency = latency }
  end,
  figure = {
    x = "writes", x_label = "write rate / bandwidth", y = "median of ratio",
    y_label = "round length / previous round",
  },
  expect = rounds,
})

experiment "one of three fails after a fourth was added" (sized {
  source = "Ongaro 2014, section 4.2.1, figure of an empty server",
  tags = { "membership", "availability" },
  grid = { joins_as = { "voter", "learner" }, log = { 16, 32, 64 } },
  seeds = 10,
  on_server = { grid = { joins_as = { "voter", "learner" }, log = { 16, 64 } }, seeds = 1, cluster = { members = 3 } },
  cluster = cluster,
  network = network,
  disk = disk,
  run = function(c, p)
    local leader, cli = fill(c, p.log)
    local lost = choose(c:followers())
    local new = c:add_member { learner = p.joins_as == "learner", start = false, within = 1*min }
    lost:crash()
    c:start(new)
    local began = now()
    eventually(function() return cli:put("after", "v") end, { within = 5*min })
    record("without_service_for", now() - began)
    record("caught_up", new.last_index >= leader.last_index - 1 and 1 or 0)
    lost:restart()
    c:network { latency = latency }
  end,
  figure = {
    x = "log", x_label = "entries of 16 KiB in the log", y = "mean of without_service_for",
    y_label = "downtime", y_unit = "s", by = "joins_as",
  },
  expect = {
    { where = { joins_as = "voter" }, stat = "min", of = "caught_up", near = 1, within = 0 },
    { where = { joins_as = "voter", log = 64 }, stat = "min", of = "without_service_for", min = 64 * size / bandwidth },
    { where = { joins_as = "learner" }, stat = "max", of = "without_service_for", max = 50*ms },
  },
})
