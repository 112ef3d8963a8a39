-- Conditions for bugs in leases.
local evidence = require "causes.evidence"

local last, started = evidence.last, evidence.started
local lost_election, stale_leader = evidence.lost_election, evidence.stale_leader

local causes = {}

---@param run table
---@return table[] proposals to revoke the lease of the failure; none if a client has asked for that
local function expiries(run)
  local lease = run.sentence:match "lease (%x+) was gone"
  if not lease or run:select("invoke", "^revoke lease " .. lease .. "$")[1] then return {} end
  return run:select("revocation", "lease " .. lease .. " ")
end

---@param run table
---@return table? proposal if only one former leader has proposed the revocation, last of all as a follower
---@return table? election of that member
local function late_revocation(run)
  local proposals = expiries(run)
  local proposal = last(proposals)
  for _, other in ipairs(proposals) do
    if other.machine ~= proposal.machine then return end
  end
  local election = proposal and proposal.text:find "as follower" and lost_election(run, proposal.machine, proposal.time)
  return election and proposal or nil, election or nil
end

-- The batch is etcd's maxPendingRevokes.
function causes.queued_revocations(run)
  local proposal, election = late_revocation(run)
  return proposal and #run:select("revocation", "as leader in term " .. election.term .. "$", proposal.machine) >= 16
end

function causes.revocation_after_stall(run)
  local proposal, election = late_revocation(run)
  local stall = proposal and last(run:select("fault", "^disk stalled", proposal.machine), proposal.time)
  return stall and stall.time >= election.time and not causes.queued_revocations(run)
end

-- The member tracks the expiry of a lease that was granted after it had stepped down.
function causes.promotion_after_demotion(run)
  local proposal = late_revocation(run)
  local grant = proposal and run:select("return", "^← ok, lease " .. run.sentence:match "lease (%x+) was gone")[1]
  local role = grant and last(run:select("role", nil, proposal.machine), grant.time)
  return role and role.text:find "^follower" and lost_election(run, proposal.machine, role.time)
end

-- The member has led before, and revokes the lease in a new term right after its election, which extended every lease.
function causes.revocation_after_reelection(run)
  local proposals = expiries(run)
  local proposal = last(proposals)
  local election = proposal and last(run:select("role", "^leads", proposal.machine), proposal.time)
  return election and proposals[1].time >= election.time and proposal.text:find "as leader"
    and proposal.time - election.time < 1 and lost_election(run, proposal.machine, election.time - 1e-6)
end

-- A renewal takes a few milliseconds to arrive, and may have waited for the end of a pause. The real leader then
-- revokes the lease, or reports less time than the renewal did.
function causes.renewal_by_deposed_leader(run)
  local member, sent = run.sentence:match "%((m%d+) acknowledged a TTL of %d+ s for a request sent at ([%d.]+) s"
  local leader, proposal = member and stale_leader(run, member, tonumber(sent) + 0.001), last(expiries(run))
  if leader and run.signature:find "remaining time too short" then return true end
  return leader and proposal and proposal.machine ~= leader and proposal.text:find "as leader"
    and not lost_election(run, proposal.machine, proposal.time)
end

-- The reply has an old term, and nobody has revoked the lease. The server of a former leader can keep that term long
-- after its Raft has stepped down, for instance while its disk is stalled.
function causes.denied_lease(run)
  local member = run.sentence:match "%((m%d+) told "
  if not member or not run.signature:find "in an old term" or expiries(run)[1] then return false end
  return lost_election(run, member, run.time) or stale_leader(run, member, run.time)
    or stale_leader(run, member, run.time - 0.01)
end

---@param run table
---@param member string
---@param time number
---@return integer
local function commit_index(run, member, time)
  local commit = last(run:select("commit", nil, member), time)
  if commit and commit.time >= started(run, member, time) then return tonumber(commit.text:match "%d+") end
  local line = last(run:select("log", "restarting.*commit.index", member), time)
  return line and tonumber(line.text:match "commit.index%D*(%d+)") or 0
end

-- The member that answered had been elected or restarted since the grant, and did not know yet that it was committed.
function causes.lookup_before_commit(run)
  local lease, member = run.sentence:match "lease (%x+) was gone by [%d.]+ s %((m%d+) told "
  local role = member and last(run:select("role", nil, member), run.time)
  local source = role and (role.text:find "^leads" and member or role.text:match "led by (m%d+)")
  local grant = source and run:select("return", "^← ok, lease " .. lease)[1]
  if not (grant and grant.member) or expiries(run)[1] or stale_leader(run, member, run.time) then return false end
  local asked = run.time - 0.02 -- The reply has taken about that long at most.
  return commit_index(run, source, asked) < commit_index(run, grant.member, grant.time)
end

---@param run table
---@param from number
---@return table? election the first from that time on
local function election_since(run, from)
  for _, election in ipairs(run:select("role", "^leads")) do
    if election.time >= from then return election end
  end
end

-- The checker credits the proxy only if no member has acknowledged a later renewal, and one leader was in office.
function causes.proxy_repeats_renewal(run)
  local sent = tonumber(run.sentence:match "%(a proxy acknowledged .- sent at ([%d.]+) s" or "")
  if not sent or election_since(run, sent) then return false end
  for _, election in ipairs(run:select("role", "^leads")) do
    if stale_leader(run, election.machine, sent) then return false end
  end
  return true
end

-- The first checkpoint is due 5 minutes after the grant, and the lessor looks for due ones twice a second. A later
-- renewal must clear it with a proposal, which a leader drops while it transfers its role.
function causes.checkpoint_after_renewal(run)
  local lease = run.sentence:match "lease (%x%x%x%x+)"
  local ttl, sent = run.sentence:match "acknowledged a TTL of (%d+) s for a request sent at ([%d.]+) s"
  local grant = lease and ttl and run:select("return", "^← ok, lease " .. lease)[1]
  if not grant then return false end
  local age, transfer = tonumber(sent) - grant.time, last(run:select("invoke", "^transfer leader"), tonumber(sent))
  local is_transferring = transfer and (not transfer.reply or transfer.reply.time > tonumber(sent))
  return tonumber(ttl) > 300 and age > 299.9 and (age < 301.5 or is_transferring)
    and election_since(run, tonumber(sent)) and run:select("log", "^%$ etcd .*[cC]heckpoint")[1]
end

-- The value is Go's largest duration, which a lessor reports only while it is not the primary.
function causes.lookup_without_countdown(run) return run.sentence:find "returned 9223372036 s" ~= nil end

function causes.dropped_change(run)
  local from = tonumber(run.sentence:match "were left at ([%d.]+) s" or "")
  local line = last(run:select("log", "ignoring conf change"))
  return from and line and line.time > from - 0.1
end

function causes.no_leadership_check(run)
  return late_revocation(run) or causes.renewal_by_deposed_leader(run) or causes.denied_lease(run)
    or causes.revocation_after_reelection(run)
end

function causes.wall_clock_lease(run)
  local leader = last(run:select("role", "^leads"))
  local renewed = tonumber(run.sentence:match "last renewed at ([%d.]+) s" or "")
  local jump = leader and last(run:select("clock", "jumps by %-", leader.machine))
  return jump and renewed and jump.time >= math.max(renewed, leader.time)
end

return causes
