-- Monthly downtime by election timeout; results are in README.md. A short timeout replaces a dead leader quickly,
-- but also a live one when heartbeats are lost. A run is a period without crashes followed by several leader
-- crashes, scaled to 720 hours and one crash a day. Downtime lasts from a crash or a challenge to the next
-- leader's first commit. TCP retransmits a lost packet, but doubles its timeout with each further loss, and all later
-- messages of the connection wait meanwhile.

local sized = require "sized"

local month = 30 * 24*hour
local deaths = param("deaths", 30) -- Leader crashes per month.
local tries = param("tries", offers("processes") and 4 or 8)
local calm = offers("processes") and 20*s or 1*hour -- Without crashes.
local PATIENCE = 20*min -- Under heavy loss, several of TCP's timeouts of up to 2 min can follow each other.

experiment "time without service in a month, by election timeout and loss" (sized {
  source = "ours",
  tags = { "availability", "election" },
  grid = { timeout = { 0.3, 0.5, 1, 2, 5 }, loss = { 0, 0.1, 0.2, 0.3 } },
  seeds = 20,
  on_server = { grid = { timeout = { 0.5, 1 }, loss = { 0 } }, seeds = 2 },
  cluster = function(p) return { members = 3, heartbeat = 100*ms, election = p.timeout*s } end,
  network = function(p) return { loss = p.loss } end,
  run = function(c, p)
    c:await_healthy { within = PATIENCE }
    local since, without, leader = nil, 0, c:leader()
    at("role:candidate", function() since = since or now() end)
    at("role:leader", function(m) leader = m end)
    at("commit", function(m)
      if since and m == leader and m:term_at(m.commit) == m.term then
        without, since = without + now() - since, nil
      end
    end)
    local function served() return since == nil end

    local began = now()
    sleep(calm)
    eventually(served, { within = PATIENCE })
    local in_peace = without / (now() - began)

    without = 0
    for _ = 1, tries do
      local old = c:await_leader { within = PATIENCE }
      since = now()
      old:crash()
      eventually(served, { within = PATIENCE, every = 50*ms })
      old:restart()
      sleep(random(20.0, 21.0))
    end
    eventually(served, { within = PATIENCE })
    record("without_service_for", in_peace * month + deaths * without / tries)
    record("needless_for", in_peace * month)
    record("deaths_for", deaths * without / tries)
  end,
  figure = {
    title = "Time without service in a month", x = "timeout", x_label = "election timeout (s)",
    y = "mean of without_service_for", y_label = "downtime", y_unit = "min", by = "loss",
    by_label = "share of packets lost", log_x = true, log_y = true,
  },
  expect = {
    -- The earlier of two timeouts in [E, 2E], less half a heartbeat.
    { where = { timeout = 1, loss = 0 }, stat = "mean", of = "without_service_for",
      near = deaths * (4/3 * 1*s - 50*ms), within = 0.1 },
    { where = { timeout = 5, loss = 0 }, stat = "mean", of = "without_service_for",
      near = deaths * (4/3 * 5*s - 50*ms), within = 0.1 },
    { where = { loss = 0 }, stat = "max", of = "needless_for", max = 0 },
    { where = { timeout = 2, loss = 0.1 }, stat = "median", of = "needless_for", max = 0 },
    { where = { timeout = 1, loss = 0.2 }, stat = "mean", of = "needless_for", min = 1*hour },
    { where = { timeout = 0.3, loss = 0.3 }, stat = "mean", of = "needless_for", min = 1*hour },
  },
})
