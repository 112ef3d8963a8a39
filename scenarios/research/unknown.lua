-- Writes with an unknown outcome during failover, and the time to report them, by request timeout; results are in
-- README.md. Thirty open-loop clients, ten starting at each member, issue 50 writes a second in total. The leader
-- crashes (resetting connections) or loses power (silently), and restarts after 10 s.

local sized = require "sized"

local rate, length = 50, 20*s

experiment "writes of unknown outcome in a failover, by the client's timeout" (sized {
  source = "ours",
  tags = { "failures", "client" },
  grid = { timeout = { 0.2, 0.5, 1, 2, 5, 10 }, death = { "process", "machine" } },
  seeds = 50,
  on_server = { grid = { timeout = { 1, 10 }, death = { "process", "machine" } }, seeds = 2 },
  cluster = { members = 3 },
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local clients = {}
    for i = 1, 30 do
      local members = c:members()
      clients[i] = c:client {
        endpoints = { members[i % 3 + 1], members[(i + 1) % 3 + 1], members[(i + 2) % 3 + 1] },
        timeout = p.timeout*s,
      }
    end
    local unknown = 0
    local function write(cli, key)
      local began = now()
      local revision, err = cli:put(key, "v")
      if not revision and err.unknown then
        unknown = unknown + 1
        record("waited_for", now() - began)
      end
    end
    spawn(function()
      sleep(random(3.0, 4.0))
      local old = c:leader()
      if p.death == "machine" then old:power_off() else old:crash() end
      sleep(10*s)
      old:restart()
    end)
    for i = 1, rate * length do
      spawn(write, clients[i % 30 + 1], "k" .. i % 100)
      sleep(1 / rate)
    end
    sleep(15*s) -- Let the last writes finish.
    record("unknown", unknown)
  end,
  figure = {
    title = "Writes of unknown outcome in a failover", x = "timeout", x_label = "timeout of a call (s)",
    y = "mean of unknown", y_label = "writes of unknown outcome", by = "death", by_label = "what dies", log_x = true,
  },
  expect = {
    -- A longer timeout does not save writes issued during the election.
    { where = { death = "process" }, stat = "mean", of = "unknown", near = 63, within = 0.1 },
    -- A third of the writes until the first retransmission after the restart, which TCP sends after 13.3 s, plus the
    -- other writes during the election.
    { where = { death = "machine" }, stat = "mean", of = "unknown", near = rate * (13.3/3 + 1), within = 0.1 },
    -- The server's request timeout is 5 s + 2E.
    { where = { death = "process", timeout = 10 }, stat = "max", of = "waited_for", near = 7*s, within = 0.01 },
  },
})
