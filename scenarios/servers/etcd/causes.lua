-- The conditions of known_bugs.lua. Each looks for the cause of one bug in a failed run, and for its link to the
-- failure. Log patterns fit both the JSON lines and the plain lines of 3.4.
local causes = {}

---@param events table[]
---@param time? number
---@return table? event the last one, or the last one until that time
local function last(events, time)
  for i = #events, 1, -1 do
    if not time or events[i].time <= time then return events[i] end
  end
end

---@param run table
---@param member string
---@param time? number
---@return number time of the start of the member's process
local function started(run, member, time)
  return (last(run:select("restart", nil, member), time) or { time = 0 }).time
end

---@param run table
---@param member? string
---@param pattern string
---@return table? line the last one of the member's current process
local function logged(run, member, pattern)
  local line = member and last(run:select("log", pattern, member))
  return line and line.time >= started(run, member) and line or nil
end

---@param run table
---@param pattern string
---@return boolean
local function is_in_stack(run, pattern)
  local panic, frame = logged(run, run.machine, "^panic: "), logged(run, run.machine, "^[%w./]*etcd.*" .. pattern)
  return panic ~= nil and frame ~= nil and frame.time >= panic.time
end

---@param run table
---@return string? member the first that the failure names
local function subject(run) return run.sentence:match "%f[%w]m%d+%f[%W]" end

---@param run table
---@param member? string
---@return boolean
local function names(run, member) return member ~= nil and run.sentence:find("%f[%w]" .. member .. "%f[%W]") ~= nil end

---@param run table
---@param member string
---@param time number
---@return table? election its latest, if that was in the current process and a later term has a leader
local function lost_election(run, member, time)
  local own = last(run:select("role", "^leads", member), time)
  if not own or own.time < started(run, member, time) then return end
  for _, other in ipairs(run:select("role", "^leads")) do
    if other.time <= time and other.term > own.term then return own end
  end
end

---@param run table
---@param member? string
---@param time number
---@return string? leader the member or the one that it follows, if that still leads despite a successor
local function stale_leader(run, member, time)
  local role = member and last(run:select("role", nil, member), time)
  local leader = role and (role.text:find "^leads" and member or role.text:match "led by (m%d+)")
  local election = leader and lost_election(run, leader, time)
  return election and election == last(run:select("role", nil, leader), time) and leader or nil
end

-- Leases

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

-- The first checkpoint is due 5 minutes after the grant, and the lessor looks for due ones twice a second.
function causes.checkpoint_after_renewal(run)
  local lease = run.sentence:match "lease (%x%x%x%x+)"
  local ttl, sent = run.sentence:match "acknowledged a TTL of (%d+) s for a request sent at ([%d.]+) s"
  local grant = lease and ttl and run:select("return", "^← ok, lease " .. lease)[1]
  local age = grant and tonumber(sent) - grant.time
  return age and tonumber(ttl) > 300 and age > 299.9 and age < 301.5 and election_since(run, tonumber(sent))
    and run:select("log", "^%$ etcd .*[cC]heckpoint")[1]
end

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

-- The store

---@param a string
---@param b string
---@return boolean is_possible false if these branches exclude each other
local function can_both_run(a, b)
  local at = 1
  while at <= #a and a:byte(at) == b:byte(at) do at = at + 1 end
  return not (a:sub(at, at):find "[sf]" and b:sub(at, at):find "[sf]")
end

---@param op table
---@return boolean
local function is_write(op) return op.kind == "put" or op.kind == "delete" end

---@param operations table[]
---@return boolean may_write some write can run together with a read at a revision
---@return boolean must_write every such read runs together with a put
local function writes_beside_reads(operations)
  local may_write, must_write = false, true
  for _, read in ipairs(operations) do
    if read.kind == "get" and read.revision > 0 then
      local has_put = false
      for _, write in ipairs(operations) do
        may_write = may_write or is_write(write) and can_both_run(read.branch, write.branch)
        has_put = has_put or write.kind == "put" and read.branch:sub(1, #write.branch) == write.branch
      end
      must_write = must_write and has_put
    end
  end
  return may_write, may_write and must_write
end

---@param run table
---@param operations table[]
---@return boolean is_read the failure is about a key that they write, or about a prefix of it
local function concerns_write(run, operations)
  local key = run.sentence:match '"([^"]+)"'
  for _, op in ipairs(key and operations or {}) do
    if is_write(op) and op.key:sub(1, #key) == key then return true end
  end
  return false
end

-- The checkers either see the rejecting member lack the write, or another member have a write that was rejected.
-- The run does not show which branch the others took, so a transaction that need not write explains only a
-- failure that follows at once.
function causes.diverging_transaction(run)
  local is_surplus = run.signature:find "^history: rejected write applied" or run.signature:find "without a write$"
  for _, call in ipairs(run:select("invoke", "^txn")) do
    local reply = call.reply
    if reply and (reply.text:find "^← compacted" or reply.text:find "^← future revision") then
      local may_write, must_write = writes_beside_reads(call.operations or {})
      local is_involved, is_recent = is_surplus or names(run, reply.member), run.time - reply.time < 1
      if is_involved and must_write then return true end
      if may_write and is_recent and (is_involved or concerns_write(run, call.operations)) then return true end
    end
  end
end

-- The deposed leader got the acknowledgement of a heartbeat that it had sent before the read began.
function causes.late_read_confirmation(run)
  local member, sent = run.sentence:match "^stale read: .- on (m%d+) %(sent at ([%d.]+) s"
  local leader, is_older = member and stale_leader(run, member, tonumber(sent) + 0.001), {}
  if not leader then return false end
  for _, heartbeat in ipairs(run:select("send", "MsgHeartbeat to", leader)) do
    if heartbeat.context and heartbeat.time < tonumber(sent) then is_older[heartbeat.context] = true end
  end
  for _, reply in ipairs(run:select("receive", "MsgHeartbeatResp", leader)) do
    if reply.context and is_older[reply.context] and reply.time >= tonumber(sent) then return true end
  end
end

---@param run table
---@param member? string
---@param revision? string
---@param step string
---@return boolean
local function has_compacted(run, member, revision, step)
  return member ~= nil and revision ~= nil
    and run:select("log", step .. "%D*" .. revision .. "%f[%D]", member)[1] ~= nil
end

local COMPACTION, RESUMED = "finished scheduled compaction", "resume scheduled compaction"

---@param run table
---@param revision? string
---@param key? string nil for any
---@return "put"|"delete"|nil kind of the last write, if that revision's transaction put the key and deleted from it on
local function last_of_rewrite(run, revision, key)
  for _, call in ipairs(run:select("invoke", "^txn")) do
    local operations = call.reply and call.reply.revision == tonumber(revision) and call.operations or {}
    for i, put in ipairs(operations) do
      for j, delete in ipairs(put.kind == "put" and put.key == (key or put.key) and operations or {}) do
        if delete.kind == "delete" and delete.range_end == "\0" and delete.key <= put.key
          and delete.branch == put.branch then
          return i > j and "put" or "delete"
        end
      end
    end
  end
end

-- After a restart the key is absent. Before one, a read of the key ends the process, which logs only the revision.
function causes.recreated_key_compacted(run)
  local key, revision = run.sentence:match 'key "(.-)" is absent .*%(modified (%d+)'
  local fatal = logged(run, run.machine, "range failed to find revision pair.*revision%-main")
  revision = revision or fatal and fatal.text:match '"revision%-main":(%d+)'
  return has_compacted(run, subject(run), revision, fatal and "compact tree index" or COMPACTION)
    and last_of_rewrite(run, revision, key) == "put"
end

-- The member rejected a write for lack of space, and showed no later write before it restarted without the alarm.
function causes.rejected_write_replayed(run)
  for _, rejection in ipairs(run:select("log", "failed to apply request.*no space")) do
    local member = rejection.machine
    local clearing = last(run:select("log", "alarm disarmed", member), started(run, member))
    if names(run, member) and clearing and clearing.time > rejection.time then
      local before, after = 0, 0
      for _, reply in ipairs(run:select("return")) do
        if reply.time <= rejection.time then before = math.max(before, reply.revision) end
        if reply.member == member and reply.time < started(run, member) - 0.1 then after = reply.revision end
      end
      if after <= before then return true end
    end
  end
end

-- The hashes differed while a member was still compacting, and the members that finished agree on what they compacted.
function causes.hash_during_compaction(run)
  local mismatch = run:select("log", "hashes must match")[1]
  local revision = mismatch and mismatch.text:match '"leader%-compact%-revision":(%d+)'
  if not revision or not (run.sentence:find "corrupt cluster" or run.sentence:find "alarm") then return false end
  local results = run:select("log", COMPACTION .. "%D*" .. revision .. "%f[%D]")
  for _, line in ipairs(results) do
    if line.text:match '"hash":%d+' ~= results[1].text:match '"hash":%d+' then return false end
  end
  for _, start in ipairs(run:select("log", "compact tree index%D*" .. revision .. "%f[%D]")) do
    local finish = run:select("log", COMPACTION .. "%D*" .. revision .. "%f[%D]", start.machine)[1]
    -- A hash takes up to 50 ms to reach the leader.
    if start.time < mismatch.time and (not finish or finish.time > mismatch.time - 0.05) then return results[2] end
  end
end

function causes.compaction_loses_revision(run)
  return has_compacted(run, subject(run), run.sentence:match "expected at least revision (%d+)", RESUMED)
end

-- The checker reports this symptom for keys-only reads alone, and only if everything else in the reply is right.
function causes.keys_only_read(run) return run.sentence:find "without its lease" end

function causes.forced_cluster(run)
  local line = last(run:select("log", "discarding[%d ]* uncommitted WAL entries"))
  local member = subject(run)
  local first = line and member and run:select("log", nil, member)[1]
  return first and first.time > line.time and names(run, line.machine)
end

-- Watches

---@param run table
---@param step string
---@return boolean
local function misses_compacted_delete(run, step)
  local start, revision = run.sentence:match "%(from revision (%d+)%).* the delete of .* at revision (%d+)"
  return start == revision and has_compacted(run, subject(run), revision, step)
end

function causes.compacted_delete(run) return misses_compacted_delete(run, COMPACTION) end

function causes.compacted_delete_after_crash(run) return misses_compacted_delete(run, RESUMED) end

function causes.superseded_event_compacted(run)
  local start, key, revision = run.sentence:match
    '%(from revision (%d+)%).* without the %a+ of "(.-)" at revision (%d+)'
  return start == revision and has_compacted(run, subject(run), revision, COMPACTION)
    and last_of_rewrite(run, revision, key)
end

-- The periodic notifications wait for a watch to catch up. Only those on request do not.
function causes.requested_progress(run) return run.sentence:find "after a request for progress" end

-- The member had compacted the missed revision by the time that the watch went on.
function causes.compaction_overtakes_watch(run)
  local missed = tonumber(run.sentence:match "without the %a+ of .* at revision (%d+)" or "")
  for _, line in ipairs(missed and run:select("log", COMPACTION, subject(run)) or {}) do
    if tonumber(line.text:match(COMPACTION .. "%D*(%d+)")) > missed then return true end
  end
end

---@param run table
---@return boolean
local function is_before_start(run)
  local start, revision = run.sentence:match "%(from revision (%d+)%).- at revision (%d+)"
  return run.sentence:find "although it was resumed at" ~= nil or start ~= nil and tonumber(revision) < tonumber(start)
end

function causes.watch_after_snapshot(run)
  return not is_before_start(run) and logged(run, subject(run), "restoring mvcc store")
end

function causes.future_watch_after_snapshot(run)
  return is_before_start(run) and logged(run, subject(run), "restoring mvcc store")
end

-- Nothing shows that the member had applied the write before the client asked for the watch.
function causes.write_during_watch_creation(run)
  local revision, sent = run.sentence:match 'at revision (%d+), but it asked for "now" at ([%d.]+) s'
  for _, reply in ipairs(revision and run:select("return") or {}) do
    if reply.member == subject(run) and reply.time < tonumber(sent) and reply.revision >= tonumber(revision) then
      return false
    end
  end
  return revision
end

-- Permissions

function causes.open_ended_watch(run) return run.sentence:find "WatchCreate .* may not read the whole range" end

---@param run table
---@return table[] operations those of the permitted transaction that need the access which the user lacks
local function forbidden_operations(run)
  local client, sent, access, key = run.sentence:match
    'client (%d+)\'s transaction .-sent at ([%d.]+) s.* may not (%a+) [%a ]*key "(.-)"'
  local call, found = client and last(run:select("invoke", "^txn", "c" .. client), tonumber(sent) + 0.001), {}
  for _, op in ipairs(call and call.operations or {}) do
    local needs_access = access == "write" and is_write(op) or access == "read" and (op.prev_kv or not is_write(op))
    if op.key == key and needs_access then found[#found + 1] = op end
  end
  return found
end

function causes.previous_value_in_transaction(run)
  local operations = forbidden_operations(run)
  for _, op in ipairs(operations) do
    if op.kind ~= "put" or not run.sentence:find "may not read" then return false end
  end
  return operations[1]
end

-- A comparison has the branch of its transaction, and any other operation one level more.
function causes.nested_transaction(run)
  local operations = forbidden_operations(run)
  for _, op in ipairs(operations) do
    local _, depth = op.branch:gsub("[sf]", "")
    if depth < (op.kind == "compare" and 1 or 2) then return false end
  end
  return operations[1] and not causes.previous_value_in_transaction(run)
end

-- A role has had permissions for one key and for a range from that key, and a later grant took the access from one.
function causes.permission_not_reduced(run)
  local access, used = run.sentence:match 'may not (%a+) [%a ]*key "(.-)"'
  local had_access, is_reduced = {}, false
  for _, call in ipairs(access and run:select("invoke", "^grant .* access on") or {}) do
    local given, key, shape, role = call.text:match '^grant (.-) access on "(.-)"(.-) to role (.*)'
    local own, has_access = role .. key .. shape, given:find(access) ~= nil
    local other = role .. key .. (shape == "" and " (a range)" or "")
    local covers = key == used or shape ~= "" and key < used
    is_reduced = is_reduced or covers and had_access[own] and not has_access and had_access[other] ~= nil
    had_access[own] = has_access
  end
  return is_reduced
end

-- Snapshots and the WAL

local APPLYING, APPLIED = "applying snapshot", { '"applied snapshot"', "finished applying incoming snapshot" }

---@param run table
---@param member string
---@param since number
---@return number time at which the member next completed the installation of a snapshot
local function installed(run, member, since)
  for _, pattern in ipairs(APPLIED) do
    for _, line in ipairs(run:select("log", pattern, member)) do
      if line.time >= since then return line.time end
    end
  end
  return math.huge
end

---@param run table
---@param member? string
---@return number? time at which a defragmentation replaced the database of a snapshot that was being installed
local function overwritten(run, member)
  for _, finish in ipairs(member and run:select("log", "finished defragment", member) or {}) do
    local start = last(run:select("log", "starting[%a ]* defragment", member), finish.time)
    local snapshot = last(run:select("log", APPLYING, member), finish.time)
    if start and snapshot and snapshot.time >= started(run, member, finish.time)
      and start.time <= installed(run, member, snapshot.time) then
      return finish.time
    end
  end
end

-- The member runs on the right database until it restarts, but it reads the wrong file when it sends a snapshot.
function causes.defragmentation_during_snapshot(run)
  local time = overwritten(run, subject(run))
  if time and started(run, subject(run)) > time then return true end
  local transfer = run.signature:find "bbolt" and last(run:select("receive", "MsgSnap from", run.machine))
  time = transfer and overwritten(run, transfer.from)
  return time and time < transfer.time and transfer.time >= started(run, run.machine)
end

-- The member deleted the file as obsolete, and then looked for it. 3.4 does not log the name that it looks for.
function causes.two_snapshots(run)
  local missing = logged(run, run.machine, "failed to find %[SNAPSHOT%-INDEX%]")
  local file = missing and missing.text:match "%x+%.snap%.db"
  if file then return run:select("log", "found orphaned.*" .. file, run.machine)[1] end
  local applying, deletion = logged(run, run.machine, APPLYING), logged(run, run.machine, "found orphaned")
  return applying and deletion and deletion.time >= applying.time
end

-- Raft accepted the snapshot, and the power failed before the member had moved its file into place.
function causes.lost_snapshot_file(run)
  local accepted = last(run:select("log", "restored snapshot %[index", run.machine))
  local loss = last(run:select("power off", nil, run.machine))
  return accepted and loss and loss.time >= accepted.time
    and started(run, run.machine, loss.time - 1e-9) <= accepted.time
    and installed(run, run.machine, accepted.time) > loss.time and not causes.two_snapshots(run)
end

-- The member saved a snapshot of its own after it had accepted a newer one, and restarted from the older.
function causes.snapshots_out_of_order(run)
  local start = logged(run, run.machine, "constructed a snapshot from WAL record")
  local index = start and tonumber(start.text:match '"snapshot%-index":(%d+)')
  local own = index and last(run:select("log", 'saved snapshot.*"snapshot%-index":' .. index .. "%D", run.machine))
  local accepted = own and last(run:select("log", "restored snapshot %[index", run.machine), own.time)
  return accepted and tonumber(accepted.text:match "restored snapshot %[index: (%d+)") > index
end

-- After a restart, the log ends in entries of a term that the member had truncated below its commit index.
function causes.truncated_entries_return(run)
  for _, start in ipairs(run:select("log", "newRaft")) do
    local commit, index, term = start.text:match "commit: (%d+),.*lastindex: (%d+), lastterm: (%d+)"
    local pattern = term and "found conflict at index (%d+) %[existing term: " .. term .. ","
    local conflict = pattern and last(run:select("log", pattern, start.machine), start.time)
    if conflict and tonumber(conflict.text:match(pattern)) <= tonumber(commit)
      and tonumber(commit) < tonumber(index) then
      return true
    end
  end
end

-- Membership

function causes.updated_learner(run)
  local id = run.sentence:match "lists voter (%x+)"
  return id and run:select("log", "updated member.*" .. id, subject(run))[1]
end

function causes.promotion_without_token(run)
  local refusal = last(run:select("log", "promot.*auth: user name is empty"))
  return refusal and run.time - refusal.time < 10
end

function causes.rejected_update_replayed(run)
  local member, id = run.sentence:match "(m%d+) lists %a+ (%x+)"
  local rejection = member and run:select("log", "Validation on configuration change failed", member)[1]
  return rejection and rejection.time < started(run, member) and logged(run, member, "updated member.*" .. id)
end

-- Panics

function causes.status_of_removed_member(run) return is_in_stack(run, "maintenanceServer%)%.Status") end

function causes.failed_defragmentation(run)
  return logged(run, run.machine, "failed to defragment") and is_in_stack(run, "backend%.")
end

function causes.permission_check_during_snapshot(run)
  local closing = logged(run, run.machine, "closing old backend")
  return closing and run.time - closing.time < 1 and is_in_stack(run, "authStore%)")
end

function causes.compaction_before_start(run)
  return is_in_stack(run, "v3compactor") and not logged(run, run.machine, "published.* to cluster")
end

return causes
