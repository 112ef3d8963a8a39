-- Conditions for bugs in snapshots and the WAL.
local damage, evidence = require "causes.damage", require "causes.evidence"

local last, started, logged = evidence.last, evidence.started, evidence.logged

local causes = {}

local APPLYING = "applying snapshot"

---@param run table
---@param member string
---@param since number
---@return number time at which the member next completed the installation of a snapshot
local function installed(run, member, since)
  -- The installation of one snapshot can end at the instant at which that of the next one begins.
  local line = evidence.first(run:select("log", evidence.INSTALLED, member), since + 1e-9)
  return line and line.time or math.huge
end

---With the fix, a lock keeps a defragmentation out from the opening of a snapshot's database to the change of backends.
---@param run table
---@param snapshot table the line in which a member begins to install one
---@param finish table the line that ends a defragmentation
---@return boolean is_apart the log shows that the defragmentation ran before or after that period
local function is_apart(run, snapshot, finish)
  local member = snapshot.machine
  local opened = evidence.first(run:select("log", "opened snapshot backend", member), snapshot.time)
  if not opened then return false end

  local restored = evidence.first(run:select("log", "restored mvcc store", member), opened.time)
  local start = last(run:select("log", '"msg":"defragmenting"', member), finish.time)
  local copied = start and evidence.first(run:select("log", "finished defragmenting", member), start.time)
  return (copied or finish).time <= opened.time or start ~= nil and restored ~= nil and start.time >= restored.time
end

---@param run table
---@param member string
---@param time number
---@return number? time at which a defragmentation replaced the database of its last snapshot before then
local function overwritten(run, member, time)
  local snapshot = last(run:select("log", APPLYING, member), time)
  if not snapshot then return nil end

  local installed_at = installed(run, member, snapshot.time)
  local finish = evidence.first(run:select("log", "finished defragment", member), snapshot.time)
  if finish and finish.time <= time and snapshot.time >= started(run, member, finish.time) then
    local start = last(run:select("log", "starting[%a ]* defragment", member), finish.time)
    return start and start.time <= installed_at and not is_apart(run, snapshot, finish) and finish.time or nil
  end

  -- A member that stops before it has installed a snapshot still has the database of the one before.
  local has_stopped_first = installed_at > time and started(run, member, time) > snapshot.time
  if has_stopped_first then return overwritten(run, member, snapshot.time - 1e-6) end
  return nil
end

---The log does not show which rename came last, so the damage is disproved once the member acknowledges a put.
---@param run table
---@param member string
---@param since number
---@return boolean
local function may_be_wrong(run, member, since)
  return evidence.is_first_sign(run, since, member) or damage.first_mismatch(run, since) ~= nil
end

---A member runs on the right database until it restarts, but it reads the wrong file when it sends a snapshot.
---@param run table
---@param member string
---@return number? time at which it has loaded a database that a defragmentation had put back
local function loaded_old_copy(run, member)
  local time = overwritten(run, member, run.time)
  local load = time and evidence.first(run:select("restart", nil, member), time)
  if not load then
    load = last(run:select("receive", { message_name = "MsgSnap" }, member))
    if not (load and overwritten(run, load.from, load.time)) then return nil end
  end
  return may_be_wrong(run, member, load.time) and load.time or nil
end

---A sender whose file is shorter than the database that it runs on cannot complete any transfer.
---@param run table
---@param member string
---@return table? damage since the first of its transfers that such a sender could not read to the end
local function awaits_short_copy(run, member)
  local last_installation = last(run:select("log", evidence.INSTALLED, member))
  local since = last_installation and last_installation.time or 0
  local transfers = run:select("receive", { message_name = "MsgSnap" }, member)
  local first, latest = evidence.first(transfers, since), last(transfers)
  if not first or not overwritten(run, latest.from, latest.time) then return nil end

  local failures = run:select("log", "failed to [%a ]*database snapshot.*EOF", latest.from)
  local failure = evidence.first(failures, math.max(first.time, overwritten(run, latest.from, latest.time)))
  return failure and { member = member, since = failure.time }
end

function causes.defragmentation_during_snapshot(run)
  local member = run.finding.member
  if (run.finding.message or ""):find "cannot commit tx" then -- The old backend was closed under a defragmentation.
    local closing, finish = logged(run, member, "closing old backend"), logged(run, member, "finished defragment")
    local is_overlapping = closing and finish and closing.time <= finish.time and evidence.is_recent(run, closing, 1)
    return is_overlapping and damage.process(run)
  end

  local damages = damage.stores(run, loaded_old_copy)
  for _, receiver in ipairs(evidence.members(run)) do damages[#damages + 1] = awaits_short_copy(run, receiver) end
  return damages
end

-- The member deleted the file as obsolete, and then looked for it. 3.4 does not log the name that it looks for.
function causes.two_snapshots(run)
  local missing = logged(run, run.machine, "failed to find %[SNAPSHOT%-INDEX%]")
  local file = missing and missing.text:match "%x+%.snap%.db"
  if file then return run:select("log", "found orphaned.*" .. file, run.machine)[1] end
  local applying, deletion = logged(run, run.machine, APPLYING), logged(run, run.machine, "found orphaned")
  return applying and deletion and deletion.time >= applying.time and evidence.is_recent(run, applying, 5)
end

---With the fix, the file's name is durable before Raft hears of the snapshot.
---@param run table
---@param member string
---@return table? loss of the name of a database whose snapshot Raft had accepted
local function lost_snapshot_name(run, member)
  local ACCEPTED = "restored snapshot %[index: (%d+)"
  for _, loss in ipairs(run:lost(member, "/snap/%x*%.?%a*%.?db$")) do
    local accepted = not loss.offset and last(run:select("log", ACCEPTED, member), loss.time)
    local name = accepted and ("/%016x.snap.db"):format(tonumber(accepted.text:match(ACCEPTED)))
    -- If the member had moved the file into place, the power loss may have undone both of its names.
    local is_missed = name and loss.path:find "/db$" and logged(run, member, "snapshot file doesn't exist")
    local has_started_since = evidence.first(run:select("role", nil, member), loss.time + 1e-9)
    if name and (loss.path:sub(-#name) == name or is_missed) and not has_started_since then return loss end
  end
end

function causes.lost_snapshot_file(run)
  local damages = {}
  for _, member in ipairs(evidence.members(run)) do
    local loss = lost_snapshot_name(run, member)
    local is_replaced = loss and evidence.first(run:select("wipe", nil, member), loss.time)
    if loss and not is_replaced and not evidence.is_tampered(run, member, loss.time) then
      damages[#damages + 1] = { member = member, since = loss.time, until_restart = true }
    end
  end
  return damages
end

local LOADED = 'kvstore restored.*"current%-rev":(%d+)'

---@param run table
---@param member string
---@param index integer of a snapshot
---@param since number
---@return table? line in which a process found that snapshot's database under its former name. 3.7 does not list the
---folder, and only says that it takes `db` for that database.
local function skipped_database(run, member, index, since)
  local pattern = ("unexpected non%%-snap file.*%016x%%.snap%%.db"):format(index)
  if evidence.first(run:select("log", "constructed a snapshot from WAL record", member), since) then
    pattern = 'Skipping snapshot backend.*"snapshot%-index":' .. index .. "%D"
  end
  return evidence.first(run:select("log", pattern, member), since)
end

---@param run table
---@param member string
---@return number? time at which it loaded fewer revisions from `db`, whose rename from a snapshot a power loss undid
local function loaded_former_database(run, member)
  for _, loss in ipairs(run:lost(member, "/snap/db$")) do
    local snapshot = not loss.offset and last(run:select("log", APPLYING, member), loss.time)
    local index = snapshot and tonumber(snapshot.text:match 'leader%-snapshot%-index":(%d+)')
    local loads = run:select("log", LOADED, member)
    local before, after = last(loads, loss.time), evidence.first(loads, loss.time)
    if index and before and after and before.time >= snapshot.time and not overwritten(run, member, loss.time) then
      local has_fallen = tonumber(after.text:match(LOADED)) < tonumber(before.text:match(LOADED))
      if has_fallen and skipped_database(run, member, index, loss.time)
        and not evidence.is_tampered(run, member, snapshot.time) then
        return after.time
      end
    end
  end
end

function causes.lost_database_rename(run) return damage.stores(run, loaded_former_database) end

-- The member saved a snapshot of its own after it had accepted a newer one, and restarted from the older.
function causes.snapshots_out_of_order(run)
  local start = logged(run, run.machine, "constructed a snapshot from WAL record")
  local index = start and tonumber(start.text:match '"snapshot%-index":(%d+)')
  local own = index and last(run:select("log", 'saved snapshot.*"snapshot%-index":' .. index .. "%D", run.machine))
  local accepted = own and last(run:select("log", "restored snapshot %[index", run.machine), own.time)
  return accepted and tonumber(accepted.text:match "restored snapshot %[index: (%d+)") > index
    and evidence.is_recent(run, start, 1)
end

---@param run table
---@param start table the line that Raft logs when it starts
---@return boolean? has_revived the log ends in entries of a term that the member had truncated below its commit index
local function has_revived(run, start)
  local pattern = "found conflict at index (%d+) %[existing term: " .. start.last_term .. ","
  local conflict = last(run:select("log", pattern, start.machine), start.time)
  return conflict and tonumber(conflict.text:match(pattern)) <= start.commit and start.commit < start.last_index
end

---A snapshot also ends a log, and logs no conflict.
---@param run table
---@param start table the line that Raft logs when it starts
---@return boolean has_fallen the log ends in a term below that of an entry which the member had committed before
local function has_older_tail(run, start)
  for _, earlier in ipairs(run:select("log", evidence.RECOVERY, start.machine)) do
    local was_committed = earlier.time < start.time and earlier.commit == earlier.last_index
    if was_committed and earlier.last_term > start.last_term and start.commit < start.last_index then return true end
  end
  return false
end

-- The leader had the vote of a member with such a log, which no other leader had repaired yet.
function causes.truncated_entries_return(run)
  local finding = run.finding
  if finding.rule ~= "leader lacks a committed entry" then
    -- The member that broke the rule has such a log itself: Raft started with entries that the WAL had truncated.
    local start = finding.truncated_after and last(run:select("log", evidence.RECOVERY, finding.member), run.time)
    return start and start.last_index > finding.truncated_after
      and evidence.is_recent(run, start, evidence.DORMANT_MAX)
  end
  local ballots = run:select("receive", { message_name = "MsgVoteResp", term = finding.term }, finding.member)
  if not evidence.is_recent(run, ballots[1], evidence.DORMANT_MAX) then return false end
  local voters = { finding.member }
  for _, ballot in ipairs(ballots) do voters[#voters + 1] = ballot.from end
  for _, voter in ipairs(voters) do
    local start = last(run:select("log", evidence.RECOVERY, voter), ballots[1].time)
    local repair = last(run:select("log", "found conflict at index", voter), ballots[1].time)
    local is_unrepaired = start and not (repair and repair.time >= start.time)
    if is_unrepaired and (has_revived(run, start) or has_older_tail(run, start)) then return true end
  end
  return false
end

-- The member's last snapshot skipped more entries than it may have left to apply.
function causes.refusal_after_snapshot(run)
  local finding = run.finding
  if finding.error and finding.error ~= "too many requests" then return false end

  local line = logged(run, finding.writer or finding.error and finding.member, "starts to restore snapshot")
  if not line then return false end
  local commit, index = line.text:match "committed=(%d+).*snapshot %[index: (%d+)"
  return index - commit > 5000
end

-- A snapshot makes every watch of the member catch up from its last event.
function causes.watch_canceled_by_snapshot(run)
  return evidence.is_recent(run, logged(run, run.finding.member, APPLYING), 10)
end

return causes
