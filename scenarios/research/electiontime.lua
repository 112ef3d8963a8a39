-- Election time by timeout range: Ongaro, "Consensus: Bridging Theory and Practice" (Stanford, 2014), section 9.3,
-- figure "overall". A narrow range splits votes; a wide one delays the first candidate. Times are in one-way
-- latencies, and timeouts lie between one and two ranges. With l = 1/range, s live members and split probability
-- P, the thesis predicts 1/(1-P) (1 + 1/(s+1) + l) + l - 1/4 ranges. The 1/4 is the mean time since the last
-- heartbeat, with heartbeats half a range apart.

local sized = require "sized"
local elections = require "elections"

local T = elections.range
local rounds = elections.rounds

local function election_time(size, range)
  local n, f = elections.parse(size)
  local l = 1 / range
  local terms = 1 / (1 - elections.split_probability(size, l))
  return range * (terms * (1 + 1 / (n - f + 1) + l) + l - 1/4)
end

-- The formula restarts all timers together, one latency after a split vote. Each actually restarts when its member
-- votes, so a failed term is shorter than 1 + 1/(s+1) + l (by the factor `failed`) and the next splits less often
-- (`again`).
local parts = "after a split vote, timers restart separately and earlier than the formula assumes"

local sizes = { "5/0", "3/1", "5/1", "5/2", "9/4" }
-- The ranges up to which the formula is over 1 % off, and from which it is not. Points in between are only
-- plotted.
local apart_to = { ["5/0"] = 0, ["3/1"] = 7, ["5/1"] = 4, ["5/2"] = 5, ["9/4"] = 10 }
local close_from = { ["5/0"] = 5, ["3/1"] = 20, ["5/1"] = 10, ["5/2"] = 20, ["9/4"] = 20 }
local ranges, expected = { 3, 4, 5, 7, 10, 20 }, {}
for _, size in ipairs(sizes) do
  for _, range in ipairs(ranges) do
    local is_apart = range <= apart_to[size]
    if is_apart or range >= close_from[size] then
      expected[#expected + 1] = {
        where = { size = size, range = range }, stat = "mean", of = "election", near = election_time(size, range),
        within = 0.01, parts = is_apart and parts or nil,
      }
    end
  end
end

experiment "time to elect a leader, by the range of timeouts" (sized {
  source = "Ongaro 2014, section 9.3, figure \"overall\"; the values are derived from its formula",
  tags = { "election" },
  grid = { size = sizes, range = ranges },
  seeds = 100,
  on_server = { grid = { size = { "3/1" }, range = { 20 } }, seeds = 3 },
  limit = 24*hour,
  cluster = function(p) return elections.cluster(elections.parse(p.size), T, T) end,
  network = elections.network,
  disk = elections.disk,
  cpu = elections.cpu,
  run = function(c, p)
    local n, f = elections.parse(p.size)
    local l = 1 / p.range
    local count = f == 0 and math.max(1, rounds // 2) or (p.range < 10 and 1 or 4) * rounds
    elections.hold(c, f, constant(l * T), count, function(election)
      record("election", (election.took / T - 1/4) * p.range)
      record("split", election.terms > 1 and 1 or 0)
      if election.terms > 1 then
        record("again", election.terms > 2 and 1 or 0)
        local failed = (election.took - election.first) / T - 2 * l
        record("failed", failed / (election.terms - 1) / (1 + 1 / (n - f + 1) + l))
      end
    end)
  end,
  figure = {
    x = "range", x_label = "timeout range (one-way latencies)", y = "mean of election",
    y_label = "election time (one-way latencies)", by = "size", by_label = "members/down", log_x = true,
  },
  expect = expected,
})
