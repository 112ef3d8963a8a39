-- Howard, Malkhi and Spiegelman, "Flexible Paxos" (OPODIS 2016): a leader may commit on fewer members than a majority,
-- if every quorum that elects includes one of them. The expected values are derived from that rule.
-- It counts only messages, so both experiments turn off TCP and store commits.

if offers("processes") then return end -- etcd uses only majorities.

local SOURCE = "Howard et al. 2016; the values are derived"
local MEMBERS = 8
local COMMIT_SIZES = { 1, 2, 3, 4, 5 }

---Raft elects one leader in each term, so unlike Paxos it also needs any two elections to intersect.
---@param commit integer
---@return integer
local function elect_size(commit) return math.max(MEMBERS + 1 - commit, MEMBERS // 2 + 1) end

---@param commit integer
---@return string
local function quorums(commit) return ("elect=%d; commit=%d"):format(elect_size(commit), commit) end

-- The leader waits for the fastest `commit` - 1 of its followers. If their round trips are uniform between 0 and 1 s,
-- the mean of that order statistic is (commit - 1) / members.
local latencies = {}
for _, commit in ipairs(COMMIT_SIZES) do
  local mean = (commit - 1) / MEMBERS * s
  table.insert(latencies, { where = { commit = commit }, stat = "mean", of = "latency", near = mean, within = 0.02 })
end

experiment "a smaller commit quorum answers sooner" {
  source = SOURCE,
  tags = { "latency" },
  grid = { commit = COMMIT_SIZES },
  seeds = 150,
  limit = 1000*hour,
  cluster = function(p)
    return {
      members = MEMBERS, quorums = quorums(p.commit), heartbeat = 2000*s, election = 20000*s, commit_interval = 0,
    }
  end,
  network = { tcp = false, latency = constant(0) },
  disk = { write = 0, sync = 0 },
  cpu = { message = 0, entry = 0, request = 0 },
  run = function(c)
    local leader = c:await_leader { within = 48*hour }
    for _, m in ipairs(c:followers()) do c:link(leader, m, { latency = uniform(0, 1*s) }) end

    local client = c:client { endpoints = leader }
    for _ = 1, 200 do
      sleep(3*s) -- No write then queues behind the slowest reply.
      local began = now()
      if client:put("k", "v") then record("latency", now() - began) end
    end
  end,
  figure = {
    x = "commit", x_label = "members that commit, of 8", y = "mean of latency", y_label = "write latency",
    y_unit = "ms",
  },
  expect = latencies,
}

local tolerances = {}
for _, commit in ipairs(COMMIT_SIZES) do
  for leader, needed in pairs { survives = commit, fails = math.max(commit, elect_size(commit)) } do
    for _, stat in ipairs { "min", "max" } do
      local where = { commit = commit, leader = leader }
      table.insert(tolerances, { where = where, stat = stat, of = "tolerated", near = MEMBERS - needed, within = 0 })
    end
  end
end

experiment "it tolerates more failed followers, and fewer failures with the leader" {
  source = SOURCE,
  tags = { "availability" },
  grid = { commit = COMMIT_SIZES, leader = { "survives", "fails" } },
  seeds = 5,
  limit = 1*hour,
  cluster = function(p) return { members = MEMBERS, quorums = quorums(p.commit), commit_interval = 0 } end,
  network = { tcp = false },
  run = function(c, p)
    c:await_healthy()
    local tolerated = 0
    while tolerated < MEMBERS - 1 do
      local victim = p.leader == "fails" and c:leader() or choose(c:followers())
      victim:crash()
      sleep(30*s)

      local leader = c:leader()
      if not (leader and c:client { endpoints = leader }:put("k", tostring(tolerated))) then break end
      tolerated = tolerated + 1
    end
    record("tolerated", tolerated)
  end,
  figure = {
    x = "commit", x_label = "members that commit, of 8", y = "mean of tolerated", y_label = "crashes tolerated",
    by = "leader",
  },
  expect = tolerances,
}
