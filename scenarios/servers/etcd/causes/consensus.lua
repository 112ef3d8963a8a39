-- Conditions for bugs in the way in which etcd drives Raft.
local damage, evidence = require "causes.damage", require "causes.evidence"
local leaders = require "causes.leaders"

local last = evidence.last

local causes = {}

-- The checkers' rules for a member that has used a configuration which is two changes old. Its quorum can avoid that of
-- the other members, so the cluster may have two logs from then on.
local OLD_CAMPAIGN, OLD_COMMIT = { text = "campaign two changes behind" }, { text = "commit two changes behind" }
local HANDOVER_MAX = 1 -- Seconds by which a follower may apply an entry after its leader has stepped down.

-- A power loss took bytes of the candidate's WAL, and it started with at least two entries beyond its commit index.
function causes.torn_commit_index(run)
  local breach = run:select("breach", OLD_CAMPAIGN)[1]
  local member = breach and breach.machine
  local start = member and last(run:select("log", evidence.RECOVERY, member), breach.time)
  if not start or evidence.is_tampered(run, member, 0) then return nil end

  local is_torn = last(run:lost(member, "%.wal$"), start.time) ~= nil
  return is_torn and start.last_index - start.commit >= 2 and damage.cluster(breach.time) or nil
end

-- The member's Raft started with an entry that it has still not committed, and has more voters than before its restart.
---@param run table
---@param member string
---@return boolean
local function has_forgotten_removal(run, member)
  local start = evidence.logged(run, member, evidence.RECOVERY)
  local switches = run:select("log", evidence.CONFIGURATION, member)
  local before, now = last(switches, evidence.started(run, member)), last(switches)
  if not (start and before and now) or evidence.is_tampered(run, member, 0) then return false end

  local has_exited = evidence.first(run:select("stopped", nil, member), start.time) ~= nil
  local commit = last(run:select("commit", nil, member))
  local has_caught_up = commit and commit.time >= start.time and commit.index >= start.last_index
  return not (has_exited or has_caught_up) and start.last_index > start.commit and #now.voters == #before.voters + 1
end

---@param run table
---@param election table
---@return number? time at which that leader lost its role
local function end_of_term(run, election)
  local ended = math.huge
  for _, kind in ipairs { "role", "crash", "power off", "stopped" } do
    local event = evidence.first(run:select(kind, nil, election.machine), election.time + 1e-9)
    ended = math.min(ended, event and event.time or ended)
  end
  return ended < math.huge and ended or nil
end

-- No member leads after such a restart, although an election is overdue.
function causes.forgotten_removal(run)
  local election = last(run:select("role", { role_name = "leader" }))
  local vacant_since = election and end_of_term(run, election)
  for _, restart in ipairs(vacant_since and run:select("restart") or {}) do
    if restart.time > election.time and has_forgotten_removal(run, restart.machine) then
      local timeout = leaders.election_timeout(run, restart.machine)
      return damage.cluster(math.max(restart.time, vacant_since) + 2 * timeout)
    end
  end
end

---Only a leader hands changes to its apply loop without waiting for them.
---@param run table
---@param member string
---@param time number
---@return boolean is_behind another member has applied a change that this one has only committed, as the leader
local function lags_as_leader(run, member, time)
  local own = run:configuration(member, time)
  for _, other in ipairs(own and run:select("configuration") or {}) do
    local is_ahead = other.time > own.time and other.time <= time
      and table.concat(other.voter_ids, " ") ~= table.concat(own.voters, " ")
    local election = is_ahead and last(leaders.elections(run, member), other.time)
    if election and election.time >= evidence.started(run, member, time) then
      local step_down = evidence.first(run:select("role", nil, member), election.time + 1e-9)
      if not step_down or evidence.running_time(run, other.machine, step_down.time, other.time) <= HANDOVER_MAX then
        return true
      end
    end
  end
  return false
end

function causes.two_changes_unapplied(run)
  local damages = {}
  for _, rule in ipairs { OLD_COMMIT, OLD_CAMPAIGN } do
    local breach = run:select("breach", rule)[1]
    local member = breach and breach.machine
    if member and lags_as_leader(run, member, breach.time) and not evidence.is_tampered(run, member, 0) then
      damages[#damages + 1] = damage.cluster(breach.time)
    end
  end
  return damages
end

-- The sender had already stepped down into a later term than that of its message.
function causes.snapshot_after_deposal(run)
  local member = run.finding.member
  local role = last(run:select("role", { role_name = "follower" }, member))
  if not role or role.time < evidence.started(run, member) then return false end

  return role.term > run.finding.term and evidence.is_recent(run, role, 10)
end

-- The process compacted its log while it replayed that log, and was then told to campaign.
function causes.transfer_in_replay(run)
  local member = run.finding.member
  local has_compacted = evidence.logged(run, member, "compacted [Rr]aft log")
    or evidence.logged(run, member, "saved snapshot to disk") -- Since 3.6, only debug logs show the compaction itself.
  return evidence.started(run, member) > 0 and has_compacted
    and evidence.is_recent(run, evidence.logged(run, member, "received MsgTimeoutNow"), 1)
end

-- Only the process died, so the page cache survived. Linux writes that back within a minute.
function causes.unsynced_recovery(run)
  local member = run.finding.member
  local restart = last(run:select("restart", nil, member))
  return evidence.is_recent(run, restart, evidence.DORMANT_MAX) and not evidence.is_tampered(run, member, 0)
end

return causes
