-- The experiment of `sweep --cluster`: failover time against needless elections, over timeouts that etcd accepts.
-- Each run has a quiet period and then one failure. sim/campaign/modes/described.c reads its metrics by name.
local common, topology = require "common", require "topology"
if not cluster_description() then return end

local QUIET = 20*s

---Heartbeat and election timeout in milliseconds, with the description's own among them.
---@return string[]
local function list_settings()
  local settings = { "20/100", "50/250", "50/500", "70/700", "100/1000", "200/2000", "500/5000" }
  local heartbeat, election = math.floor(common.heartbeat / ms + 0.5), math.floor(common.election / ms + 0.5)
  if heartbeat == 0 or election < 5 * heartbeat or election > 50000 then return settings end

  local own, place = heartbeat .. "/" .. election, 1
  for i, setting in ipairs(settings) do
    if setting == own then return settings end
    if tonumber(setting:match "%d+$") < election then place = i + 1 end
  end
  table.insert(settings, place, own)
  return settings
end

---@type fun(point: table): table
local function cluster_at(point)
  local heartbeat, election = point.timeouts:match "(%d+)/(%d+)"
  return { heartbeat = tonumber(heartbeat) * ms, election = tonumber(election) * ms }
end

---Timeouts that are far too short elect no leader, which is a result and no violation.
---@type fun(c: faultline.cluster): faultline.member?
local function find_leader(c)
  local deadline = now() + 30*s
  while not c:leader() and now() < deadline do sleep(10*ms) end
  return c:leader()
end

---@type table<string, fun(c: faultline.cluster, leader: faultline.member)>
local failures = {
  leader = function(_, leader) topology.lose_power { leader } end,
  site = function(c, leader) topology.lose_power(leader.site and topology.members_in(c, leader.site) or { leader }) end,
  majority = function(c, leader)
    local lost = c:leader() and topology.majority(c) or {}
    topology.lose_power(#lost > 0 and lost or { leader })
  end,
  partition = function(c, leader)
    c:isolate(leader)
    sleep(math.max(8*s, 8 * E, topology.shortest_fault))
    c:heal()
  end,
}

---@type fun(c: faultline.cluster): boolean
local function has_single_point_of_failure(c)
  for _, site in ipairs(topology.sites) do
    if topology.takes_quorum(c, topology.members_in(c, site)) then return true end
  end
  return topology.size < common.FAULT_TOLERANT
end

---@type fun(figures: table<string, number>): boolean
local function misses_objective(figures)
  local is_missed = figures.members_not_serving > 0
  for name, limit in pairs(next(topology.objectives) and topology.objectives or { needless_elections = 0 }) do
    if figures[name] > limit then
      record("missed_" .. name, figures[name])
      is_missed = true
    end
  end
  return is_missed
end

experiment "timeouts" {
  grid = { timeouts = list_settings() }, seeds = offers("processes") and 4 or 20,
  needs = { "revisions" }, tolerance = "exceeded", strict = true,
  cluster = cluster_at, network = { tcp = true },
  figure = {
    title = "Failover time against needless elections", by = "timeouts", by_label = "heartbeat/election (ms)",
    x = "mean of elections_per_minute", x_label = "needless elections a minute",
    y = "max of failover_time", y_label = "longest failover", y_unit = "s",
  },
  run = function(c, point)
    record("objectives_stated", next(topology.objectives) and 1 or 0)
    record("heartbeat_time", cluster_at(point).heartbeat)
    record("election_time", E)
    local first_leader = find_leader(c)
    if not first_leader then return record("objectives_missed", 1) end
    sleep(1*s)

    local failure = #c == 1 and "leader" or choose_evenly("failure", { "leader", "site", "majority", "partition" })
    local figures = c:measure_failure(function()
      sleep(QUIET)
      failures[failure](c, find_leader(c) or first_leader)
    end)
    if failure == "majority" then
      figures.write_gap, figures.read_gap = figures.repaired_write_gap, figures.repaired_read_gap
      figures.controllers_lost_share = 0
    end

    local has_gap_objective = topology.objectives.write_gap or topology.objectives.read_gap
    local is_doomed = has_gap_objective and has_single_point_of_failure(c)
    record("quorum_lost", is_doomed and 1 or 0)
    record("failover_time", figures.write_gap)
    record("elections_per_minute", figures.needless_elections * min / QUIET)
    record("objectives_missed", (misses_objective(figures) or is_doomed) and 1 or 0)
  end,
}
