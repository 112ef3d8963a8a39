-- Jensen, Howard and Mortier, "Examining Raft's behaviour during partial network failures" (HAOC 2021). The link
-- between the leader and one follower fails, or that follower is cut off again and again. Timeouts, faults and the one
-- writing client are those of the paper's artifact. That writes 1,000 times a second, for ten cuts.

local rate = param("rate", 20)
local rounds = param("rounds", 3)

experiment "partial and intermittent partitions" {
  source = "Jensen et al., HAOC 2021: the artifact's settings; the bounds are ours",
  tags = { "partition", "availability" },
  grid = { partition = { "partial", "intermittent" }, pre_vote = { false, true } },
  seeds = 3, limit = 1*hour,
  -- The paper measures etcd, with its store commits and TCP.
  cluster = function(p)
    return { members = 3, heartbeat = 100*ms, election = 500*ms, pre_vote = p.pre_vote, commit_interval = 100*ms }
  end,
  network = { tcp = true },
  run = function(c, p)
    c:await_healthy()
    local leader, follower, elections, is_running = c:leader(), c:followers()[1], 0, true
    at("role:leader", function() elections = elections + 1 end)
    c:load { rate = rate, mix = { put = 1 }, record = "latency" }
    spawn(function()
      while is_running do
        record("elections", elections)
        sleep(1*s)
      end
    end)
    sleep(20*s)

    local during_cuts = 0
    for _ = 1, p.partition == "partial" and 1 or rounds do
      local before = elections
      local cut = p.partition == "partial" and c:inject("partition", { on = leader, to = follower })
        or c:inject("isolate", { on = follower })
      sleep(p.partition == "partial" and 20*s or 10*s)
      during_cuts = during_cuts + elections - before
      cut:undo()
      sleep(10*s)
    end
    sleep(10*s)

    is_running = false
    record("elections_during_cuts", during_cuts)
    record("elections_in_all", elections)
  end,
  figure = {
    { kind = "time", y = "rate of latency", y_label = "successful writes per second", step = 1*s,
      by = "pre_vote", by_label = "PreVote", panels = "partition" },
    { name = "elections", kind = "time", y = "max of elections", y_label = "elections so far", step = 1*s,
      by = "pre_vote", by_label = "PreVote", panels = "partition" },
  },
  expect = {
    { where = { partition = "partial" }, stat = "max", of = "elections_during_cuts", max = 0 },
    { where = { partition = "intermittent", pre_vote = false }, stat = "min", of = "elections_in_all", min = 2 },
    { where = { pre_vote = true }, stat = "max", of = "elections_in_all", max = 0 },
  },
}
