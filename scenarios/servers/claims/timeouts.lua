-- The experiments of `sweep --cluster`: timeouts that etcd accepts, and other changes if an objective is missed.
-- Each run has a quiet period and then one failure. sim/campaign/modes/advice.c reads its metrics by name.
--
-- The command chooses the parameter `changes` from trial runs (sim/cmd/sweep_changes.c):
--
--   ""              only the timeouts
--   "described"     only the cluster as it is
--   "single"        the timeouts, and each change of changes.lua
--   "single,3+9"    also these changes together, by the numbers that their runs record
local changes, common, stalls, topology = require "changes", require "common", require "stalls", require "topology"
local described = cluster_description()
if not described then return end

local QUIET = 20*s
local wanted = param("changes", "")

---Heartbeat and election timeout in milliseconds, with the description's own among them.
---@return string[]
local function list_settings()
  local settings = { "20/100", "50/250", "50/500", "70/700", "100/1000", "200/2000", "500/5000" }
  local heartbeat, election = math.floor(common.heartbeat / ms + 0.5), math.floor(common.election / ms + 0.5)
  if heartbeat == 0 or election < 5 * heartbeat or election > 50000 then return settings end

  local own, place = heartbeat .. "/" .. election, 1
  for i, setting in ipairs(settings) do
    if tonumber(setting:match "%d+$") < election then place = i + 1 end
  end
  if wanted == "described" then return { own } end
  for _, setting in ipairs(settings) do
    if setting == own then return settings end
  end
  table.insert(settings, place, own)
  return settings
end

---@type fun(setting: string): faultline.change
local function change_timeouts(setting)
  local heartbeat, election = setting:match "(%d+)/(%d+)"
  local name = ("an election timeout of %s ms (heartbeat %s ms)"):format(election, heartbeat)
  return { kind = changes.TIMEOUTS, name = name, apply = function(setup)
    setup.heartbeat, setup.election = tonumber(heartbeat) * ms, tonumber(election) * ms
  end }
end

---@type string[], string[], faultline.change[], table<string, integer[]>
local settings, others, numbered, numbers_of = list_settings(), {}, {}, {}
for _, setting in ipairs(settings) do
  table.insert(numbered, change_timeouts(setting))
  numbers_of[setting] = { #numbered }
end
for _, change in ipairs(wanted:find "^single" and changes.list() or {}) do
  table.insert(numbered, change)
  table.insert(others, change.name)
  numbers_of[change.name] = { #numbered }
end
for combination in wanted:gmatch ",([^,]*)" do
  local numbers, names = {}, {}
  for number in combination:gmatch "%d+" do
    table.insert(numbers, tonumber(number))
    table.insert(names, assert(numbered[tonumber(number)], "`changes` names no change of this cluster").name)
  end
  table.insert(others, table.concat(names, "; "))
  numbers_of[others[#others]] = numbers
end

---Each experiment has one axis.
---@type fun(point: table): integer[]
local function numbers_at(point) return numbers_of[select(2, next(point))] end

---@type fun(point: table): faultline.setup
local function setup_at(point)
  local setup = changes.described()
  for _, number in ipairs(numbers_at(point)) do numbered[number].apply(setup) end
  return setup
end

---Timeouts that are far too short elect no leader, which is a result and no violation.
---@type fun(c: faultline.cluster): faultline.member?
local function find_leader(c)
  local deadline = now() + 30*s
  while not c:leader() and now() < deadline do sleep(10*ms) end
  return c:leader()
end

---@type fun(c: faultline.cluster): string?
local function find_site_with_quorum(c)
  for _, site in ipairs(topology.sites) do
    if topology.takes_quorum(c, topology.members_in(c, site)) then return site end
  end
end

---No objective concerns the lease holders. An API server drops a dead connection after 10 s, and its controllers have
---recovered or given up one renewal later.
---@param lost faultline.member[]
local function lose_power(lost)
  local for_controllers = topology.objectives.controllers_lost_share and 22*s or 0
  topology.lose_power(lost, math.max(15*s, 8 * E, topology.shortest_fault, for_controllers))
end

---@type table<string, fun(c: faultline.cluster, leader: faultline.member)>
local failures = {
  leader = function(_, leader) lose_power { leader } end,
  site = function(c, leader)
    local site = find_site_with_quorum(c) or leader.site
    lose_power(described.sites and topology.members_in(c, site) or { leader })
  end,
  majority = function(c, leader)
    local lost = c:leader() and topology.majority(c) or {}
    lose_power(#lost > 0 and lost or { leader })
  end,
  partition = function(c, leader)
    c:isolate(leader)
    sleep(math.max(8*s, 8 * E, topology.shortest_fault))
    c:heal()
  end,
}

---No needless election at all is a limit on their rate, since that also counts the rare ones.
---@return table<string, number>
local function list_limits()
  local limits = {}
  for name, limit in pairs(next(topology.objectives) and topology.objectives or { needless_elections = 0 }) do
    limits[name] = limit
  end
  if limits.needless_elections == 0 then limits.needless_elections, limits.needless_elections_per_day = nil, 0 end
  return limits
end

---@type fun(figures: table<string, number>): boolean
local function misses_objective(figures)
  local is_missed = figures.members_not_serving > 0
  for name, limit in pairs(list_limits()) do
    record("limit_" .. name, limit)
    if figures[name] > limit then
      is_missed = true
      if figures[name] < math.huge then record("missed_" .. name, figures[name]) end
    end
    if figures[name] < math.huge then record("figure_" .. name, figures[name]) end
  end
  return is_missed
end

---@type fun(c: faultline.cluster, setup: faultline.setup, first_leader: faultline.member): table<string, number>?
local function measure(c, setup, first_leader)
  local rate = stalls.measure(c, { disk = setup.disk, leader = setup.leader, heartbeat = setup.heartbeat,
                                   members = setup.members, trials = offers("processes") and 10 or 25 })
  if not rate then return nil end
  stalls.record_observed(rate)

  local place = setup.leader or (#topology.places > 1 and choose_evenly("leader", topology.places))
  if place then topology.move_leader(c, place) end
  if setup.keepalive then
    described.load = described.load or {}
    described.load.keepalive = setup.keepalive
  end
  described.kubernetes = setup.kubernetes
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

  -- One rare election in the quiet period would stand for thousands a day, so the estimate prevails if it has any.
  figures.needless_elections_per_day = rate.per_day > 0 and rate.per_day or figures.quiet_elections_per_day
  return figures
end

---@type fun(c: faultline.cluster, point: table)
local function run(c, point)
  local setup, numbers = setup_at(point), numbers_at(point)
  local kind = #numbers == 1 and numbered[numbers[1]].kind or changes.SEVERAL
  local is_described = kind == changes.TIMEOUTS and math.abs(setup.election - common.election) < 0.5*ms
    and math.abs(setup.heartbeat - common.heartbeat) < 0.5*ms
  record("objectives_stated", next(topology.objectives) and 1 or 0)
  record("heartbeat_time", setup.heartbeat)
  record("election_time", E)
  record("is_described", is_described and 1 or 0)
  if #numbers == 1 then record("change_number", numbers[1]) end
  if kind ~= changes.TIMEOUTS then record("change: " .. point.change, 1) end
  record("change_kind", kind)

  local first_leader = find_leader(c)
  local figures = first_leader and measure(c, setup, first_leader)
  if not figures then return record("objectives_missed", 1) end

  local has_gap_objective = topology.objectives.write_gap or topology.objectives.read_gap
  local is_doomed = has_gap_objective and (#c < common.FAULT_TOLERANT or find_site_with_quorum(c) ~= nil)
  record("quorum_lost", is_doomed and 1 or 0)
  record("failover_time", figures.write_gap)
  record("elections_per_minute", figures.needless_elections * min / QUIET)
  record("needless_elections_per_day", figures.needless_elections_per_day)
  record("objectives_missed", (misses_objective(figures) or is_doomed) and 1 or 0)
end

---@type fun(grid: table, figure: table?): table
local function experiment_on(grid, figure)
  return {
    grid = grid, figure = figure, run = run, seeds = offers("processes") and 4 or 20,
    needs = { "revisions" }, tolerance = "exceeded",
    cluster = function(point)
      local setup = setup_at(point)
      return { heartbeat = setup.heartbeat, election = setup.election, members = setup.members }
    end,
    disk = function(point) return setup_at(point).disk end,
    sites = function(point) return setup_at(point).sites end,
    network = function(point) return { rtt = setup_at(point).rtt } end,
  }
end

experiment "timeouts" (experiment_on({ timeouts = settings }, {
  title = "Failover time against needless elections", by = "timeouts", by_label = "heartbeat/election (ms)",
  x = "mean of needless_elections_per_day", x_label = "needless elections a day",
  y = "max of failover_time", y_label = "longest failover", y_unit = "s",
}))
if #others > 0 then experiment "changes" (experiment_on { change = others }) end
