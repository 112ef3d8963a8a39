-- SPDX-License-Identifier: Apache-2.0
-- Combines all files of --cluster into one description. No other place decides between two sources of a value.
--
-- Each source offers *facts*: a value, whether it was measured, stated or assumed, and its file and line. For each key,
-- the fact with the highest rank applies, and any other that disagrees with it is a conflict:
--
--   --param  >  description  >  a complete member list of the running cluster  >  configuration  >  other measurements
--            >  a distribution's default  >  etcd's default
--
-- A statement outranks a measured setting, because it may be a change that the operator wants to try. The number of
-- members is different: a configuration lists only those that existed when it was written.
--
-- Returns nothing, or what is wrong.

---@class faultline.fact
---@field key string
---@field value? number|string absent for a disk or for round trips
---@field kind "measured"|"stated"|"assumed"
---@field file? string
---@field line? integer
---@field distribution? string whose default it is
---@field rank? integer
---@field is_applied? boolean by --server-config
---@field is_least? boolean the true value may be greater
---@field is_partial? boolean and a greater one is no surprise

---@class faultline.slow_requests those of one member
---@field name string
---@field count integer
---@field longest number
---@field file string
---@field line integer
---@field are_many boolean

---@class faultline.evidence what sim/servers/cluster has found in configurations and logs
---@field files? string[]
---@field facts? faultline.fact[]
---@field notes? string[]
---@field problems? faultline.problem[]
---@field doubts? string[] why the logs cannot pass
---@field has_quorum? boolean when the logs end; nil if they do not show it
---@field has_history? boolean the cluster has had a leader
---@field lines? { all: integer, understood: integer, foreign: integer }
---@field warnings? { count: integer, file: string, line: integer, text: string }[] the commonest
---@field slow_requests? faultline.slow_requests[]
---@field logs? faultline.log[]
---@field history? faultline.history
---@field incidents? string[]

---@class faultline.description_context
---@field file? string the description's name
---@field line_of fun(...: string): integer of a key in that file
---@field given table<string, true> the names of --param
---@field evidence faultline.evidence

local require = ...
local native = require "native"
local diagnose = require "cluster.diagnosis"
local pages = require "cluster.pages" ---@type faultline.pages

---@type table, faultline.description_context, string?
local described, context, snapshot = native.described, native.context, native.snapshot
local evidence = context.evidence

local PARAMETER, DESCRIPTION, MEMBER_LIST, CONFIGURATION, MEASUREMENT, DEFAULT = 6, 5, 4, 3, 2, 1
local USUAL_MEMBERS = 3

---Where each key stands in a description.
local PATHS = {
  members = { "cluster", "members" }, heartbeat = { "cluster", "heartbeat" }, election = { "cluster", "election" },
  quota = { "cluster", "quota" }, data = { "data" }, sync = { "disk", "sync" }, rtt = { "network", "rtt" },
  endpoints = { "kubernetes", "endpoints" }, renew_deadline = { "kubernetes", "renew_deadline" },
  retry_period = { "kubernetes", "retry_period" },
}

---@type table<string, faultline.fact[]>, table<string, faultline.fact[]>, faultline.fact[][]
local facts, origins, conflicts = {}, {}, {}
for key in pairs(PATHS) do facts[key] = {} end

---@type fun(fact: faultline.fact): integer
local function rank_of(fact)
  if fact.kind == "assumed" then return DEFAULT end
  if fact.kind == "stated" then return CONFIGURATION end
  return fact.key == "members" and not fact.is_least and MEMBER_LIST or MEASUREMENT
end

---@param fact faultline.fact
local function offer(fact)
  fact.rank = fact.rank or rank_of(fact)
  table.insert(facts[fact.key], fact)
end

---@type fun(key: string, value: any, ...: string)
local function offer_described(key, value, ...)
  if value == nil then return end
  local is_scalar = type(value) == "number" or key == "endpoints"
  offer { key = key, value = is_scalar and value or nil, kind = "stated", rank = DESCRIPTION, file = context.file,
          line = context.line_of(...) }
end

local function read_description()
  local in_sites = 0
  for _, count in pairs(described.sites or {}) do in_sites = in_sites + (math.tointeger(count) or 0) end
  if in_sites > 0 then
    offer_described("members", in_sites, "sites")
  elseif context.given.members then
    offer { key = "members", value = param("members", USUAL_MEMBERS), kind = "stated", rank = PARAMETER,
            file = "--param" }
  end

  for key, path in pairs(PATHS) do
    local value = described[path[1]]
    if value and path[2] then value = value[path[2]] end
    offer_described(key, value, table.unpack(path))
  end
  offer_described("rtt", (described.network or {}).latency, "network", "latency")
end

---Of equals, the first applies, but of sizes the greatest.
---@type fun(fact: faultline.fact, best: faultline.fact): boolean
local function prevails(fact, best)
  local is_greater = type(fact.value) == "number" and type(best.value) == "number" and fact.value > best.value
  local are_open = fact.key == "members" and math.max(fact.rank, best.rank) < MEMBER_LIST
  if are_open and fact.value ~= best.value then return is_greater end
  if fact.rank ~= best.rank then return fact.rank > best.rank end
  return is_greater and (fact.key == "members" or fact.key == "data")
end

---The members' databases differ in size anyway.
---@type fun(fact: faultline.fact, best: faultline.fact): boolean
local function contradicts(fact, best)
  if fact.kind == "assumed" or fact.value == nil or best.value == nil or fact.key == "data" then return false end
  if type(fact.value) ~= "number" or type(best.value) ~= "number" then return fact.value ~= best.value end
  return math.abs(fact.value - best.value) > 1e-6 and not (fact.is_partial and fact.value < best.value)
end

---@type fun(key: string): faultline.fact?
local function decide(key)
  local best
  for _, fact in ipairs(facts[key]) do
    if not best or prevails(fact, best) then best = fact end
  end

  local reported = {}
  for _, fact in ipairs(facts[key]) do
    if contradicts(fact, best) and not reported[fact.value] then
      reported[fact.value] = true
      table.insert(conflicts, { best, fact })
    end
  end
  origins[key] = { best }
  return best
end

---@type fun(key: string, value: any)
local function apply(key, value)
  local outer, inner = table.unpack(PATHS[key])
  if not inner then
    described[outer] = value
    return
  end
  described[outer] = described[outer] or {}
  described[outer][inner] = value
end

---kubeadm's first member lists only itself, which leaves the size open. Scenarios of three then do not apply.
---@return integer
local function decide_members()
  local best = decide("members")
  if not best and pages.count > 0 then apply("members", USUAL_MEMBERS) end
  if not best or not math.tointeger(best.value) then return USUAL_MEMBERS end
  if best.rank ~= DESCRIPTION and not (best.rank == CONFIGURATION and best.value == 1 and best.is_partial) then
    apply("members", best.value)
  end
  return best.value
end

---The timeouts of the first configuration reach the cluster by themselves, as those of --server-config.
local function decide_settings()
  for _, key in ipairs { "heartbeat", "election", "quota", "data" } do
    local best = decide(key)
    if best and best.rank < DESCRIPTION and not best.is_applied then apply(key, best.value) end
    if context.given[key] then origins[key] = { { key = key, kind = "stated", file = "--param" } } end
  end

  for _, key in ipairs { "endpoints", "renew_deadline", "retry_period" } do
    local best = decide(key)
    if best and best.rank < DESCRIPTION then apply(key, best.value) end
  end
end

---The election timeout with which the cluster ran while it was observed. A description may have another.
---@return number?
local function observed_election()
  local best
  for _, fact in ipairs(facts.election) do
    local is_better = not best or (fact.kind == "measured" and best.kind ~= "measured")
    if fact.rank < DESCRIPTION and is_better then best = fact end
  end
  return best and best.value
end

---@return faultline.problem[]
local function list_problems()
  local all, size = { table.unpack(evidence.problems or {}) }, origins.members[1]
  for _, problem in ipairs(pages.problems) do
    local is_refuted = size and size.rank >= MEMBER_LIST and size.value <= (problem.unless_members or 0)
    all[#all + 1] = not is_refuted and problem or nil
  end
  return all
end

---Logs show more members than a metrics file does, so they decide if they show a problem.
---@type fun(member_count: integer): boolean?
local function has_quorum(member_count)
  local by_pages = pages.has_quorum(member_count)
  if by_pages == nil or (evidence.problems and evidence.has_quorum ~= nil) then return evidence.has_quorum end
  return by_pages
end

read_description()
if pages.count > 0 and #pages.disks == 0 and #facts.sync == 0 then
  return "found no sample of etcd_disk_wal_fsync_duration_seconds_bucket; save all metrics, or give disk.sync"
end
if snapshot and not described.data then
  described.data = snapshot
  offer { key = "data", kind = "measured", rank = DESCRIPTION, file = snapshot:match "[^/]*$" }
end
for _, fact in ipairs(evidence.facts or {}) do offer(fact) end
for _, fact in ipairs(pages.facts) do offer(fact) end

local member_count = decide_members()
decide_settings()
if not decide("sync") then origins.sync = pages.apply_disks(described, member_count) end
if not decide("rtt") then origins.rtt = pages.apply_round_trips(described, member_count) end

local observed = pages.observed
observed.election, observed.origins, observed.conflicts = observed_election(), origins, conflicts
observed.files = evidence.files or {}
local is_disk_measured = #pages.disks > 0 and not pages.disks[1].log -- A log has only the stalls.
observed.diagnosis = diagnose { problems = list_problems(), evidence = evidence, has_quorum = has_quorum(member_count),
                                has_metrics = pages.count > 0,
                                is_disk_assumed = #facts.sync == 0 and not is_disk_measured }
observed.problems, observed.incidents = observed.diagnosis.problems, evidence.incidents or {}
observed.histories[#observed.histories + 1] = evidence.history
table.move(evidence.notes or {}, 1, #(evidence.notes or {}), #observed.notes + 1, observed.notes)

local objectives = described.objectives or {}
local limits_elections = objectives.needless_elections_per_day or objectives.needless_elections
if context.file and not limits_elections and (#pages.disks > 0 or #observed.histories > 0) then
  table.insert(observed.notes, ("%s has no objective for needless elections, so the default of 1 a day does not apply")
    :format(context.file))
end
described.observed = observed
