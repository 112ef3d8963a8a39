-- etcd's documentation on tuning (v3.6): heartbeats about as far apart as a round trip
-- takes, election timeouts at least ten round trips. What happens below that: leaders that
-- are alive are deposed, the more often the more the network jitters and loses.

local sized = require "sized"

local rtt = 100*ms
local length = offers("processes") and 1*min or 10*min

experiment "needless elections, by election timeout in round trips" (sized {
  source = "etcd's documentation, tuning: \"at least 10 times the round trip time\"; the figures are ours",
  tags = { "election", "tuning" },
  grid = { trips = { 2, 3, 4, 5, 6, 8, 10, 15, 20 }, jitter = { 0.1, 0.5, 1 }, loss = { 0, 0.05 } },
  seeds = 20,
  on_server = { grid = { trips = { 5, 10 }, jitter = { 0.5, 1 }, loss = { 0 } }, seeds = 2 },
  limit = 2*hour,
  cluster = function(p)
    return { members = 5, heartbeat = rtt, tick = offers("processes") and rtt or 10*ms, election = p.trips * rtt }
  end,
  network = function(p) return { latency = lognormal(rtt / 2, p.jitter), loss = p.loss } end,
  run = function(c, _)
    c:await_leader { within = 1*min }
    local changes = 0
    at("role:leader", { every = 1 }, function() changes = changes + 1 end)
    sleep(length)
    record("changes", changes * (1*hour / length))
  end,
  figure = {
    x = "trips", x_label = "election timeout, in round trips", y = "mean of changes",
    y_label = "spurious elections per hour", by = "jitter", by_label = "network jitter", panels = "loss",
    -- The short runs of a server often have no election.
    log_y = not offers("processes"), y_range = offers("processes") and { 0, 120 } or nil,
  },
  expect = {
    { where = { trips = 10, jitter = 0.1, loss = 0 }, stat = "max", of = "changes", max = 0 },
    { where = { trips = 10, jitter = 0.5, loss = 0 }, stat = "max", of = "changes", max = 0 },
    { where = { trips = 20, jitter = 1, loss = 0.05 }, stat = "mean", of = "changes", max = 6 },
    { where = { trips = 2, jitter = 1, loss = 0.05 }, stat = "mean", of = "changes", min = 60 },
    { where = { trips = 3, jitter = 1, loss = 0.05 }, stat = "mean", of = "changes", min = 10 },
  },
})
