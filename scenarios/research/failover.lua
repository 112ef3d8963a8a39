-- Throughput around a leader crash: Davis et al., "LeaseGuard" (SIGMOD 2026), availability figure. The core has
-- neither deferred commits nor inherited leases, so only the quorum and lease curves apply. A request starts every
-- 300 us while there is a leader, and two thirds are reads. The leader fails at 500 ms. Election time is not under
-- test, so the new leader's start is aligned to 1,000 ms.

local sized = require "sized"

local ends, begins, stop = 500*ms, 1000*ms, 2035*ms

local curves = {}
for _, read in ipairs { "quorum", "lease" } do
  curves[read] = {
    file = "published/leaseguard-failover.csv", x = "at", y = read, x_unit = "ms", where = { read = read },
    title = "Davis et al. 2026",
  }
end

experiment "calls answered around the end of a leader" (sized {
  source = "Davis et al., SIGMOD 2026, figure of availability after a leader's crash (quorum and lease)",
  tags = { "availability", "lease" },
  grid = { read = { "quorum", "lease" } },
  seeds = 10,
  on_server = { grid = { read = { "quorum" } }, seeds = 2 },
  -- In the paper's simulator, only messages and the log's syncs take time.
  cluster = function(p)
    return { members = 3, read = p.read, heartbeat = 50*ms, election = 500*ms, commit_interval = 0 }
  end,
  network = { tcp = false, latency = lognormal(191*us, 0.1) },
  disk = { write = 0, sync = constant(250*us) },
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c)
    c:await_healthy { within = 30*s }
    local cli, old = c:client { endpoints = c:followers() }, c:leader()
    expect(cli:put("k", "v"), "the leader is ready")
    local zero = now() - 100*ms -- Requests start at 100 ms.
    local function call(name)
      if cli[name](cli, "k", name == "put" and "v" or nil) then record("answered_at", now() - zero) end
    end
    local function call_until(time)
      local i = 0
      while now() - zero < time do
        i = i + 1
        spawn(call, i % 3 == 0 and "put" or "get")
        sleep(-math.log(1 - random()) * 300*us)
      end
    end
    call_until(ends)
    old:crash()
    sleep(10*ms)
    c:await_leader { other_than = old, within = 10*s }
    zero = now() - begins
    call_until(stop)
    sleep(100*ms)
  end,
  figure = {
    kind = "cdf", x = "answered_at", x_label = "time", x_unit = "ms", y_label = "requests completed", y_unit = "%",
    by = "read", by_label = "read mode", curves = { curves.quorum, curves.lease },
  },
  expect = {
    { where = { read = "quorum" }, of = "answered_at", curve = curves.quorum, max = 0.05 },
    { where = { read = "lease" }, of = "answered_at", curve = curves.lease, max = 0.05,
      parts = "here the lease expires before the election; in the paper it lasts 500 ms longer" },
  },
})
