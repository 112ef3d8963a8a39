-- Conditions for bugs in the way in which etcd drives Raft.
local evidence = require "causes.evidence"

local last = evidence.last

local causes = {}

---@param finding table
---@param rule string
---@return string? member that broke the rule, in this finding or before it
local function breaker_of(finding, rule)
  if finding.rule == rule then return finding.member end
  if finding.broken_rule == rule then return finding.broken_by end
end

-- After a power loss, the candidate started with at least two entries beyond its commit index.
function causes.torn_commit_index(run)
  local member = breaker_of(run.finding, "campaign two changes behind")
  local power_loss = member and last(run:select("power off", nil, member), run.time)
  local start = power_loss and last(run:select("log", "newRaft", member), run.time)
  if not start or start.time < power_loss.time or evidence.is_tampered(run, member, 0) then return false end

  local commit, last_index = start.text:match "commit: (%d+).*lastindex: (%d+)"
  return last_index - commit >= 2 and evidence.is_recent(run, start, evidence.DORMANT_MAX)
end

---@type fun(line: table?): string?
local function voters_in(line) return line and line.text:match "voters=%(([%d ]*)%)" end

-- The member's Raft started with an uncommitted entry, and has more voters than before its restart.
---@param run table
---@param member string
---@return boolean
local function has_forgotten_removal(run, member)
  local start = evidence.logged(run, member, "newRaft")
  local switches = run:select("log", "switched to configuration", member)
  local before, now = voters_in(last(switches, evidence.started(run, member))), voters_in(last(switches))
  if not (start and before and now) or evidence.is_tampered(run, member, 0) then return false end

  local commit, last_index = start.text:match "commit: (%d+).*lastindex: (%d+)"
  local _, count_before = before:gsub("%d+", "")
  local _, count_now = now:gsub("%d+", "")
  return last_index - commit >= 1 and count_now == count_before + 1
end

-- No member has led since such a restart.
function causes.forgotten_removal(run)
  local election = last(run:select("role", { role_name = "leader" }))
  for _, restart in ipairs(election and run:select("restart") or {}) do
    if restart.time > election.time and has_forgotten_removal(run, restart.machine) then return true end
  end
  return false
end

return causes
