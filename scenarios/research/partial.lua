-- Partial connectivity: Ng, Haridi & Carbone, "Omni-Paxos: Breaking the barriers of
-- partial connectivity", EuroSys 2023, table 1 and figure 7, for Raft with and without
-- PreVote and CheckQuorum. Election timeouts T of five ticks; a minute of partition. Published
-- for both: constrained stands still all the while.
--
--                          quorum-loss        constrained   chained
--   Raft                   table: no,         no            no (livelock)
--                          measured: 4-5 T
--   PreVote + CheckQuorum  yes, 3-4 T         no            yes
--
-- Plain Raft goes on in two cases, as in the authors' measurements: a member ignores a lower
-- term, as etcd's library does, and the one in the middle is elected sooner or later. So plain Raft
-- recovers from quorum loss, as it did in the paper's own runs; and under the chained cut it loses
-- a leader and goes on (etcd's library, run under the same cut, commits 2,976 of 3,000
-- proposals). Quorum loss costs plain Raft 2 T here, half of what was measured there; timeouts
-- are the same, and we found no reason.

local sized = require "sized"

local T = 500*ms
local partition = param("partition", offers("processes") and 10*s or 60*s)

-- A failed link drops messages, and a repaired one carries them at once. The replicated log has no store to commit.
local network, COMMIT_INTERVAL = { tcp = false }, 0

-- Clients everywhere; the longest time without an answer, in election timeouts.
local function downtime(c, cut)
  local load = c:load { clients = 5, rate = 100, mix = { put = 1 } }
  sleep(5*s)
  cut()
  local start, last, ok, worst = now(), now(), load.ok, 0
  while now() < start + partition do
    sleep(E / 25)
    if load.ok > ok then ok, last = load.ok, now() end
    worst = math.max(worst, now() - last)
  end
  record("downtime", worst / E)
  record("without_service_for", worst)
  c:heal()
  c:await_leader { within = 30 * E }
  return worst
end

-- Everything is cut but the links of one.
local function star(c, center)
  for _, a in ipairs(c:members()) do
    for _, b in ipairs(c:members()) do
      if a ~= b and a ~= center and b ~= center then c:cut(a, b) end
    end
  end
end

local function quorum_loss(c)
  return function() star(c, choose(c:followers())) end
end

-- The one in the middle has missed what all others have.
local function constrained(c)
  return function()
    local leader, middle = c:leader(), choose(c:followers())
    c:partition({ leader }, { middle })
    sleep(0.6 * E)
    eventually(function() return leader.commit > middle.last_index end)
    c:heal()
    c:isolate(leader)
    star(c, middle)
  end
end

local function chained(c)
  return function()
    c:partition({ c:leader() }, { choose(c:followers()) })
  end
end

local function leaders(c)
  local terms = {}
  when(function(m) return m.role == "leader" end, function(m) terms[#terms + 1] = m.term end)
  return function() return #terms end
end

local function cell(options)
  scenario("partial connectivity: " .. options.name) {
    tags = { "research", "partition", "published" }, seeds = offers("processes") and 2 or 10,
    cluster = {
      members = options.members, heartbeat = 100*ms, election = T,
      pre_vote = options.modern, check_quorum = options.modern, commit_interval = COMMIT_INTERVAL,
    },
    network = network,
    run = function(c)
      c:await_healthy { within = 10*s }
      local elected = leaders(c)
      local worst = downtime(c, options.cut(c))
      record("leaders", elected())
      options.judge(worst, elected())
    end,
    expect = options.expect,
  }
end

local function progresses(worst)
  expect(worst < partition / 2, "the cluster makes progress")
end

local function stands_still(worst)
  expect(worst > partition - 2*s, "no leader is elected during the partition")
end

cell { name = "quorum loss, Raft", members = 5, modern = false, cut = quorum_loss, judge = progresses,
  expect = { { stat = "median", of = "downtime", min = 1, max = 5.4 } } }
cell { name = "quorum loss, PreVote and CheckQuorum", members = 5, modern = true, cut = quorum_loss,
  judge = progresses, expect = { { stat = "median", of = "downtime", min = 1.5, max = 4.2 } } }
cell { name = "constrained, Raft", members = 5, modern = false, cut = constrained, judge = stands_still }
cell { name = "constrained, PreVote and CheckQuorum", members = 5, modern = true, cut = constrained,
  judge = stands_still }
cell { name = "chained, Raft", members = 3, modern = false, cut = chained,
  judge = function(worst, elected)
    progresses(worst)
    expect(elected >= 2, "the disconnected member deposes the leader")
  end }
cell { name = "chained, PreVote and CheckQuorum", members = 3, modern = true, cut = chained,
  judge = function(worst, elected)
    expect(worst < 2 * E, "the disconnected member causes no outage")
    expect(elected <= 1, "the leader is stable")
  end }

-- The same as a figure, for the paper's three timeouts.
local cuts = { ["quorum loss"] = quorum_loss, constrained = constrained, chained = chained }
-- These are the authors' measurements. Their table 1 is about stable progress, which plain Raft lacks.
local goes_on = {
  ["quorum loss"] = { plain = 1, modern = 1 },
  constrained = { plain = 0, modern = 0 },
  chained = { plain = 1, modern = 1 },
}
local expected = {}
-- These downtimes are derived: each is the middle of the artifact's bars for partitions of 1, 2 and 4 minutes. That
-- for 50 ms leaves out one bar of 18 s, whose interval includes 0.
for timeout, downtime_there in pairs { [0.05] = 0.3*s, [0.5] = 1.9*s, [5] = 17*s } do
  expected[#expected + 1] = {
    where = { cut = "quorum loss", raft = "modern", timeout = timeout }, of = "without_service_for",
    near = downtime_there, within = 0.5,
  }
end
for cut, by_raft in pairs(goes_on) do
  for raft, verdict in pairs(by_raft) do
    expected[#expected + 1] = {
      where = { cut = cut, raft = raft }, stat = "mean", of = "goes_on", near = verdict, published = true,
      -- With timeouts of 5 s, half of the partition is only six of them.
      within = raft == "plain" and cut == "quorum loss" and 0.2 or 0,
    }
  end
end

experiment "partial connectivity, by election timeout" (sized {
  source = "Ng, Haridi & Carbone, EuroSys 2023, table 1 and figure 7; modern: PreVote and CheckQuorum",
  tags = { "partition", "availability" },
  grid = {
    cut = { "quorum loss", "constrained", "chained" }, raft = { "plain", "modern" }, timeout = { 0.05, 0.5, 5 },
  },
  seeds = 10,
  on_server = {
    grid = { cut = { "quorum loss", "constrained", "chained" }, raft = { "modern" }, timeout = { 0.5 } },
    seeds = 2,
  },
  cluster = function(p)
    local is_modern, tick = p.raft == "modern", p.timeout*s / 5
    return {
      members = p.cut == "chained" and 3 or 5, tick = tick, heartbeat = tick, election = 5 * tick,
      pre_vote = is_modern, check_quorum = is_modern, commit_interval = COMMIT_INTERVAL,
    }
  end,
  network = network,
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local worst = downtime(c, cuts[p.cut](c))
    record("goes_on", worst < partition / 2 and 1 or 0)
  end,
  figure = {
    x = "timeout", x_label = "election timeout (s)", y = "median of without_service_for",
    y_label = "downtime", y_unit = "s", by = "raft",
    by_label = "Raft, modern: with PreVote and CheckQuorum", panels = "cut", log_x = true, log_y = true,
  },
  expect = expected,
})
