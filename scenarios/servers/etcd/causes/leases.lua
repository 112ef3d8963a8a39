-- Conditions for bugs in leases. Each bug makes a leader miss one renewal or grant. None lets a lease end before the
-- deadline that the revoking member knew, so the conditions compute that deadline for the finding's lease.
local evidence, leaders = require "causes.evidence", require "causes.leaders"

local last, first, started = evidence.last, evidence.first, evidence.started

local RAFT_LOOPS = { "(*node).run", "(*raftNode).start.func1" }
local RAFT_FUNCTIONS = { node = true, raftNode = true, MemoryStorage = true } -- By the type of their receiver.

local causes = {}

local CLOCK_RATE_MIN = 0.95 -- A lease may seem that much shorter on a fast clock.
local TRANSIT = 0.001 -- A request needs about that long to arrive.
local CHECKPOINT_AGE = 300 -- At which etcd first records a lease's remaining time.
local CHECKPOINT_DELAY = 1.5 -- Until that record is applied, at most.
local EXTENSION_MAX = 5 -- A new leader adds its election timeout to each lease.
local PENDING_REVOKES_MAX = 16
local MISDIRECTION_MAX = 10 -- For so long, a wrong address of the leader explains a lookup.
local WRONG_ADDRESS = "lookups of its name get a wrong address"
local NAME_CACHE = 5 -- For so long, a member may still use an address after its repair.
local PEER_IDLE_MAX = 5 -- After that time, a member closes an idle connection from a peer.
local RESUME_RACE = 0.5 -- The interval of the expiry scan, so only the first one after a pause counts.

---@param run table
---@param request string
---@return table[] calls of that kind whose replies confirmed the finding's lease
local function confirmed(run, request)
  local calls = {}
  for _, call in ipairs(run:select("invoke", { request_name = request })) do
    if call.reply and call.reply.lease_id == run.finding.lease then calls[#calls + 1] = call end
  end
  return calls
end

---@param run table
---@return table? call
local function grant_of(run) return confirmed(run, "Grant")[1] end

---@param run table
---@return number? time of a client's first revocation of the finding's lease, or math.huge; nil if one may have worked
local function first_refused_revocation(run)
  local calls = run:select("invoke", { request_name = "Revoke", lease_id = run.finding.lease })
  for _, call in ipairs(calls) do
    if not (call.reply and call.reply.status_name == "lease not found") then return nil end
  end
  return calls[1] and calls[1].time or math.huge
end

---@param run table
---@return table[] proposals to revoke the lease of the failure that no client can have asked for
local function expiries(run)
  local asked_at, proposals = first_refused_revocation(run) or -math.huge, {}
  for _, proposal in ipairs(run:select("revocation", { lease_id = run.finding.lease })) do
    if proposal.time < asked_at then table.insert(proposals, proposal) end
  end
  return proposals
end

---@param run table
---@param election table
---@param before? number leaves out the renewals that were answered from then on
---@return number time before which the lease cannot expire on that leader, given the renewals that reached it
local function deadline_under(run, election, before)
  local ttl, grant = run.finding.ttl, grant_of(run)
  local from = grant and grant.time or 0
  if ttl <= CHECKPOINT_AGE then from = math.max(from, election.time) end
  for _, call in ipairs(confirmed(run, "KeepAlive")) do
    -- Another leader may have answered, unless the member was in this term throughout.
    local roles = call.reply.member and run:select("role", nil, call.reply.member) or {}
    local role = last(roles, call.time)
    local has_reached = role and role.term == election.term and role == last(roles, call.reply.time)
    if has_reached and call.time >= election.time and call.reply.time < (before or math.huge) then
      from = math.max(from, call.time)
    end
  end
  return from + CLOCK_RATE_MIN * ttl
end

---@param run table
---@return table? proposal if only one former leader has proposed the revocation, last of all as a follower
---@return table? election of that member
---@return table? step_down its next change of role
local function late_revocation(run)
  local proposals, gone_at = expiries(run), run.finding.gone_at or run.time -- A later proposal is not the cause.
  local proposal = last(proposals, gone_at)
  if not proposal or proposal.role_name == "leader" then return end
  for _, other in ipairs(proposals) do
    if other.machine ~= proposal.machine and other.time <= gone_at then return end
  end
  local election, successor = leaders.lost_election(run, proposal.machine, proposal.time)
  if not election or proposal.time < deadline_under(run, election) then return end
  local step_down = first(run:select("role", nil, proposal.machine), election.time + 1e-9) or proposal
  if step_down.time > successor.time and not leaders.just_deposed(run, proposal.machine, step_down.time) then return end
  return proposal, election, step_down
end

---@param run table
---@param member string
---@return number seconds for which a proposal of that member waits, with a margin
local function request_timeout(run, member) return 6 + 2 * leaders.election_timeout(run, member) end

---@param run table
---@param batches integer
---@return table? proposal a late revocation that has waited for at most that many request timeouts
---@return table? election
---@return table? step_down
local function pending_revocation(run, batches)
  local proposal, election, step_down = late_revocation(run)
  if not proposal then return end
  local waited = evidence.running_time(run, proposal.machine, step_down.time, proposal.time)
  if waited <= batches * request_timeout(run, proposal.machine) then return proposal, election, step_down end
end

-- The lease had expired on the leader, and waited behind a full batch of revocations that could not commit.
function causes.queued_revocations(run)
  local proposal, election, step_down = pending_revocation(run, 3)
  if not proposal or deadline_under(run, election) > step_down.time then return false end
  local member = proposal.machine
  local batch = run:select("revocation", { role_name = "leader", term = election.term }, member)
  local oldest = batch[#batch - PENDING_REVOKES_MAX + 1]
  return oldest and evidence.running_time(run, member, oldest.time, step_down.time) <= request_timeout(run, member)
end

---After a pause, the expiry scan races with the Raft loop. It has won only on several CPUs, which a simulated machine
---lacks, so a simulated run with this symptom shows another bug.
---@param run table
---@param proposal table
---@param step_down table
---@return boolean
local function has_raced_after_pause(run, proposal, step_down)
  local resume = last(run:select("resume", nil, proposal.machine), step_down.time)
  return run.native == true and resume ~= nil and proposal.time - resume.time <= RESUME_RACE
end

---@param run table
---@param member string
---@param time number
---@return table? fault the last one until then that has stalled its disk, or held a goroutine of Raft
local function last_stall(run, member, time)
  local stall
  for _, fault in ipairs(run:select("fault", nil, member)) do
    local holds_raft = RAFT_FUNCTIONS[(fault.held_in or ""):match "^%(%*(%w+)%)"]
    if fault.time <= time and (fault.fault == "disk stalled" or holds_raft) then stall = fault end
  end
  for _, loop in ipairs(RAFT_LOOPS) do
    local hold = last(run:holds(member, loop), time)
    if hold and not (stall and stall.time > hold.time) then stall = hold end
  end
  return stall
end

-- The member stalled or was paused while it led, and it proposed the revocation soon after that.
function causes.revocation_after_stall(run)
  local proposal, election, step_down = pending_revocation(run, 1)
  if proposal and has_raced_after_pause(run, proposal, step_down) then return true end

  local stall = proposal and last_stall(run, proposal.machine, step_down.time)
  if not stall or stall.time < election.time then return false end
  local waited = evidence.running_time(run, stall.machine, stall.time, proposal.time)
  return waited <= request_timeout(run, stall.machine) and not causes.queued_revocations(run)
    and not causes.promotion_after_demotion(run)
end

---A leader promotes its lessor while it applies the first entry of its term. Once that entry is applied, no demotion
---can overtake the promotion. A dropped change becomes another empty entry, which promotes the lessor again.
---@param run table
---@param election table
---@param step_down table
---@return boolean
local function has_finished_promotion(run, election, step_down)
  local member = election.machine
  local dropped = last(run:select("log", "ignoring conf change", member), step_down.time)
  if dropped and dropped.time >= election.time then
    return evidence.running_time(run, member, dropped.time, step_down.time) > 3 * leaders.election_timeout(run, member)
  end

  local applied = run:applied(member, step_down.time)
  if applied and applied.term == election.term then return true end

  for _, reply in ipairs(evidence.accepted_puts(run, election.time)) do
    if reply.member == member and reply.time <= step_down.time then return true end
  end
  return evidence.running_time(run, member, election.time, step_down.time) > 3 * leaders.election_timeout(run, member)
end

-- The member tracks the expiry of a lease that was granted after it had stepped down, which it did before it had
-- finished the promotion of its lessor.
function causes.promotion_after_demotion(run)
  local proposal, election, step_down = late_revocation(run)
  local grant = proposal and grant_of(run)
  return grant and grant.reply.time > step_down.time and not has_finished_promotion(run, election, step_down)
end

-- The lease expired by the member's earlier term. It revokes the lease right after a new election, which extended it.
function causes.revocation_after_reelection(run)
  local proposals = expiries(run)
  local proposal = last(proposals)
  if not proposal or proposal.role_name ~= "leader" then return false end
  local member = proposal.machine
  local election = last(leaders.elections(run, member), proposal.time)
  if not election or proposals[1].time < election.time or proposal.time - election.time >= 1 then return false end
  local earlier, successor = leaders.lost_election(run, member, election.time - 1e-6)
  return earlier and proposal.time >= deadline_under(run, earlier)
    and evidence.running_time(run, member, successor.time, proposal.time) <= request_timeout(run, member)
end

---@param run table
---@return boolean? has_missed a leader that had just been deposed renewed a lease that was revoked under its successor
local function has_missed_revocation(run)
  local arrival = run.finding.sent_at + TRANSIT
  local deposed = leaders.stale(run, run.finding.member, arrival)
  local successor = deposed and leaders.just_deposed(run, deposed, arrival)
  local is_missed = false
  for _, call in ipairs(run:select("invoke", { request_name = "Revoke", lease_id = run.finding.lease })) do
    is_missed = is_missed or successor and call.reply and call.reply.time >= successor.time
  end
  return is_missed and run.finding.other_member ~= deposed
end

---The real leader revokes the lease, or reports its remaining time, correctly by the renewals that it has seen.
---@param run table
---@param deposed? string the member that acknowledged the last renewal
---@param missed_from? number time from which the real leader saw no renewal, although that member seemed to follow it
---@return boolean
local function has_missed_renewal(run, deposed, missed_from)
  local finding = run.finding
  if not deposed then return false end
  if finding.rule == "remaining time too short" then
    local election = last(leaders.elections(run), finding.sent_at)
    return election.machine ~= deposed
      and run.time + finding.remaining + 1 >= deadline_under(run, election, missed_from)
  end
  local proposal = last(expiries(run))
  if not proposal or proposal.machine == deposed or proposal.role_name ~= "leader" then return false end
  local election = last(leaders.elections(run, proposal.machine), proposal.time)
  return not leaders.lost_election(run, proposal.machine, proposal.time)
    and proposal.time >= deadline_under(run, election, missed_from)
end

---Raft steps down in its own goroutine, but the loop that would demote the lessor waits for the disk.
---@param run table
---@return boolean has_renewed the member had been stalled ever since it stepped down
local function has_renewed_during_stall(run)
  local member, sent_at = run.finding.renewal_member, run.finding.renewal_sent_at
  local election = member and sent_at and leaders.just_deposed(run, member, sent_at)
    and leaders.lost_election(run, member, sent_at)
  local step_down = election and first(run:select("role", nil, member), election.time + 1e-9)
  if not step_down then return false end

  return evidence.running_time(run, member, step_down.time, sent_at) == 0 and has_missed_renewal(run, member)
end

---While Raft's goroutine is held, the server's loop still ticks, and so takes the shortcut as if it led.
---@param run table
---@return boolean has_renewed that goroutine was held before the server's loop could have heard of the step-down
local function has_renewed_beside_held_raft(run)
  local member, sent_at = run.finding.renewal_member, run.finding.renewal_sent_at
  local election = member and sent_at and leaders.lost_election(run, member, sent_at)
  local step_down = election and first(run:select("role", nil, member), election.time + 1e-9)
  local hold = step_down and last(run:holds(member, "(*node).run"), sent_at)
  if not hold or hold.time + hold.span < sent_at then return false end

  local is_unaware = evidence.running_time(run, member, step_down.time, hold.time) <= TRANSIT
  return is_unaware and has_missed_renewal(run, member, step_down.time)
end

-- A leader that had just been deposed acknowledged the renewal, perhaps after a pause.
function causes.renewal_by_deposed_leader(run)
  local finding = run.finding
  if finding.rule == "lease renewed after its revocation in an old term" then return has_missed_revocation(run) end
  return has_missed_renewal(run, leaders.stale(run, finding.renewal_member, finding.renewal_sent_at + TRANSIT))
    or has_renewed_beside_held_raft(run)
end

---@param run table
---@param member? string
---@param time number
---@return boolean may_deny it had just been deposed, and had missed the lease's grant or counted it down
local function may_deny(run, member, time)
  local successor = leaders.just_deposed(run, member, time)
  if not successor then return false end
  local grant = grant_of(run)
  if not grant then return not run.finding.client:find "^c%d" end -- An application's requests are no events.
  local is_unapplied = grant.reply.member ~= member
    and evidence.running_time(run, member, grant.reply.time, successor.time) < 0.1
  return is_unapplied or run.time >= deadline_under(run, (leaders.lost_election(run, member, time)))
end

-- The reply has an old term, and nobody has revoked the lease. The server of a former leader can keep that term
-- after its Raft has stepped down, for instance while its disk is stalled.
function causes.denied_lease(run)
  local finding = run.finding
  if finding.rule ~= "lease denied in an old term" or finding.evidence ~= "denied" or expiries(run)[1] then
    return false
  end
  for _, time in ipairs { finding.sent_at + TRANSIT, run.time - 0.01, run.time } do
    if may_deny(run, finding.member, time) or may_deny(run, leaders.stale(run, finding.member, time), time) then
      return true
    end
  end
  return false
end

---@param run table
---@param member string
---@param time number
---@return integer
local function commit_index(run, member, time)
  local commit = last(run:select("commit", nil, member), time)
  if commit and commit.time >= started(run, member, time) then return commit.index end
  local line = last(run:select("log", evidence.RECOVERY, member), time)
  return line and line.commit or 0
end

-- The member that answered as the leader had just been elected or restarted, and did not know yet that the grant was
-- committed.
function causes.lookup_before_commit(run)
  local finding, grant = run.finding, grant_of(run)
  if finding.evidence ~= "denied" or not (grant and grant.reply.member) or expiries(run)[1] then return false end
  local source = leaders.followed_by(run, finding.member, run.time)
  if not source or leaders.lost_election(run, source, run.time) then return false end
  local asked = run.time - 0.02 -- The reply has taken about that long at most.
  local change = last(leaders.elections(run, source))
  local restart = last(run:select("restart", nil, source))
  if restart and not (change and change.time > restart.time) then change = restart end

  return evidence.is_recent(run, change, request_timeout(run, source)) and grant.time < change.time
    and commit_index(run, source, asked) < commit_index(run, grant.reply.member, grant.reply.time)
    and not evidence.is_tampered(run, source, grant.time)
end

-- The checker credits the proxy only if no member has acknowledged a later renewal. One leader was in office, and the
-- lease lasted as long as that leader had promised.
function causes.proxy_repeats_renewal(run)
  local finding, election = run.finding, last(leaders.elections(run))
  if not (finding.renewal_proxied and finding.gone_at) or election.time >= finding.renewal_sent_at then return false end
  for _, earlier in ipairs(leaders.elections(run)) do
    if leaders.stale(run, earlier.machine, finding.renewal_sent_at) then return false end
  end
  return grant_of(run) and finding.gone_at >= deadline_under(run, election)
end

---@param run table
---@return boolean
local function has_checkpoints(run) return run:select("log", "^%$ etcd .*[cC]heckpoint")[1] ~= nil end

---@param run table
---@return number? time of the lease's first checkpoint, if a leader after the renewal has started from that
local function obsolete_checkpoint(run)
  local finding, grant = run.finding, grant_of(run)
  if not grant or finding.ttl <= CHECKPOINT_AGE or not has_checkpoints(run) then return end
  if not (finding.gone_at or finding.remaining) then return end

  local election = first(leaders.elections(run), finding.renewal_sent_at)
  local ends = finding.gone_at or run.time + finding.remaining + 1
  if ends >= finding.renewal_sent_at + finding.ttl then return end

  -- The lessor looks for due checkpoints twice a second, and rounds the remaining time.
  if election and ends >= election.time + finding.ttl - CHECKPOINT_AGE - 2 then
    return grant.reply.time + CHECKPOINT_AGE
  end
end

---Renew then restarts the countdown from the checkpoint's remaining time, under the same leader.
---@param run table
---@return boolean is_overtaken the renewal was held in Renew while the lease's first checkpoint fell due
local function is_overtaken_by_checkpoint(run)
  local finding, grant = run.finding, grant_of(run)
  local ends = finding.gone_at or finding.remaining and run.time + finding.remaining + 1
  if not (grant and ends and finding.renewal_returned_at and has_checkpoints(run)) then return false end

  local checkpoint, sent = grant.reply.time + CHECKPOINT_AGE, finding.renewal_sent_at
  if ends >= sent + finding.ttl or ends < sent + finding.ttl - CHECKPOINT_AGE - 2 then return false end
  for _, hold in ipairs(run:holds(nil, "(*lessor).Renew")) do
    local is_of_renewal = hold.time >= sent and hold.time <= finding.renewal_returned_at
    if is_of_renewal and hold.time < checkpoint + CHECKPOINT_DELAY and hold.time + hold.span > checkpoint then
      return true
    end
  end
  return false
end

-- A renewal must clear the checkpoint with a proposal. It does not if the checkpoint is still in flight, and a leader
-- drops proposals while it transfers its role, or once it has lost it.
function causes.checkpoint_after_renewal(run)
  if is_overtaken_by_checkpoint(run) then return true end

  local checkpoint, sent = obsolete_checkpoint(run), run.finding.renewal_sent_at
  if not checkpoint or sent < checkpoint - 0.1 then return false end
  local transfer = last(run:select("invoke", { request_name = "MoveLeader" }), sent)
  local returned = run.finding.renewal_returned_at
  local role = last(run:select("role", nil, last(leaders.elections(run), returned).machine), returned)
  local was_deposed = role.role_name ~= "leader" and role.time > math.max(sent, returned - 0.1)
  return sent < checkpoint + CHECKPOINT_DELAY or was_deposed
    or transfer and (not transfer.reply or transfer.reply.time > sent)
end

---@param run table
---@param election table
---@param sent number leaves out the renewals from then on
---@return number time by which the lease has expired on that leader
local function latest_deadline(run, election, sent)
  local grant = grant_of(run)
  local from, is_refreshed = grant.reply.time, grant.time >= election.time
  for _, call in ipairs(run:select("invoke", { request_name = "KeepAlive" })) do
    local is_confirmed = call.reply and call.reply.lease_id == run.finding.lease
    if call.time < sent and (is_confirmed or call.lease_id == run.finding.lease) then
      from = math.max(from, is_confirmed and call.reply.time or sent) -- A failed renewal may have arrived late.
      is_refreshed = is_refreshed or is_confirmed and call.time >= election.time
    end
  end

  if not is_refreshed then from = math.max(from, election.time + EXTENSION_MAX) end
  return from + run.finding.ttl / CLOCK_RATE_MIN
end

---Renew tests for expiry before it may have to wait, and afterwards only whether the lease still exists. A single
---member sends no message that would show its revocation.
---@param run table
---@return boolean has_expired the lease fell due under one leader, while that was serving the renewal
local function expired_during_renewal(run)
  local DELAY_MIN = 0.05 -- A prompt renewal has no such window.
  local finding = run.finding
  local sent, returned = finding.renewal_sent_at, finding.renewal_returned_at
  if not returned or returned - sent < DELAY_MIN then return false end
  if not first_refused_revocation(run) then return false end

  local election = last(leaders.elections(run), returned)
  local due = election and election.time <= sent and grant_of(run) and deadline_under(run, election, returned)
  if not due or returned < due then return false end
  if sent > latest_deadline(run, election, sent) then return false end -- Renew has then seen the expiry.

  local leader, proposal = election.machine, expiries(run)[1]
  if proposal then
    return proposal.machine == leader and proposal.role_name == "leader" and proposal.time >= sent
      and evidence.running_time(run, leader, returned, proposal.time) <= 0.01
  end
  local was_alive = evidence.running_time(run, leader, due, sent) <= EXTENSION_MAX + (1 - CLOCK_RATE_MIN) * finding.ttl
  return was_alive and not run:select("send")[1]
end

---@param run table
---@return boolean had_checkpoint so that the renewal had to commit another
local function had_checkpoint(run)
  local finding, grant = run.finding, grant_of(run)
  if not grant or finding.ttl <= CHECKPOINT_AGE or not has_checkpoints(run) then return false end
  return finding.renewal_returned_at >= grant.time + CHECKPOINT_AGE
end

function causes.renewal_during_expiry(run) return expired_during_renewal(run) and not had_checkpoint(run) end

function causes.renewal_behind_checkpoint(run) return expired_during_renewal(run) and had_checkpoint(run) end

-- The leader that renewed the lease had restarted since the checkpoint, which it had kept only in memory.
function causes.checkpoint_forgotten(run)
  local checkpoint, finding = obsolete_checkpoint(run), run.finding
  local renewer = checkpoint and leaders.followed_by(run, finding.renewal_member, finding.renewal_returned_at)
  if not renewer or renewer == last(leaders.elections(run)).machine then return false end
  return started(run, renewer, finding.renewal_returned_at) > checkpoint
    and not run:select("log", "^%$ etcd .*checkpoint%-persist", renewer)[1] and not causes.checkpoint_after_renewal(run)
end

-- A follower then forwards the lookup to a member that does not lead.
---@type fun(run: table, leader: integer): boolean
local function is_name_misdirected(run, leader)
  local change = last(run:select("fault", { fault = WRONG_ADDRESS }, leader))
  return change ~= nil and evidence.is_recent(run, change, MISDIRECTION_MAX)
end

---A call without a reply does not show its member, so this takes the one that its client has last heard from.
---@param run table
---@param member string
---@return number time from which renewals through that member have failed without an idle period
local function renewals_failing_since(run, member)
  local member_of, since, last_failure = {}, run.time, -math.huge
  for _, call in ipairs(run:select("invoke")) do
    local reply = call.reply or { time = run.time }
    member_of[call.machine] = reply.member or member_of[call.machine]
    if call.request_name == "KeepAlive" and member_of[call.machine] == member then
      if reply.status_name == "ok" then
        last_failure = -math.huge
      else
        if call.time - last_failure > PEER_IDLE_MAX then since = call.time end
        last_failure = math.max(last_failure, reply.time)
      end
    end
  end

  if run.time - last_failure > PEER_IDLE_MAX then return math.huge end
  return since
end

-- A follower reuses a connection to the wrong member until that has been idle. Its restart or a new leader ends that.
function causes.misdirected_renewals(run)
  local member, election = run.finding.member, last(leaders.elections(run))
  local change = election and last(run:select("fault", { fault = WRONG_ADDRESS }, election.machine))
  if not (member and change) or member == election.machine then return false end

  local repair = first(run:select("fault", { fault = "lookups of its name work again" }, election.machine), change.time)
  local misdirected_until = (repair and repair.time or run.time) + NAME_CACHE
  return math.max(started(run, member), election.time, renewals_failing_since(run, member)) <= misdirected_until
end

-- The value is Go's largest duration, which a lessor reports only while it is not the primary.
function causes.lookup_without_countdown(run)
  if run.finding.remaining ~= 9223372036 then return false end
  local member = run.finding.member
  for _, time in ipairs { run.finding.sent_at, run.time } do -- A lookup waits for a leader, who may be a new one.
    local leader = leaders.followed_by(run, member, time) or member
    local role = last(run:select("role", nil, leader))
    if role and role.role_name ~= "leader" or evidence.is_recent(run, role, request_timeout(run, leader)) then
      return true
    end
    if is_name_misdirected(run, leader) then return true end
  end
  return false
end

-- The leader dropped a change and restarted the countdown, as it does after an election: between two lookups, or before
-- the lease was due.
function causes.dropped_change(run)
  local finding, leader = run.finding, last(leaders.elections(run)).machine
  local line = evidence.logged(run, leader, "ignoring conf change")
  if not line then return false end
  if finding.renewed_at then -- The lease is overdue by no more than had passed of its countdown.
    local passed = line.time - math.max(finding.renewed_at, last(leaders.elections(run)).time)
    return passed > 0 and run.time - finding.due_at <= passed
  end

  if not finding.earlier_at or line.time <= finding.earlier_at - 0.1 then return false end
  local counted = math.max(0, finding.sent_at - line.time - request_timeout(run, leader))
  return finding.remaining <= finding.ttl + leaders.election_timeout(run, leader) - counted
end

function causes.no_leadership_check(run)
  return pending_revocation(run, 1) or causes.queued_revocations(run) or causes.promotion_after_demotion(run)
    or causes.renewal_by_deposed_leader(run) or causes.denied_lease(run) or causes.revocation_after_reelection(run)
    or has_renewed_during_stall(run)
end

-- The leader's clock stepped back during the countdown, by more than the lease is overdue.
function causes.wall_clock_lease(run)
  local finding, election, delay = run.finding, last(leaders.elections(run)), 0
  local counts_from = math.max(finding.renewal_sent_at or finding.renewed_at, election.time)
  for _, jump in ipairs(run:select("clock", nil, election.machine)) do
    if jump.span and jump.span < 0 and jump.time >= counts_from then
      delay = delay - jump.span
    end
  end
  return delay > 0 and run.time - finding.due_at <= delay
end

---@param condition fun(run: table): any one of those above, about the proposal to revoke `run.finding.lease`
---@return fun(run: table): table[] cause that asks it about each lease of a finding, whatever the checker
function causes.revoked_lease(condition)
  return function(run)
    local damages = {}
    for _, name in ipairs { "lease", "winner_lease" } do
      local lease = run.finding[name]
      local granted = lease and run:select("return", { lease_id = lease })[1]
      local ttl = name == "lease" and run.finding.ttl or granted and granted.ttl
      local finding = { lease = lease, ttl = ttl, gone_at = name == "lease" and run.finding.gone_at or nil }
      local view = setmetatable({ finding = finding }, { __index = run })
      if lease and ttl and condition(view) then
        damages[#damages + 1] = { lease = lease, since = math.min(expiries(view)[1].time, run.time) }
      end
    end
    return damages
  end
end

---@param condition fun(run: table): any one of those above, about the renewal that a finding names
---@return fun(run: table): table? cause
function causes.lost_renewal(condition)
  return function(run)
    local finding = run.finding
    local is_revived = finding.rule == "lease renewed after its revocation in an old term" and run.has_symptom
    local since = finding.ttl and finding.renewal_sent_at or is_revived and finding.sent_at
    return finding.lease and since and condition(run) and { lease = finding.lease, since = since } or nil
  end
end

return causes
