-- SPDX-License-Identifier: Apache-2.0
-- Turns the problems that an operator's files show into one diagnosis. No other place gives advice about them.
--
-- Files cannot prove that a member has no data, or still has it. So no advice deletes data, founds a cluster, or starts
-- a member that may have lost its folder. tests/servers/cluster/remedies.lua carries out each remedy on etcd; a problem
-- without a tested remedy gets only the commands that show what the members hold, and etcd's own procedure.

---@alias faultline.topic "member"|"setting"|"address"|"certificate"|"damage"|"quota"|"corruption"|"split"
---|"hazard"

---@class faultline.problem something that is wrong in the real cluster
---@field text string
---@field topic faultline.topic
---@field is_bootstrap? boolean
---@field unless_members? integer it is none if a complete list or the operator says that there are at most so many

---@class faultline.symptoms
---@field problems faultline.problem[]
---@field evidence faultline.evidence
---@field has_quorum? boolean nil if the files do not show it
---@field has_metrics boolean
---@field is_disk_assumed boolean

---@class faultline.diagnosis struct script_diagnosis, with the problems and the lines on what the logs contain
---@field problems string[]
---@field doubts string[]
---@field reading string[]
---@field headline? string
---@field sentence? string
---@field screen? string
---@field is_disk_assumed boolean

local GUIDE = "https://etcd.io/docs/v3.5/op-guide/"
local WARNING_COLUMNS = 120

---@type table<faultline.topic, { remedy?: string, page?: string, breaks_cluster?: boolean }>
local TOPICS = {
  member = {},
  setting = {
    remedy = "Correct that setting, and restart the member if it still has its data folder.", page = "configuration/",
  },
  address = {
    remedy = "If the member has moved with its data folder, and a majority serves: run etcdctl member update ID "
      .. "--peer-urls=URL, correct the member's own URLs, and restart it.",
  },
  certificate = { page = "security/" },
  damage = { page = "data_corruption/" },
  quota = {
    remedy = "Raise quota-backend-bytes, restart one member at a time, and run etcdctl alarm disarm.",
    page = "maintenance/#space-quota", breaks_cluster = true,
  },
  corruption = { page = "data_corruption/", breaks_cluster = true },
  split = { page = "recovery/", breaks_cluster = true },
  hazard = { remedy = "Remove that setting from each member, and restart one at a time.", page = "configuration/" },
}

local INSPECTION = {
  "Keep a copy of each member's data folder. To see what a member holds,",
  "if it answers: etcdctl endpoint status -w fields --endpoints=URL",
  "if not: etcdutl snapshot status -w fields COPY/member/snap/db (before etcd 3.5, with etcdctl).",
}
local AFRESH = "etcd's documentation starts a failed bootstrap afresh only if the cluster never held data, which these "
  .. "files cannot prove."
local HIDDEN_ALARM = "The logs show neither a write nor the state of the alarms, so the cluster may refuse all writes. "
  .. "Add a member's metrics, from curl http://MEMBER:2379/metrics, or run etcdctl alarm list."
local HEADLINES = {
  broken = "Your cluster is broken",
  degraded = "Your cluster is degraded, but a majority still serves",
  unsafe = "A setting endangers your cluster",
  unknown = "A member of your cluster is failing, and the files do not show whether the others serve",
}

---@type fun(...: string[]): string[]
local function joined(...)
  local all = {}
  for _, list in ipairs { ... } do table.move(list, 1, #list, #all + 1, all) end
  return all
end

---@type fun(list: string[], item: string?)
local function add_once(list, item)
  for _, other in ipairs(list) do
    if other == item then return end
  end
  list[#list + 1] = item
end

-- What the logs contain

---@type fun(slow: faultline.slow_requests): string
local function describe_slow(slow)
  return ("%s logged %d slow request%s, the longest %.3g s (%s:%d)"):format(
    slow.name, slow.count, slow.count == 1 and "" or "s", slow.longest, slow.file, slow.line)
end

---@type fun(symptoms: faultline.symptoms, slow: faultline.slow_requests): boolean
local function refutes_disk(symptoms, slow) return slow.are_many and symptoms.is_disk_assumed end

---@param symptoms faultline.symptoms
---@param said string a warning that this text quotes is left out
---@return string[]
local function list_reading(symptoms, said)
  local evidence = symptoms.evidence
  local counts = evidence.lines
  if not counts then return {} end

  local lines = { ("logs: %d of %d lines were understood"):format(counts.understood, counts.all) }
  if counts.foreign > 0 then lines[1] = ("%s; other programs wrote %d"):format(lines[1], counts.foreign) end
  for _, slow in ipairs(evidence.slow_requests or {}) do
    if not refutes_disk(symptoms, slow) then table.insert(lines, describe_slow(slow)) end
  end

  for _, warning in ipairs(evidence.warnings or {}) do
    local text = warning.text
    if #text > WARNING_COLUMNS then text = text:sub(1, WARNING_COLUMNS - 3) .. "..." end
    if not said:find('"' .. warning.text:match "^[^:(]*", 1, true) then
      table.insert(lines, ('%d warning%s like %s:%d: "%s"'):format(
        warning.count, warning.count == 1 and "" or "s", warning.file, warning.line, text))
    end
  end
  return lines
end

---@type fun(symptoms: faultline.symptoms): string[]
local function list_doubts(symptoms)
  local evidence = symptoms.evidence
  local doubts, slow_members = joined(evidence.doubts or {}), {}
  for _, slow in ipairs(evidence.slow_requests or {}) do
    if refutes_disk(symptoms, slow) then table.insert(slow_members, describe_slow(slow)) end
  end

  if #slow_members > 0 then
    table.insert(doubts, table.concat(slow_members, "; ") .. ". So the disks cannot be assumed to be fast; add each "
      .. "member's metrics, from curl http://MEMBER:2379/metrics.")
  end
  return doubts
end

-- The problems

---@type fun(symptoms: faultline.symptoms): "broken"|"degraded"|"unknown"|"unsafe"
local function find_extent(symptoms)
  local is_bootstrap, has_only_hazards = false, true
  for _, problem in ipairs(symptoms.problems) do
    if TOPICS[problem.topic].breaks_cluster then return "broken" end
    is_bootstrap = is_bootstrap or problem.is_bootstrap
    has_only_hazards = has_only_hazards and problem.topic == "hazard"
  end

  if has_only_hazards then return "unsafe" end
  if symptoms.has_quorum then return "degraded" end
  local has_only_configurations = is_bootstrap and not symptoms.evidence.lines
  if symptoms.has_quorum == false or has_only_configurations then return "broken" end
  return "unknown"
end

---A cluster that has had a leader is past its bootstrap, whatever a member without data says.
---@type fun(symptoms: faultline.symptoms, problem: faultline.problem): boolean
local function fails_bootstrap(symptoms, problem) return problem.is_bootstrap and not symptoms.evidence.has_history end

---@type fun(symptoms: faultline.symptoms): string[]
local function list_findings(symptoms)
  local lines, label = {}, "The bootstrap fails: "
  for slot, problem in ipairs(symptoms.problems) do
    lines[slot] = problem.text
    if fails_bootstrap(symptoms, problem) then lines[slot], label = label .. problem.text, "" end
  end
  return lines
end

---@type fun(symptoms: faultline.symptoms, extent: string): string[]
local function list_advice(symptoms, extent)
  local lines, links = joined(extent == "unsafe" and {} or INSPECTION), {}
  for _, problem in ipairs(symptoms.problems) do
    local topic = TOPICS[problem.topic]
    add_once(lines, topic.remedy)
    if problem.is_bootstrap and extent ~= "degraded" then add_once(lines, AFRESH) end

    if fails_bootstrap(symptoms, problem) then add_once(links, GUIDE .. "failures/#failure-during-bootstrapping") end
    local usual_page = extent == "broken" and "recovery/" or "runtime-configuration/"
    add_once(links, GUIDE .. (topic.page or usual_page))
  end

  table.insert(lines, "etcd's own procedure: " .. table.concat(links, " and "))
  return lines
end

---@type fun(symptoms: faultline.symptoms, findings: string[]): string
local function summarize_reading(symptoms, findings)
  local evidence = symptoms.evidence
  local reading = list_reading(symptoms, table.concat(findings))
  if #(evidence.incidents or {}) > 1 then table.insert(reading, 2, evidence.incidents[1]) end -- It has their counts.
  return table.concat(joined(reading, { "-v shows all that the files say." }), "\n")
end

---@type fun(symptoms: faultline.symptoms): faultline.diagnosis
return function(symptoms)
  local diagnosis = { problems = {}, doubts = {}, reading = list_reading(symptoms, ""),
                      is_disk_assumed = symptoms.is_disk_assumed }
  if #symptoms.problems == 0 then
    diagnosis.doubts = list_doubts(symptoms)
    local may_hide_alarm = symptoms.evidence.lines and not symptoms.evidence.shows_alarms and not symptoms.has_metrics
    if may_hide_alarm and #diagnosis.doubts == 0 then table.insert(diagnosis.doubts, HIDDEN_ALARM) end
    if #diagnosis.doubts > 0 then diagnosis.sentence = table.concat(diagnosis.doubts, " ") end
    return diagnosis
  end

  local extent = find_extent(symptoms)
  local findings, advice = joined(list_findings(symptoms), list_doubts(symptoms)), list_advice(symptoms, extent)
  diagnosis.headline = HEADLINES[extent]
  diagnosis.problems = joined(findings, advice)
  diagnosis.sentence = diagnosis.headline .. ". " .. table.concat(diagnosis.problems, " ")

  -- The metrics of a cluster that serves still describe it, and their summary is short.
  local shows_summary = extent == "degraded" and not symptoms.evidence.lines
  if not shows_summary then diagnosis.screen = summarize_reading(symptoms, findings) end
  return diagnosis
end
