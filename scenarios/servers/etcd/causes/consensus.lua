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

-- Within the leader's term, a follower has applied a change that the leader has not.
function causes.two_changes_unapplied(run)
  local member = breaker_of(run.finding, "commit two changes behind")
  if not member then return false end

  local election = last(run:select("role", { role_name = "leader" }, member))
  local switch = last(run:select("log", "switched to configuration", member))
  if not (election and switch) or evidence.is_tampered(run, member, 0) then return false end

  for _, line in ipairs(run:select("log", "switched to configuration")) do
    local is_ahead = line.machine ~= member and voters_in(line) ~= voters_in(switch)
    if is_ahead and line.time > math.max(election.time, switch.time) then return true end
  end
  return false
end

-- The sender had already stepped down into a later term than that of its message.
function causes.snapshot_after_deposal(run)
  local line = evidence.logged(run, run.finding.member, "became follower at term")
  return line and tonumber(line.text:match "at term (%d+)") > run.finding.term and evidence.is_recent(run, line, 10)
end

-- The process compacted its log while it replayed that log, and was then told to campaign.
function causes.transfer_in_replay(run)
  local member = run.finding.member
  return evidence.started(run, member) > 0 and evidence.logged(run, member, "compacted [Rr]aft log")
    and evidence.is_recent(run, evidence.logged(run, member, "received MsgTimeoutNow"), 1)
end

-- Only the process died, so the page cache survived. Linux writes that back within a minute.
function causes.unsynced_recovery(run)
  local member = run.finding.member
  local restart = last(run:select("restart", nil, member))
  return evidence.is_recent(run, restart, evidence.DORMANT_MAX) and not evidence.is_tampered(run, member, 0)
end

return causes
