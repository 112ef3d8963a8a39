-- The findings of ZooKeeper whose causes README.md explains.

local WRITE_BACK = 60 -- Seconds after which the kernel has made a write durable.
local SYNC_TIME = 1 -- Followers may commit a write this long before the leader's own sync returns.

---A member's log failed at about the time of the write. The member then lost power, led again, and made a follower
---truncate its log.
---@param run table
---@return boolean
local function has_leader_lost_history(run)
  local acknowledged = run.finding.other_returned_at
  local truncation = table.remove(run:select("log", "Truncating log to get in sync with the leader"))
  for _, failure in ipairs(acknowledged and truncation and run:select("log", "Severe .* SyncThread") or {}) do
    local election = table.remove(run:select("role", { role_name = "leader" }, failure.machine))
    for _, outage in ipairs(election and run:select("power off", nil, failure.machine) or {}) do
      local is_affected = acknowledged > failure.time - SYNC_TIME and acknowledged < outage.time
      if is_affected and failure.time <= outage.time and outage.time < math.min(election.time, truncation.time) then
        return true
      end
    end
  end
  return false
end

---@param run table
---@param member string
---@param pattern string
---@param time number
---@return table? line the member's last one before that time
local function line_before(run, member, pattern, time)
  local found
  for _, line in ipairs(run:select("log", pattern, member)) do
    if line.time < time then found = line end
  end
  return found
end

---@param run table
---@param from number
---@param to number
---@return boolean is_written a client sent a write of the finding's key in that period
local function is_written(run, from, to)
  for _, call in ipairs(run:select("invoke")) do
    for _, op in ipairs(call.time >= from and call.time <= to and call.operations or {}) do
      if (op.kind == "put" or op.kind == "delete") and op.key == run.finding.key then return true end
    end
  end
  return false
end

---@param run table
---@param election table the line in which a member proposes itself
---@param zxid integer that it proposes
---@return boolean is_omitted it has accepted an epoch with later transactions, among which the key's write can be
local function is_diff_omitted(run, election, zxid)
  local diff = line_before(run, election.machine, "Getting a diff from the leader", election.time)
  local epoch = line_before(run, election.machine, "received NEWLEADER", election.time)
  if not (diff and epoch) or epoch.time < diff.time or tonumber(diff.text:match "leader (0x%x+)") <= zxid then
    return false
  end
  local previous = line_before(run, election.machine, "received NEWLEADER", diff.time)
  return is_written(run, previous and previous.time or 0, diff.time)
end

---A member stood for election without the transactions of its last epoch, and another truncated its log to match.
---@param run table
---@return boolean
local function has_follower_lost_history(run)
  for _, truncation in ipairs(run:select("log", "Truncating log to get in sync with the leader")) do
    local zxid = truncation.text:match "leader (0x%x+)"
    for _, election in ipairs(run:select("log", "New election.* proposed zxid=" .. zxid .. "$")) do
      if election.time < truncation.time and is_diff_omitted(run, election, tonumber(zxid)) then return true end
    end
  end
  return false
end

---The stale member's log failed at about the time of the write. Only its next snapshot had the write, and a power loss
---took that.
---@param run table
---@return boolean
local function has_log_gap(run)
  local member, acknowledged = run.finding.member, run.finding.other_returned_at
  local failure = member and acknowledged and line_before(run, member, "Severe .* SyncThread", acknowledged + SYNC_TIME)
  if not failure or acknowledged - failure.time > SYNC_TIME then return false end
  for _, saved in ipairs(run:select("log", "Snapshotting: ", member)) do
    if saved.time > acknowledged then
      local loss = table.remove(run:select("disk lost", "/snapshot%." .. saved.text:match "%x+$" .. " ", member))
      return loss ~= nil and loss.time >= saved.time
    end
  end
  return false
end

---@type fun(run: table, member: string, time: number): boolean
local function dies_soon_after(run, member, time)
  for _, kind in ipairs { "crash", "power off" } do
    for _, death in ipairs(run:select(kind, nil, member)) do
      if death.time >= time and death.time < time + SYNC_TIME then return true end
    end
  end
  return false
end

---The member was killed after a leader had sent it the epoch of its last transaction, and before it had saved that.
---@param run table
---@return boolean
local function is_epoch_unsaved(run)
  local member, zxid = run.finding.member, tonumber(run.finding.message:match "last zxid, (%d+)")
  local transfer = line_before(run, member, "Getting a .* leader 0x", run.time)
  if not (transfer and zxid) or tonumber(transfer.text:match "leader (0x%x+)") >> 32 ~= zxid >> 32 then return false end
  local saved = line_before(run, member, "Set the current epoch", run.time)
  if saved and saved.time >= transfer.time then return false end
  return dies_soon_after(run, member, transfer.time)
end

---A power loss took the header of the very log that the member refuses.
---@param run table
---@return boolean
local function is_header_torn(run)
  local path = run.finding.message:match "Transaction log: (%S+ )"
  for _, loss in ipairs(path and run:select("disk lost", { offset = 0 }, run.finding.member) or {}) do
    if loss.text:find(path, 1, true) then return true end
  end
  return false
end

---The member lost power before the kernel had written back its latest membership.
---@param run table
---@return boolean
local function is_membership_unsynced(run)
  local outage = table.remove(run:select("power off", nil, run.finding.member))
  for _, change in ipairs(outage and run:select("configuration", nil, run.finding.member) or {}) do
    if change.time <= outage.time and outage.time < change.time + WRITE_BACK then return true end
  end
  return false
end

---@param run table
---@param transfer table the line in which a member gets a snapshot
---@return boolean is_included the finding's key was written before the transfer; the witness may be a later read
local function precedes(run, transfer)
  return (run.finding.other_returned_at or math.huge) < transfer.time or is_written(run, 0, transfer.time)
end

---The finding's member wrote the snapshot that it had got from a leader a second time, and a power loss took that file.
---@param run table
---@return boolean
local function is_snapshot_overwritten(run)
  local member = run.finding.member
  for _, transfer in ipairs(member and run:select("log", "Getting a snapshot from leader", member) or {}) do
    local zxid = transfer.text:match "leader 0x(%x+)"
    local second_write = run:select("log", "Snapshotting: 0x" .. zxid .. " ", member)[2]
    local loss = table.remove(run:select("disk lost", "/snapshot%." .. zxid .. " ", member))
    if second_write and loss and loss.time >= second_write.time and precedes(run, transfer) then return true end
  end
  return false
end

---A leader sent the stale member its own log, across the transactions that it had got only as a snapshot.
---@param run table
---@return boolean
local function has_diff_crossed_gap(run)
  local id = (run.finding.member or ""):sub(2)
  for _, diff in ipairs(run:select("log", "Use txnlog and committedLog for peer sid: " .. id .. "$")) do
    local transfer = line_before(run, diff.machine, "Getting a snapshot from leader", diff.time)
    local request = line_before(run, diff.machine, "Learner sid: " .. id .. " .*peerLastZxid=", diff.time + 1e-3)
    if transfer and request and precedes(run, transfer) then
      local snapshot_zxid = tonumber(transfer.text:match "leader (0x%x+)")
      if tonumber(request.text:match "peerLastZxid=(0x%x+)") < snapshot_zxid then return true end
    end
  end
  return false
end

---The member was killed while it synchronised with a leader, before it had saved that epoch.
---@param run table
---@return boolean
local function is_epoch_file_empty(run)
  local member = run.finding.member
  local saved = line_before(run, member, "Set the current epoch", run.time)
  local synchronisation = line_before(run, member, "Peer state changed: %a+ing %- %a+", run.time)
  if not synchronisation or saved and saved.time >= synchronisation.time then return false end
  return dies_soon_after(run, member, synchronisation.time)
end

return {
  {
    id = "first-snapshot", title = "A new member cannot start after a power loss",
    reproductions = { "first-snapshot.lua" },
    symptoms = { "assertion: *No snapshot found, but there are log entries*" },
    -- The member lost power before anything had synced its first snapshot, which a new leader writes again.
    cause = function(run)
      local member = run.finding.member
      local saved = table.remove(run:select("log", "Snapshotting: 0x0 ", member))
      local sync = table.remove(run:select("log", "^%$ sync", member))
      for _, event in ipairs(saved and run.events or {}) do
        if event.machine == member and event.time >= saved.time and event.time < saved.time + WRITE_BACK then
          if event.kind == "power off" then return true end
          if event.kind == "role" and event.leader ~= 0 and sync and sync.time >= saved.time then break end
        end
      end
      return false
    end,
  },
  {
    -- ZooKeeper's release notes for 3.9.3 list the fix.
    id = "ZOOKEEPER-2332", title = "A member cannot start with an empty transaction log", fixed = { "3.9.3" },
    link = "https://issues.apache.org/jira/browse/ZOOKEEPER-2332", reproductions = { "empty-log.lua" },
    symptoms = { "assertion: *EOFException*" },
    -- The member fails to read a header, and was killed within a second of creating its last log.
    cause = function(run)
      local member = run.finding.member
      local creation = table.remove(run:select("log", "Creating new log file", member))
      local frame = table.remove(run:select("log", "FileHeader%.deserialize", member))
      if not creation or not frame or run.time - frame.time > 5 then return false end
      return dies_soon_after(run, member, creation.time)
    end,
  },
  {
    id = "lost-epoch", reproductions = { "lost-epoch.lua" }, breaks = { "several.at-once" },
    title = "A member cannot start after a power loss, if its file system reorders directory changes",
    symptoms = { "assertion: *The accepted epoch*" },
    -- After a power loss, the member took its current epoch from a file whose rename was lost.
    cause = function(run)
      local member = run.finding.member
      local repair = table.remove(run:select("log", "currentEpoch%.tmp found", member))
      local outage = run:select("power off", nil, member)[1]
      local epoch = run.finding.message:match "less than the current epoch, (%x+)"
      return repair and outage and epoch and outage.time < repair.time
        and tonumber(repair.text:match "epoch to (%d+)") == tonumber(epoch, 16)
    end,
  },
  {
    id = "repeated-epoch", title = "A voter accepts an epoch twice after a power loss, so two members lead it",
    symptoms = { "election: two leaders*" },
    -- Between the two elections, another member than the first leader lost power, and returned in an older epoch.
    cause = function(run)
      local finding = run.finding
      local first = run:select("role", { role_name = "leader", term = finding.term }, finding.other_member)[1]
      for _, outage in ipairs(first and run:select("power off") or {}) do
        local own_vote = "n%.sid:" .. outage.machine:sub(2) .. ",.*n%.peerEpoch:(0x%x+)"
        local vote = line_before(run, outage.machine, own_vote, run.time)
        local is_between = outage.machine ~= finding.other_member and outage.time > first.time - SYNC_TIME
        if is_between and vote and vote.time > outage.time and tonumber(vote.text:match(own_vote)) < finding.term then
          return true
        end
      end
      return false
    end,
  },
  {
    id = "lost-membership",
    title = "A member loses its membership file in a power loss, if its file system reorders directory changes",
    symptoms = { "assertion: *FileNotFoundException: *zoo.cfg.dynamic.*" },
    cause = is_membership_unsynced,
  },
  {
    id = "torn-log-header", title = "A member cannot start after a power loss has torn a new transaction log",
    symptoms = { "assertion: *has invalid magic number*" },
    cause = is_header_torn,
  },
  {
    id = "unsynced-leader", title = "A failed sync and a power loss on the leader discard acknowledged writes",
    reproductions = { "unsynced-leader.lua" }, breaks = { "several.at-once" },
    symptoms = { "durability: acknowledged write lost", "history: not linearizable" },
    cause = function(run) return has_leader_lost_history(run) or has_log_gap(run) end,
  },
  {
    id = "unsaved-epoch", title = "A follower cannot start after a crash between saving a leader's data and its epoch",
    symptoms = { "assertion: *is older than the last zxid*" },
    cause = is_epoch_unsaved,
  },
  {
    id = "interrupted-diff", title = "A follower adopts an epoch without its transactions, and discards them as leader",
    reproductions = { "interrupted-diff.lua" },
    symptoms = { "store: members disagree" },
    consequences = { "durability: acknowledged write lost", "history: not linearizable" },
    cause = has_follower_lost_history,
  },
  {
    id = "overwritten-snapshot", title = "A member overwrites its only snapshot, and loses it in a power loss",
    symptoms = { "lease: lease ended early", "durability: acknowledged write lost", "history: not linearizable",
      "store: members disagree" },
    cause = is_snapshot_overwritten,
  },
  {
    id = "diff-across-gap", title = "A leader that once got a snapshot sends a follower its log without those writes",
    symptoms = { "history: not linearizable", "durability: acknowledged write lost", "store: members disagree" },
    cause = has_diff_crossed_gap,
  },
  {
    id = "empty-epoch", title = "A member cannot start after a crash has left its temporary epoch file empty",
    symptoms = { "assertion: *Found null in *currentEpoch.tmp*" },
    cause = is_epoch_file_empty,
  },
}
