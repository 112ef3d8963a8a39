-- Write latency with one slow disk, by cluster size; results are in README.md. A quorum can bypass a slow follower
-- but not a slow leader. The slow member's own clients also wait for it to apply their writes.

local sized = require "sized"

local usual = { 0.5*ms, 3*ms }
local factor = param("factor", 10) -- Slowdown of the disk's syncs.
local length = offers("processes") and 2*s or 10*s

experiment "how long a write takes with one slow disk, by cluster size" (sized {
  source = "ours",
  tags = { "latency", "disk" },
  grid = { members = { 3, 5, 7 }, slow = { "none", "follower", "leader" } },
  seeds = 20,
  on_server = { grid = { members = { 3 }, slow = { "none", "follower", "leader" } }, seeds = 2 },
  cluster = function(p) return { members = p.members } end,
  disk = { sync = usual },
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local there = p.slow == "leader" and c:leader() or choose(c:followers())
    if p.slow ~= "none" then there:disk { sync = uniform(factor * usual[1], factor * usual[2]) } end
    local others, changes = {}, 0
    for _, m in ipairs(c:members()) do
      if m ~= there then others[#others + 1] = m end
    end
    at("role:leader", function() changes = changes + 1 end)
    -- One closed-loop writer per member.
    local function load(members)
      return c:load { clients = #members, endpoints = members, pinned = true, mix = { put = 1 } }
    end
    local here, elsewhere = load { there }, load(others)
    sleep(length)
    here:stop()
    elsewhere:stop()
    record("latency_there", length / here.ok)
    record("latency_elsewhere", length * #others / elsewhere.ok)
    record("changes", changes)
  end,
  figure = {
    {
      title = "One slow disk, for clients at other members", x = "members", y = "mean of latency_elsewhere",
      y_label = "write latency", y_unit = "ms", by = "slow", by_label = "slow disk", log_y = true,
    },
    {
      name = "there", title = "One slow disk, for clients at that member", x = "members", y = "mean of latency_there",
      y_label = "write latency", y_unit = "ms", by = "slow", by_label = "slow disk", log_y = true,
    },
  },
  expect = {
    { where = { slow = "follower" }, stat = "max", of = "latency_elsewhere", max = 14*ms },
    { where = { slow = "follower" }, stat = "min", of = "latency_there", min = 50*ms },
    { where = { slow = "leader" }, stat = "min", of = "latency_elsewhere", min = 30*ms },
    { stat = "max", of = "changes", max = 0 }, -- A slow leader is not replaced.
  },
})
