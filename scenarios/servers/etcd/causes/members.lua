-- Conditions for bugs in membership, and for panics.
local damage, evidence = require "causes.damage", require "causes.evidence"

local last, started, logged = evidence.last, evidence.started, evidence.logged
local is_in_stack, is_recent = evidence.is_in_stack, evidence.is_recent

local CHANGES = { MemberAdd = true, MemberRemove = true, MemberUpdate = true, MemberPromote = true }
local ADVANCE_MAX = 0.5 -- Seconds that a leader's syncs may delay its Raft.

local causes = {}

---@type fun(run: table, member: string): string?
local function id_of(run, member)
  local identity = last(run:select("identity", nil, member))
  return identity and ("%x"):format(identity.member_id)
end

-- A member has applied an update of a learner, and lists it as a voter. The wrong flag is stored.
function causes.updated_learner(run)
  local member, id = run.finding.member, run.finding.listed_id
  if not (member and id) or run.finding.learner ~= false then return nil end

  for _, update in ipairs(run:select("log", "updated member.*" .. id, member)) do
    for _, learner in ipairs((run:configuration(member, update.time) or { learners = {} }).learners) do
      if learner == id then return { member = id, since = update.time } end
    end
  end
end

---The first configuration that a process logs is that of its snapshot. Raft applies all committed changes before it
---campaigns, so with the fix, the forced member leads without a learner.
---@param run table
---@param forced table the line of a forced restart
---@return boolean
local function has_kept_learner(run, forced)
  local member = forced.machine
  local stale_disk = last(run:select("fault", { fault = "directory put back" }, member))
  if stale_disk and stale_disk.time >= forced.time then return false end -- A stale disk has the old members too.

  local configurations = run:select("log", evidence.CONFIGURATION, member)
  local restored = evidence.first(configurations, forced.time)
  local election = evidence.first(run:select("role", { role_name = "leader" }, member), forced.time)
  if not (restored and election) then return false end

  for _, kept in ipairs(last(configurations, election.time).learners) do
    for _, id in ipairs(restored.learners) do
      if id == kept then return true end
    end
  end
  return false
end

-- Every member that joins the forced one inherits its wrong configuration.
function causes.learner_in_forced_snapshot(run)
  for _, forced in ipairs(run:select("log", { reports = "forced restart" })) do
    if has_kept_learner(run, forced) then return damage.cluster(forced.time) end
  end
end

-- The leader refused the promotion that the scenario asked for last.
function causes.promotion_without_token(run)
  local call = last(run:select("invoke", { request_name = "MemberPromote" }))
  local id = call and call.target_id
  return id and is_recent(run, last(run:select("log", "promot.*" .. id .. ".*auth: user name is empty")), 10)
end

-- A leader had proposed an earlier attempt. It then gave up waiting, or it died and its successor committed the entry.
function causes.retried_promotion(run)
  local id = run.finding.listed_id
  local pattern = "failed to promote a member.*" .. id .. ".*request cancelled"
  if is_recent(run, last(run:select("log", pattern)), 10) then return true end

  local call = last(run:select("invoke", { request_name = "MemberPromote", target_id = id }))
  local election = call and evidence.first(run:select("role", { role_name = "leader" }), call.time)
  local refusal = election and last(run:select("log", "promot.*" .. id .. ".*only promote a learner", election.machine))
  return refusal and refusal.time >= election.time
end

-- Raft ignored the request at once, because the leader had not yet told it that the previous change was applied.
function causes.change_before_advance(run)
  local line = last(run:select("log", "ignoring conf change .*possible unapplied conf change"))
  if not is_recent(run, line, 30) then return false end

  local previous, ignored
  for _, call in ipairs(run:select("invoke")) do
    if CHANGES[call.request_name] and call.time <= line.time then previous, ignored = ignored, call end
  end
  local was_acknowledged = previous and previous.reply and previous.reply.status_name == "ok"
  if not was_acknowledged or previous.reply.time > ignored.time then return false end

  local has_timed_out = ignored.reply and ignored.reply.unknown ~= 0
  return has_timed_out and evidence.running_time(run, line.machine, previous.reply.time, line.time) <= ADVANCE_MAX
end

-- 3.4 has no zap logger by default, and this warning uses it anyway.
function causes.warning_without_logger(run)
  local frame = logged(run, run.finding.member, "^go%.uber%.org/zap%.%(%*Logger%)%.check%(0x0,")
  return is_recent(run, frame, 1)
end

-- The member rejected this very update, and applied it when it restarted. The request comes from the witness, because
-- only a scenario's own clients have events.
function causes.rejected_update_replayed(run)
  local finding = run.finding
  local restart = started(run, finding.member)
  local sent_at = last(finding.witness).sent_at
  local rejection = last(run:select("log", "Validation on configuration change failed", finding.member), restart)
  return sent_at and rejection and rejection.time >= sent_at
    and logged(run, finding.member, "updated member.*" .. finding.listed_id)
end

-- The member has applied a removal of the id that it then fails to find.
function causes.status_of_removed_member(run)
  local id = id_of(run, run.finding.member)
  return id and is_in_stack(run, "maintenanceServer%)%.Status") and run:select("log", "removed member.*" .. id)[1]
end

-- The member has served a read while it still led, in a configuration whose only voter is another member.
function causes.read_on_removed_leader(run)
  local member = run.finding.member
  local has_served = member and (run.has_symptom or evidence.revisions_behind(run.finding))
  if not has_served then return nil end

  local id, role = id_of(run, member), last(run:select("role", nil, member))
  local switch = last(run:select("log", evidence.CONFIGURATION, member))
  if not (id and role and switch) or #switch.voters ~= 1 or switch.voters[1] == id then return nil end
  if role.role_name ~= "leader" or not is_recent(run, switch, 10) then return nil end
  return { member = member, since = switch.time, until_restart = true }
end

-- The last leader has applied its own removal and stopped. The other voter has not restarted, and still counts it.
function causes.stranded_voter(run)
  local election = last(run:select("role", { role_name = "leader" }))
  local removal = election and last(run:select("log", evidence.CONFIGURATION, election.machine))
  local exit = removal and last(run:select("stopped", nil, election.machine))
  if not exit or exit.time < removal.time or #removal.voters ~= 1 then return false end

  local leader_id, own = id_of(run, election.machine), nil
  for _, switch in ipairs(run:select("log", evidence.CONFIGURATION)) do
    if id_of(run, switch.machine) == removal.voters[1] then own = switch end
  end
  if not own or #own.voters ~= 2 then return false end

  local restart = last(run:select("restart", nil, own.machine))
  local has_restarted = restart and restart.time > removal.time
  local counts_leader = own.voters[1] == leader_id or own.voters[2] == leader_id
  return not has_restarted and counts_leader and damage.cluster(exit.time)
end

-- A sole voter commits its first entry with one sync. Longer syncs are stalls, which do not count.
local FIRST_COMMIT_MAX = 0.2

-- The member had just succeeded another leader as the only voter, and the read did not follow its first commit. The
-- read misses a write of that other leader, and nothing that the member had already returned itself.
function causes.read_before_first_commit(run)
  local finding, elections = run.finding, run:select("role", { role_name = "leader" })
  local member, own, previous = finding.member, elections[#elections], elections[#elections - 1]
  if not (previous and finding.sent_at) or own.machine ~= member or previous.machine == member then return false end

  local switch = last(run:select("log", evidence.CONFIGURATION, member), own.time)
  local is_sole_voter = switch and #switch.voters == 1 and switch.voters[1] == id_of(run, member)
  if not is_sole_voter or evidence.is_tampered(run, member, 0) then return false end
  if evidence.running_time(run, member, own.time, finding.sent_at) > FIRST_COMMIT_MAX then return false end

  local misses_write = false
  for _, reply in ipairs(run:select("return")) do
    if reply.time <= finding.sent_at and reply.revision > (finding.revision or math.huge) then
      if reply.member == member then return false end
      misses_write = true
    end
  end
  return misses_write and is_recent(run, own, 10) and { member = member, since = own.time, until_restart = true }
end

---@param run table
---@param id string
---@param time number
---@return boolean is_replaced by then, some member had removed that id and added one that no process had yet taken
local function is_replaced(run, id, time)
  local is_taken = {}
  for _, identity in ipairs(run:select("identity")) do
    if identity.time < time then is_taken[("%x"):format(identity.member_id)] = true end
  end

  for _, peer in ipairs(evidence.members(run)) do
    local configuration = run:configuration(peer, time) or { voters = {}, learners = {} }
    local has_id, has_vacancy = false, false
    for _, ids in ipairs { configuration.voters, configuration.learners } do
      for _, listed in ipairs(ids) do
        has_id, has_vacancy = has_id or listed == id, has_vacancy or not is_taken[listed]
      end
    end
    if has_vacancy and not has_id then return true end
  end
  return false
end

-- A wiped member has started after its removal and its new addition, and has taken its former id from a peer.
function causes.former_id(run)
  local damages = {}
  for _, member in ipairs(evidence.members(run)) do
    local identities, wipe = run:select("identity", nil, member), last(run:select("wipe", nil, member))
    local former, taken = wipe and last(identities, wipe.time), wipe and evidence.first(identities, wipe.time)
    local has_former_id = former and taken and taken.member_id == former.member_id
    local has_same_disk = has_former_id and not evidence.is_tampered(run, member, taken.time)
    if has_same_disk and is_replaced(run, ("%x"):format(taken.member_id), started(run, member, taken.time)) then
      damages[#damages + 1] = { member = member, since = taken.time }
    end
  end
  return damages
end

---@type fun(run: table, member: string): boolean
local function has_never_run_raft(run, member) return not run:select("log", evidence.RECOVERY, member)[1] end

-- Another new member still runs, and has not reached Raft either. Each listened before the other had asked it.
function causes.joint_start(run)
  local member = run.finding.member
  if not has_never_run_raft(run, member) then return false end

  for _, line in ipairs(run:select("log", "[Gg]o.[Vv]ersion")) do
    local other = line.machine
    local is_stopped = evidence.first(run:select("crash", nil, other), line.time)
      or evidence.first(run:select("power off", nil, other), line.time)
    if other ~= member and has_never_run_raft(run, other) and not is_stopped then return true end
  end
  return false
end

---@param run table
---@param member string
---@return table[] faults still in force that keep a peer from answering or closing the member's connection
local function silencing_faults(run, member)
  local faults = {}
  for kind, ending in pairs { ["power off"] = "restart", pause = "resume" } do
    for _, fault in ipairs(run:select(kind)) do
      local is_over = evidence.first(run:select(ending, nil, fault.machine), fault.time)
        or evidence.first(run:select("crash", nil, fault.machine), fault.time)
      if fault.machine:find "^m" and fault.machine ~= member and not is_over then table.insert(faults, fault) end
    end
  end
  for kind, ending in pairs { cut = "heal", hold = "release" } do
    for _, fault in ipairs(run:select(kind)) do
      local is_between_members = (fault.from or ""):find "^m" and (fault.to or ""):find "^m"
      local is_over = evidence.first(run:select(ending, { from = fault.from, to = fault.to }), fault.time)
      if is_between_members and (fault.from == member or fault.to == member) and not is_over then
        table.insert(faults, fault)
      end
    end
  end
  return faults
end

---@param run table
---@param member string
---@param from number
---@param to number
---@return boolean
local function has_led_between(run, member, from, to)
  local roles = run:select("role", nil, member)
  local has_led = (last(roles, from) or {}).role_name == "leader" and evidence.started(run, member) <= from
  for _, role in ipairs(roles) do
    has_led = has_led or (role.role_name == "leader" and role.time >= from and role.time <= to)
  end
  return has_led
end

-- Only a leader asks its peers for their versions. Its shutdown has got past the transfer of its role, and has not
-- reached the transport: between those steps it waits for that request.
function causes.stop_beside_silent_peer(run)
  local STOP_TIME_MAX = 10 -- Without the bug; a failed transfer takes 7 s.
  local has_served = false
  for _, reply in ipairs(run:select("return", { status_name = "ok" })) do
    has_served = has_served or reply.time > run.time - STOP_TIME_MAX
  end

  for _, signal in ipairs(run:select("log", "received[%a ]* signal.* shutting down")) do
    local member = signal.machine
    local has_ended = evidence.first(run:select("log", "stopping[%a ]* peer", member), signal.time)
    for _, kind in ipairs { "stopped", "crash", "power off" } do
      has_ended = has_ended or evidence.first(run:select(kind, nil, member), signal.time)
    end
    local has_transferred = evidence.first(run:select("log", "leadership transfer", member), signal.time)
    local is_overdue = evidence.running_time(run, member, signal.time, run.time) >= STOP_TIME_MAX
    for _, fault in ipairs(has_transferred and is_overdue and not has_ended and silencing_faults(run, member) or {}) do
      if fault.time <= signal.time and has_led_between(run, member, fault.time, signal.time) then
        -- An expectation names no member. It is about this one only if no request can succeed without it.
        local since = signal.time + STOP_TIME_MAX
        local awaited = (run.finding.message or ""):match "for (m%d+) to stop"
        local has_stopped_all = not awaited and run.finding.checker == "expect" and not has_served
        if awaited == member or has_stopped_all then return damage.cluster(since) end
        return { member = member, since = since, until_restart = true }
      end
    end
  end
end

-- A shutdown waits 7 s for the requests in flight. A fatal error prints no stack.
function causes.request_after_close(run)
  local member = run.finding.member
  local began = evidence.logged(run, member, "received[%a ]* signal.* shutting down")
    or evidence.logged(run, member, "member has been permanently removed")
  local is_fatal_error = (run.finding.message or ""):find "database not open"
  return is_recent(run, began, 20) and (is_fatal_error or is_in_stack(run, "/v3rpc%."))
end

function causes.empty_alarm(run)
  return is_recent(run, last(run:select("note", "raises an alarm of type 0 for member 0$")), 2)
end

function causes.invalid_peer_url(run)
  return is_recent(run, logged(run, run.finding.member, "updated member"), 1) and is_in_stack(run, "%.UpdatePeer")
end

-- The first write after the failure panics.
function causes.failed_defragmentation(run)
  local failure = logged(run, run.finding.member, "failed to defragment")
  return failure and evidence.is_first_sign(run, failure.time) and is_in_stack(run, "backend%.")
end

function causes.permission_check_during_snapshot(run)
  return is_recent(run, logged(run, run.finding.member, "closing old backend"), 1) and is_in_stack(run, "authStore%)")
end

function causes.compaction_before_start(run)
  return is_in_stack(run, "v3compactor") and not logged(run, run.finding.member, "published.* to cluster")
end

return causes
