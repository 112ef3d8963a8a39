-- Server load by lease term: Gray & Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File
-- Cache Consistency" (SOSP 1989). A client reads R times a second and contacts the server only when its lease,
-- less a safety margin, has expired: once in 1 + R t reads.

local sized = require "sized"

local reads = 0.864 -- Per second, as measured on the V system.
local margin = 102.5*ms -- 100 ms for clocks, the rest for messages.
local length = param("length", offers("processes") and 150*s or 2000*s)

-- The fraction of reads that reach the server, computed from the paper's formula.
local derived = { [1] = 0.563, [2] = 0.379, [5] = 0.191, [10] = 0.105, [20] = 0.055, [30] = 0.037 }
local expected = {}
for term, share in pairs(derived) do
  expected[#expected + 1] = {
    where = { term = term }, stat = "mean", of = "load", near = share, within = 0.02,
  }
end

experiment "requests for leases, by their term" (sized {
  source = "Gray & Cheriton, SOSP 1989: one client, constants of the V system; the values are derived",
  tags = { "lease" },
  grid = { term = { 1, 2, 5, 10, 20, 30 } },
  seeds = 40,
  on_server = { grid = { term = { 2, 10 } }, seeds = 2 },
  -- A lease lasts at least one and a half election timeouts. The formula counts messages, and no store commits.
  cluster = { members = 3, heartbeat = 100*ms, election = 600*ms, commit_interval = 0 },
  network = { tcp = false },
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local cli, over, asked, count = c:client(), 0, 0, 0
    local stop = now() + length
    while now() < stop do
      sleep(-math.log(1 - random()) / reads)
      count = count + 1
      if now() >= over then
        expect(cli:grant(p.term*s), "the lease is granted")
        asked, over = asked + 1, now() + p.term*s - margin
      end
    end
    record("load", asked / count, { unit = "share" })
  end,
  figure = {
    x = "term", x_label = "lease term (s)", y = "mean of load", y_label = "requests relative to no leases",
    y_unit = "%", log_x = true,
  },
  expect = expected,
})
