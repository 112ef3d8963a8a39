-- How long a cluster is without a leader, by how much election timeouts are spread:
-- Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
-- version, 2014, figure 16, upper half; medians as read off the figure, 287 ms and the maximum of
-- 513 ms as the text says them.
--
-- Five servers; the leader crashes at a random moment between two heartbeats, which all
-- the others heard at the same time. Their logs differ, so that two of the four cannot be
-- elected. The paper's machines took about 15 ms to reach everybody and write to disk;
-- what that is made of is not published. Fitted to these medians: a message takes 1.5 to
-- 4.5 ms one way, and each of the two writes in a row, the candidate's and the voter's, up
-- to 0.2 ms. So the paper's rule agrees by a fit, in four numbers for five curves.
--
-- The fit has no store commits. The cuts only make the logs differ, so they must leave no TCP
-- connection waiting for a retransmission.

local sized = require "sized"

-- Each follower's log ends one entry before the next one's: its answers are lost, and with
-- one message in flight nothing is sent to it after the first it does not confirm.
local function stagger(c, leader)
  local cli, others = c:client { endpoints = { leader } }, c:followers()
  expect(cli:put("k", "all"), "the leader is established")
  sleep(200*ms)
  for i = 1, 3 do
    c:cut(others[i], leader)
    cli:async("put", "k", tostring(i))
    sleep(30*ms)
  end
  cli:async("put", "k", "last")
  sleep(200*ms + random() * 75*ms) -- Somewhere between two heartbeats.
  return others
end

-- In the paper a request for a vote restarts a timeout only when it is granted ("granted"),
-- and somebody who can win follows at once on a candidate that cannot. In etcd's library every
-- request of a later term does ("asked"): after a refusal everybody waits anew.
local parts = "a rejected vote request resets the election timer in etcd but not in the paper"

local rows = {
  { spread = 1, median = 1199*ms, within = 0.9 },
  { spread = 5, median = 287*ms, mean = 346*ms, p99 = 1242*ms },
  { spread = 25, median = 141*ms, mean = 164*ms, p99 = 467*ms },
  { spread = 50, median = 147*ms, mean = 156*ms, p99 = 352*ms },
  { spread = 150, median = 171*ms, mean = 181*ms, p99 = 415*ms },
}

local expected, curves = {}, {}
local function publish(rule, row, stat, within, why)
  expected[#expected + 1] = {
    where = { vote_resets = rule, spread = row.spread }, stat = stat, of = "leaderless", near = row[stat],
    within = row.within or within, parts = why,
    published = stat ~= "mean", -- The figure shows quantiles; we computed the means from its curves.
  }
end
-- Without any randomisation chance has only the messages left. Spread by 0.1 ms each way
-- instead of 1.5 they leave 116 s, and the paper's network lies between.
publish("granted", { spread = 0, median = 41.1*s }, "median", 0.5, "it depends on the latency jitter, "
  .. "which is not published")
for _, spread in ipairs { 0, 1, 5, 25, 50, 150 } do
  curves[#curves + 1] = {
    file = "published/ongaro-lan.csv", x = "150-" .. 150 + spread, y = "q", x_unit = "ms", where = { spread = spread },
    title = "Ongaro & Ousterhout 2014",
  }
  -- At a chance of 10^-4 two samples of a thousand lie so far apart.
  if spread > 1 then
    expected[#expected + 1] = {
      where = { vote_resets = "granted", spread = spread }, of = "leaderless", curve = curves[#curves], max = 0.1,
    }
  end
end
for _, row in ipairs(rows) do
  publish("granted", row, "median", 0.05)
  if row.mean then
    publish("granted", row, "mean", 0.05)
    publish("granted", row, "p99", 0.25)
    publish("asked", row, "median", 0.05, parts)
    publish("asked", row, "mean", 0.05, parts)
  end
end

experiment "time without a leader, by randomisation" (sized {
  source = "Ongaro & Ousterhout, extended version, 2014, figure 16",
  tags = { "election" },
  grid = { spread = { 0, 1, 5, 25, 50, 150 }, vote_resets = { "granted", "asked" } },
  seeds = 1000,
  limit = 1*hour,
  cluster = function(p)
    return {
      members = 5, tick = 100*us, election = 150*ms, election_spread = p.spread*ms, heartbeat = 75*ms,
      pre_vote = false, check_quorum = false, max_inflight = 1, vote_resets = p.vote_resets, first_timeout = "full",
      commit_interval = 0,
    }
  end,
  network = { tcp = false, latency = { 1.5*ms, 4.5*ms } },
  -- With neither timeout randomisation nor disk jitter, even the first election does not end.
  disk = function(p) return { sync = p.spread > 0 and { 0, 0.2*ms } or { 0.5*ms, 3*ms } } end,
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c)
    local old = c:await_leader { within = 30*min }
    local others = stagger(c, old)
    local crashed = now()
    old:crash()
    c:heal()
    c:await_leader { other_than = old, within = 30*min }
    eventually(function()
      local leader = c:leader()
      if not leader then return false end
      for _, m in ipairs(others) do
        if m.leader ~= leader then return false end
      end
      return true
    end, { within = 30*min, every = 100*us })
    record("leaderless", now() - crashed)
  end,
  figure = {
    kind = "cdf", x = "leaderless", x_label = "time without a leader", x_unit = "ms", by = "spread",
    by_label = "timeout range above 150 ms (ms)", panels = "vote_resets", log_x = true, curves = curves,
  },
  expect = expected,
})
