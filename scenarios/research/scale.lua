-- The lower half of figure 16 of the Raft paper. The network and disk are those that
-- randomisation.lua fitted to the upper half; nothing is fitted here. As there, TCP and store commits are off.
local sized = require "sized"

local timeouts = { 12, 25, 50, 100, 150 }
local curves, expected = {}, {
  { of = "leaderless", stat = "mean", where = { timeout = 12*ms }, near = 35*ms, within = 0.1, published = true },
}
for i, t in ipairs(timeouts) do
  curves[i] = { file = "published/ongaro-scale.csv", x = "ms", x_unit = "ms", y = "share",
                rows = { timeout_ms = tostring(t) }, where = { timeout = t*ms }, title = "Ongaro & Ousterhout 2014" }
  expected[#expected + 1] = { of = "leaderless", where = { timeout = t*ms }, curve = curves[i], max = 0.1 }
end

experiment "time without a leader, by timeout" (sized {
  source = "Ongaro & Ousterhout, extended version, 2014, figure 16",
  tags = { "election" },
  grid = { timeout = { 12*ms, 25*ms, 50*ms, 100*ms, 150*ms } },
  seeds = 500,
  cluster = function(p)
    return { members = 5, election = p.timeout, heartbeat = p.timeout / 2, max_inflight = 1, commit_interval = 0,
             pre_vote = false, check_quorum = false, vote_resets = "granted", first_timeout = "full", tick = 100*us }
  end,
  network = { tcp = false, latency = { 1.5*ms, 4.5*ms } },
  disk = { sync = { 0, 0.2*ms } },
  run = function(c, p)
    c:await_healthy()
    local old, others = c:leader(), c:followers()
    local cli = c:client { endpoints = old }
    expect(cli:put("k", "all"))
    sleep(50*ms)
    for i = 1, 3 do -- Each follower's log ends at another entry.
      c:cut(others[i], old)
      cli:async("put", "k", tostring(i))
      sleep(30*ms)
    end
    cli:async("put", "k", "last")
    sleep(200*ms + random() * p.timeout / 2)
    local crashed = now()
    old:crash()
    c:heal()
    eventually(function()
      for _, m in ipairs(others) do
        if not c:leader() or m.leader ~= c:leader() then return false end
      end
      return true
    end, { every = 250*us })
    record("leaderless", now() - crashed)
  end,
  expect = expected,
  figure = { kind = "cdf", x = "leaderless", x_label = "time without a leader", x_unit = "ms", by = "timeout",
             curves = curves },
})
