-- The findings of NATS whose causes README.md explains.
--
-- Three of them make a replica lack a message. A run can have several of the causes, and then counts for the first of
-- these: a flipped bit, a power loss, a deposed leader.

local ELECTION_TIME = 20 -- A cut-off leader accepts writes for at most that long before it has a successor.
local STALL_TIME = 120 -- A turn waits that long for a write.
local WRITE_BACK = 60 -- The kernel makes a write durable within that time.

-- The line ends "than ours: 2:5 vs 1:9", and in later releases "than/equal to ours: [2:5] vs [1:9]".
local SHORTER_LOG, BOTH_TERMS = "AppendEntry detected pindex less than", "(%d+):%d+%]? vs %[?(%d+):"

---@type fun(run: table): string
local function stream_of(run) return run.finding.checker == "log" and "logs" or "KV_main" end

local listed = {} -- The causes ask once for each lost block, and a run may have thousands of requests.

---@param run table
---@return { key: string, sent_at: number, returned_at: number?, ok: boolean }[] writes of all clients to the bucket
local function bucket_writes(run)
  if listed.run == run and listed.time == run.time then return listed.writes end
  local writes = {}
  for _, call in ipairs(run:select("invoke")) do
    for _, op in ipairs(call.operations or {}) do
      if op.kind == "put" or op.kind == "delete" then
        local reply = call.reply or {}
        local ok = reply.status_name == "ok"
        writes[#writes + 1] = { key = op.key, sent_at = call.time, returned_at = reply.time, ok = ok }
      end
    end
  end
  listed = { run = run, time = run.time, writes = writes }
  return writes
end

---@param run table
---@return table[] writes of the finding's key
local function key_writes(run)
  local writes = bucket_writes(run)
  if listed.key ~= run.finding.key or not listed.of_key then
    listed.key, listed.of_key = run.finding.key, {}
    for _, write in ipairs(writes) do
      if write.key == listed.key then table.insert(listed.of_key, write) end
    end
  end
  return listed.of_key
end

---@param finding table of the log checker
---@return table operation the first one that involves a disputed message, which is usually its send
local function first_operation(finding)
  local first = finding.witness[1]
  for _, operation in ipairs(finding.witness) do
    if operation.sent_at < first.sent_at then first = operation end
  end
  return first
end

---@param run table
---@param from number
---@param to number
---@return boolean is_written the finding's key or message was written in that period
local function is_written(run, from, to)
  local is_log = stream_of(run) == "logs"
  for _, write in ipairs(is_log and { first_operation(run.finding) } or key_writes(run)) do
    if write.key == run.finding.key and write.sent_at <= to and (write.returned_at or to) >= from then return true end
  end
  return false
end

---@param run table
---@param member string
---@return boolean is_involved its replica may have given one of the conflicting replies
local function is_involved(run, member)
  local finding = run.finding
  if finding.checker == "store" then return member == finding.member or member == finding.other_member end
  if finding.rule == "lost-write" or finding.rule == "duplicate-elements" then
    return member == finding.witness[#finding.witness].member
  end
  if finding.rule == "replica-divergence" then
    return member == finding.witness[1].member or member == finding.witness[2].member
  end
  return true -- Outside the final reads, a member may forward a request to any replica.
end

---Bits of the stream's messages flipped, after the write, on the member that lacks it.
---@param run table
---@return boolean
local function is_block_damaged(run)
  for _, event in ipairs(run:select("fault", "^bits rot in .*/streams/" .. stream_of(run) .. "/msgs/")) do
    if is_involved(run, event.machine) and is_written(run, 0, event.time) then return true end
  end
  return false
end

---@param run table
---@return table[] lines in which a member says that it leads the finding's stream
local function elections_of(run) return run:select("log", "new stream leader for '%$G > " .. stream_of(run)) end

---@param run table
---@param since number
---@return boolean is_elected the next leader is the member that lacks a lost message
local function is_elected_next(run, since)
  for _, election in ipairs(run.finding.rule == "lost-write" and elections_of(run) or {}) do
    if election.time > since then return is_involved(run, election.machine) end
  end
  return false
end

---@type fun(run: table): boolean
local function is_syncing(run) return run:select("log", "^%$ nats%-server .*/etc/sync%.conf")[1] ~= nil end

---@param run table
---@param member string?
---@return string? group the name of the Raft group of the finding's stream
local function group_of(run, member)
  local monitor = table.remove(run:select("log", "Starting stream monitor for '%$G > " .. stream_of(run), member))
  return monitor and monitor.text:match "%[S%-R%d+F%-(%w+)%]"
end

---@param run table
---@return table[] losses of the stream's messages, and of the entries of its Raft log
local function stream_losses(run)
  local losses, group = run:select("disk lost", "/streams/" .. stream_of(run) .. "/msgs/"), group_of(run)
  for _, loss in ipairs(group and run:select("disk lost", "%-" .. group .. "/msgs/") or {}) do
    losses[#losses + 1] = loss
  end
  return losses
end

---A power loss took unsynced messages of the stream from a member, while the write could be among them. Either that
---member is involved, or it could afterwards vote for one that is.
---@param run table
---@return boolean
local function is_unsynced(run)
  if is_block_damaged(run) or is_syncing(run) then return false end
  for _, loss in ipairs(stream_losses(run)) do
    local has_spread = is_involved(run, loss.machine) or is_elected_next(run, loss.time)
    if has_spread and is_written(run, loss.time - WRITE_BACK, loss.time) then return true end
  end
  return false
end

---@param run table
---@param member string
---@param since number
---@return number time at which the member next followed a leader
local function rejoined(run, member, since)
  for _, role in ipairs(run:select("role", { role_name = "follower" }, member)) do
    if role.time >= since and role.leader ~= 0 then return role.time end
  end
  return run.time
end

---A deposed leader keeps the writes since its last acknowledged one. Each of them displaces one of its successor's
---first writes, however late those come.
---@param run table
---@param began number when the deposed leader was elected
---@param ended number when its successor was
---@return boolean
local function is_displaced(run, began, ended)
  local uncommitted, is_kept = 0, false
  for _, write in ipairs(bucket_writes(run)) do
    local is_served_by_successor = write.ok and (write.returned_at or 0) > ended
    if write.sent_at < ended and not is_served_by_successor then
      uncommitted = (write.ok or write.sent_at < began) and 0 or uncommitted + 1
      is_kept = uncommitted > 0 and (is_kept or write.key == run.finding.key)
    elseif uncommitted > 0 then
      if write.key == run.finding.key then return true end
      if write.ok then uncommitted = uncommitted - 1 end
    end
  end
  return is_kept
end

---@param run table
---@param member string?
---@param pattern string
---@return table[] lines of the Raft group of the finding's stream
local function raft_lines(run, member, pattern)
  local group = group_of(run, member)
  return group and run:select("log", group .. "%] " .. pattern, member) or {}
end

---@param run table
---@return string? group of the bucket, if the member has committed more entries than its leader has, and ignores it
local function group_behind_member(run)
  local line = table.remove(raft_lines(run, run.machine, "AppendEntry pindex %d+ below commit"))
  return line and run.time - line.time <= 5 and line.text:match "(%w+)%] AppendEntry" or nil
end

---The member still refuses its leader's entries, because its own log is longer and ends in an older term.
---@param run table
---@param member string?
---@return boolean
local function keeps_tail(run, member)
  local refusal = table.remove(raft_lines(run, member, SHORTER_LOG))
  if not refusal or run.time - refusal.time > 5 or group_behind_member(run) then return false end
  local term, own_term = refusal.text:match(BOTH_TERMS)
  return tonumber(own_term) < tonumber(term)
end

---@param run table
---@param source string
---@return number time at which an involved member last fetched entries from the source
local function last_copied(run, source)
  local time = -math.huge
  for _, start in ipairs(run:select("log", " Node: +%w+$")) do
    local catch_up = table.remove(raft_lines(run, source, 'Running catchup for "' .. start.text:match "%w+$"))
    if catch_up and is_involved(run, start.machine) then time = math.max(time, catch_up.time) end
  end
  return time
end

---At about the time of the write, an involved member met a leader's entry of a later term within its own log. It then
---drops only the entries after that one.
---@param run table
---@return boolean
local function has_kept_conflict(run)
  for _, line in ipairs(raft_lines(run, nil, SHORTER_LOG)) do
    local term, own_term = line.text:match(BOTH_TERMS)
    if tonumber(own_term) < tonumber(term) and is_involved(run, line.machine)
      and is_written(run, line.time - ELECTION_TIME, line.time + ELECTION_TIME) then
      return true
    end
  end
  return false
end

---The member skipped its successor's entry of the write, because its own uncommitted message had that sequence number.
---@type fun(run: table, member: string, since: number): boolean
local function has_skipped_write(run, member, since)
  for _, line in ipairs(run:select("log", "'%$G > " .. stream_of(run) .. "' skipping message with sequence", member)) do
    if line.time >= since and is_written(run, line.time, line.time) then return true end
  end
  return false
end

---A member lost the stream's leadership, and the write came while its log could differ from its successor's. Either
---it is involved itself, or it has led again and passed its log on.
---@param run table
---@return boolean
local function is_leader_deposed(run)
  if is_block_damaged(run) or is_unsynced(run) then return false end
  if has_kept_conflict(run) then return true end
  local elections, copied_at = elections_of(run), {} -- An audit causes hundreds of elections.
  for i = 2, #elections do
    local deposed, time = elections[i - 1].machine, elections[i].time
    copied_at[deposed] = copied_at[deposed] or is_involved(run, deposed) and math.huge or last_copied(run, deposed)
    if deposed ~= elections[i].machine and copied_at[deposed] >= time then
      if is_written(run, time - ELECTION_TIME, rejoined(run, deposed, time)) then return true end
      if stream_of(run) == "KV_main" and is_displaced(run, elections[i - 1].time, time) then return true end
      if stream_of(run) == "logs" and has_skipped_write(run, deposed, time) then return true end
    end
  end
  return false
end

---Most members lost power before the kernel had written the new bucket's files, and came back without the bucket.
---@param run table
---@return boolean
local function is_bucket_lost(run)
  local creation = run:select("log", "new stream leader for '%$G > KV_main")[1]
  local starts, lost = run:select("start"), 0
  for _, start in ipairs(creation and starts or {}) do
    local outage = run:select("power off", nil, start.machine)[1]
    local recovery = table.remove(run:select("log", "Restored .* for stream '%$G > KV_main", start.machine))
    if outage and outage.time >= creation.time and outage.time < creation.time + WRITE_BACK
      and not (recovery and recovery.time >= outage.time) then
      lost = lost + 1
    end
  end
  return lost > #starts // 2
end

---The member lost power while its snapshot of the metadata had no durable name, and recovered without the bucket.
---@param run table
---@param member string
---@param since number when it last started the bucket
---@return boolean
local function has_lost_snapshot(run, member, since)
  local recovery = table.remove(run:select("log", "Recovered JetStream cluster metadata", member))
  for _, outage in ipairs(recovery and run:select("power off", nil, member) or {}) do
    for _, snapshot in ipairs(run:select("log", "_meta_%] Installing snapshot", member)) do
      local is_recent = snapshot.time <= outage.time and outage.time < snapshot.time + WRITE_BACK
      if is_recent and since < outage.time and outage.time < recovery.time then return true end
    end
  end
  return false
end

---A power loss tore the member's copy of the cluster's metadata, and it has not run the bucket's replica since.
---@param run table
---@param member string?
---@return boolean
local function has_lost_assignment(run, member)
  local monitor = member and table.remove(run:select("log", "Starting stream monitor for '%$G > KV_main", member))
  for _, folder in ipairs(monitor and { "msgs", "snapshots" } or {}) do
    local loss = table.remove(run:select("disk lost", "/_meta_/" .. folder .. "/", member))
    if loss and loss.time > monitor.time then return true end
  end
  return monitor ~= nil and has_lost_snapshot(run, member, monitor.time)
end

---A member without the assignment led the metadata, and its snapshot made this one delete its replica.
---@param run table
---@param member string
---@return boolean
local function has_inherited_loss(run, member)
  local last = table.remove(run:select("log", "ing stream monitor for '%$G > KV_main", member))
  if not (last and last.text:find "Exiting") then return false end
  for _, snapshot in ipairs(run:select("log", "_meta_%] Snapshot sent")) do
    local is_cause = snapshot.time <= last.time and last.time < snapshot.time + 1
    if is_cause and has_lost_assignment(run, snapshot.machine) then return true end
  end
  return false
end

---Is the member a part of the turn that did not serve?
---@type fun(run: table, member: string): boolean
local function is_connected(run, member) return not (run.finding.absent or ""):find(member .. "%f[%D]") end

---The finding's member has lost the assignment, or one that a turn's quorum needs, or a majority.
---@param run table
---@return boolean
local function is_assignment_lost(run)
  for _, start in ipairs(run.finding.step == "turn" and run:select("start") or {}) do
    if is_connected(run, start.machine) and has_lost_assignment(run, start.machine) then return true end
  end
  if not (run.signature or ""):find "there is no leader" then return has_lost_assignment(run, run.finding.member) end
  local starts, lost = run:select("start"), 0
  for _, start in ipairs(starts) do
    if has_lost_assignment(run, start.machine) or has_inherited_loss(run, start.machine) then lost = lost + 1 end
  end
  return lost > #starts // 2 and not is_bucket_lost(run)
end

---An abandoned restore timed out after a later one had completed, and no member has run the bucket since.
---@param run table
---@return boolean
local function is_restore_undone(run)
  local failure = table.remove(run:select("log", "Stream restore failed: .* > KV_main' is stalled"))
  local success = failure and table.remove(run:select("log", "Completed restore of .* 'KV_main"))
  if success and success.machine ~= failure.machine then -- The deletion must have reached the other member.
    local exit = table.remove(run:select("log", "Exiting stream monitor for '%$G > KV_main", success.machine))
    if not exit or exit.time < failure.time or exit.time > failure.time + 1 then return false end
  end
  local monitor = table.remove(run:select("log", "Starting stream monitor for '%$G > KV_main"))
  return success ~= nil and monitor ~= nil and monitor.time <= success.time and success.time <= failure.time
end

---An involved member rejected a swap while applying it, and replayed its log after the key had been written.
---@param run table
---@return boolean
local function is_write_replayed(run)
  local has_deposed_leader_bug = run:select("log", "Version: +2%.9%.")[1] ~= nil
  if is_block_damaged(run) or is_unsynced(run) or has_deposed_leader_bug and is_leader_deposed(run) then
    return false
  end
  for _, replay in ipairs(run:select("log", "> KV_main' skipping message with sequence")) do
    local rejection = run:select("log", "> KV_main' .* last sequence by subject mismatch", replay.machine)[1]
    if rejection and rejection.time < replay.time and is_involved(run, replay.machine)
      and is_written(run, rejection.time, replay.time) then
      return true
    end
  end
  return false
end

---A stream's Raft group has removed a server that the cluster has not, and never added it again.
---@param run table
---@return boolean
local function is_wrong_peer_removed(run)
  for _, removal in ipairs(run:select("log", 'S%-R%d+F%-%w+%] Removing peer "')) do
    local group, peer = removal.text:match '(%w+)%] Removing peer ("%w+")'
    local addition = table.remove(run:select("log", group .. "%] Added peer " .. peer))
    local is_back = addition and addition.time > removal.time
    if not is_back and not run:select("log", "_meta_%] Removing peer " .. peer)[1] then return true end
  end
  return false
end

---@param run table
---@return boolean
local function is_any_down(run)
  for _, start in ipairs(run:select("start")) do
    local latest = table.remove(run:select("restart", nil, start.machine)) or start
    for _, kind in ipairs { "crash", "power off" } do
      local failure = table.remove(run:select(kind, nil, start.machine))
      if failure and failure.time > latest.time then return true end
    end
  end
  return false
end

---A member lost power before the kernel had written its new replica, and still votes with an empty log. Such a vote
---counts only if all members vote, and one is down.
---@param run table
---@return boolean
local function is_vote_empty(run)
  local vote = table.remove(raft_lines(run, nil, "Sending a voteResponse .* granted:true empty:true"))
  if not vote or run.time - vote.time > 2 * ELECTION_TIME then return false end
  if not is_any_down(run) or is_syncing(run) then return false end
  local creation = run:select("log", "Starting stream monitor for '%$G > KV_main", vote.machine)[1]
  for _, outage in ipairs(creation and run:select("power off", nil, vote.machine) or {}) do
    if outage.time >= creation.time and outage.time < creation.time + WRITE_BACK then return true end
  end
  return false
end

---@param run table
---@param member string
---@param folder string pattern
---@return table? outage the member's last power loss, if it took messages from that folder
local function lossy_outage(run, member, folder)
  local outage = table.remove(run:select("power off", nil, member))
  local loss = table.remove(run:select("disk lost", folder .. "/msgs/", member))
  return outage and loss and loss.time >= outage.time and outage or nil
end

---The stream's leader has lost Raft entries but kept their messages, so it numbers its next message after a gap.
---@param run table
---@param stream string
---@return boolean
local function is_leader_ahead_of_log(run, stream)
  local name = "for '%$G > " .. stream .. "'"
  local leader = (table.remove(run:select("log", "new stream leader " .. name)) or {}).machine
  local monitor = leader and table.remove(run:select("log", "Starting stream monitor " .. name, leader))
  local outage = monitor and lossy_outage(run, leader, monitor.text:match "%[S%-R%d+F%-(%w+)%]")
  local replay = outage and table.remove(run:select("log", name .. " skipping message", leader))
  if not replay or replay.time < outage.time then return false end
  local logged, stored = replay.text:match "sequence (%d+) with last of (%d+)"
  return tonumber(logged) < tonumber(stored)
end

---A Raft entry does not follow the member's last message, because of its own power loss or its leader's.
---@param run table
---@return boolean
local function is_store_behind_log(run)
  local line = table.remove(run:select("log", "Error applying stream entries .* last sequence mismatch", run.machine))
  if not line or run.time - line.time > 1 or is_syncing(run) then return false end
  local stream = line.text:match "> (%S+)'"
  return lossy_outage(run, run.machine, "/streams/" .. stream) ~= nil or is_leader_ahead_of_log(run, stream)
end

---@param run table
---@return string? group the Raft group whose leader contradicts what the member has committed
local function contradicted_group(run)
  if run.finding.checker == "progress" then return group_behind_member(run) end
  local assertion = table.remove(run:select("log", '"n%.group":', run.machine))
  return assertion and assertion.text:match '"n%.group":"[^"]-([%w_]+)"'
end

---A power loss took entries of that group from its present leader, or from one of its voters.
---@param run table
---@return boolean
local function has_elector_lost_entries(run)
  local group = contradicted_group(run)
  local election = group and table.remove(run:select("log", group .. "%] Switching to leader"))
  if not election or is_syncing(run) then return false end
  local is_elector = { [election.machine] = true }
  for _, vote in ipairs(run:select("log", group .. "%] Sending a voteResponse .*granted:true")) do
    if vote.time <= election.time and vote.time > election.time - 1 then is_elector[vote.machine] = true end
  end
  for _, loss in ipairs(run:select("disk lost", group .. "/msgs/")) do
    if is_elector[loss.machine] and loss.time < election.time then return true end
  end
  return false
end

---The member's syncs have just begun to fail, or it has logged an error that only an injected fault causes.
---@param run table
---@return boolean
local function is_disk_failing(run)
  local fault = table.remove(run:select("fault", "fails .* of its syncs", run.machine))
  if fault and run.time - fault.time < 2 then return true end
  local line = table.remove(run:select("log", "Critical write error: ", run.machine))
  if not line or run.time - line.time > 1 then return false end
  return (line.text:find "input/output error" or line.text:find "no space left on device") ~= nil
end

---The member was still loading a stream for the first time since bits of its messages flipped.
---@param run table
---@return boolean
local function is_loading_damaged_block(run)
  local member, pattern = run.machine, "^bits rot in .*/streams/([%w_]+)/msgs/"
  local flip = table.remove(run:select("fault", pattern, member))
  if not flip then return false end
  local name = "for stream '%$G > " .. flip.text:match(pattern) .. "'"
  local start = table.remove(run:select("log", "Starting restore " .. name, member))
  local finish = table.remove(run:select("log", "Restored .* " .. name, member))
  return start ~= nil and start.time >= flip.time and not (finish and finish.time >= flip.time)
end

---The member began to shut down just before, and its metadata monitor has not started since the member did.
---@param run table
---@return boolean
local function is_stopped_while_starting(run)
  local start = table.remove(run:select("log", "^%$ nats%-server", run.machine))
  local shutdown = table.remove(run:select("log", "Initiating JetStream Shutdown", run.machine))
  local monitor = table.remove(run:select("log", "Starting metadata monitor", run.machine))
  if not (start and shutdown) or shutdown.time < start.time then return false end
  return not monitor or monitor.time < start.time
end

---@param run table
---@param count integer
---@return boolean is_early the finding's key can be in one of the bucket's first `count` messages
local function is_among_first(run, count)
  local writes = bucket_writes(run)
  for _, write in ipairs(writes) do
    if write.key == run.finding.key then
      for _, other in ipairs(writes) do
        if other.ok and other.returned_at < write.sent_at then count = count - 1 end
      end
      return count > 0
    end
  end
  return false
end

---@param run table
---@param source string
---@param since number
---@return boolean has_caught_up an involved member has since fetched the bucket's messages while the source led
local function is_caught_up_from(run, source, since)
  for _, catch_up in ipairs(run:select("log", "Catchup for stream '%$G > KV_main' complete")) do
    local leader
    for _, election in ipairs(elections_of(run)) do
      if election.time <= catch_up.time then leader = election.machine end
    end
    if catch_up.time > since and leader == source and is_involved(run, catch_up.machine) then return true end
  end
  return false
end

---A member removed blocks that had the key's message, to replay its Raft log, and lost power before the kernel had
---written the removal. Either it is involved itself, or it has passed its messages on.
---@param run table
---@return boolean
local function is_block_returned(run)
  if is_block_damaged(run) then return false end
  for _, removal in ipairs(run:select("log", "Truncate to snapshot sequence 0$")) do
    local member, count = removal.machine, 0
    for _, start in ipairs(run:select("log", "Restored %d+ messages for stream '%$G > KV_main", member)) do
      if start.time <= removal.time then count = tonumber(start.text:match "Restored (%d+)") end
    end
    for _, outage in ipairs(is_among_first(run, count) and run:select("power off", nil, member) or {}) do
      local is_unwritten = outage.time >= removal.time and outage.time < removal.time + WRITE_BACK
      if is_unwritten and (is_involved(run, member) or is_caught_up_from(run, member, outage.time)) then return true end
    end
  end
  return false
end

---In its last start, the member replayed two assignments of the bucket, and was left without a Raft group for it.
---@param run table
---@return boolean
local function has_duplicate_assignment(run)
  local start = table.remove(run:select("log", "^%$ nats%-server", run.machine))
  local duplicate = table.remove(run:select("log", 'duplicate assignment for stream "KV_main"', run.machine))
  local orphan = table.remove(run:select("log", "No RAFT group for '%$G > KV_main", run.machine))
  return start and duplicate and orphan and start.time <= duplicate.time and duplicate.time <= orphan.time or false
end

---A leader that has lost power still fails to append, because its log ends before its commit index.
---@param run table
---@return boolean
local function is_log_behind_commit(run)
  local failure = table.remove(raft_lines(run, nil, "Wrong index, ae is"))
  if not failure or run.time - failure.time > ELECTION_TIME then return false end
  local commit, last = failure.text:match "commit:(%d+) pterm:%d+ pindex:(%d+)"
  return tonumber(commit) > tonumber(last) and run:select("power off", nil, failure.machine)[1] ~= nil
end

---The member's shutdown has just disabled JetStream, while its metadata monitor was still applying an assignment.
---@param run table
---@return boolean
local function is_stopped_while_assigning(run)
  local shutdown = table.remove(run:select("log", "Initiating JetStream Shutdown", run.machine))
  local failure = table.remove(run:select("log", "error updating stream .*JetStream not enabled", run.machine))
  return shutdown and failure and shutdown.time <= failure.time and run.time - failure.time < 1 or false
end

---@type fun(run: table, pattern: string): string? a member of the turn that has just logged this for the bucket
local function still_logging(run, pattern)
  for _, start in ipairs(run.finding.step == "turn" and run:select("start") or {}) do
    local line = is_connected(run, start.machine) and table.remove(raft_lines(run, start.machine, pattern))
    if line and run.time - line.time < ELECTION_TIME then return start.machine end
  end
end

---A turn's stall is reported at its leader, although the follower is the one that refuses.
---@type fun(run: table): boolean
local function is_tail_kept(run)
  if run.finding.step ~= "turn" then return keeps_tail(run, run.machine) end
  local follower = still_logging(run, SHORTER_LOG)
  return follower ~= nil and keeps_tail(run, follower)
end

---Every member's election timer expired during a catch-up that has not ended since.
---@type fun(run: table): boolean
local function are_all_catching_up(run)
  local starts = run:select("start")
  for _, start in ipairs(starts) do
    local timeout = table.remove(raft_lines(run, start.machine, "Not switching to candidate, catching up"))
    if not timeout then return false end
    for _, pattern in ipairs { "Switching to", "Canceling catchup", "Started" } do
      local change = table.remove(raft_lines(run, start.machine, pattern))
      if change and change.time > timeout.time then return false end
    end
  end
  return #starts > 0
end

---The member still waits for the entries of a leader that is gone, and refuses its vote to the only candidate. Each
---request for a vote restarts its timer, so its last timeout can lie far back.
---@type fun(run: table): boolean
local function is_catch_up_abandoned(run)
  if (run.signature or ""):find "there is no leader" then return are_all_catching_up(run) end

  local member = still_logging(run, "Sending a voteResponse .*granted:false")
  local timeout = member and table.remove(raft_lines(run, member, "Not switching to candidate, catching up"))
  if not timeout or run.time - timeout.time >= STALL_TIME then return false end

  local campaign = table.remove(raft_lines(run, member, "Sending out voteRequest"))
  return not campaign or campaign.time < timeout.time
end

---A power loss took entries from a follower's log, whose store now gives each new entry another index.
---@type fun(run: table): boolean
local function is_log_misnumbered(run)
  local member = still_logging(run, "Wrong index")
  return member ~= nil and run:select("disk lost", "%-" .. group_of(run, member) .. "/msgs/", member)[1] ~= nil
end

---Two members of the turn keep campaigning. One log ends in a later term, the other is longer, and neither gets a vote.
---@type fun(run: table): boolean
local function is_longer_log_refusing(run)
  local candidates = {}
  for _, start in ipairs(run.finding.step == "turn" and run:select("start") or {}) do
    local request = table.remove(raft_lines(run, start.machine, "Sending out voteRequest"))
    local reply = table.remove(raft_lines(run, start.machine, "Sending a voteResponse"))
    local is_refusing = reply and reply.text:find "granted:false" and run.time - reply.time < STALL_TIME
    if request and is_refusing and run.time - request.time < STALL_TIME and is_connected(run, start.machine) then
      local term, index = request.text:match "lastTerm:(%d+) lastIndex:(%d+)"
      table.insert(candidates, { term = tonumber(term), index = tonumber(index) })
    end
  end

  for _, newer in ipairs(candidates) do
    for _, longer in ipairs(candidates) do
      if newer.term > longer.term and newer.index < longer.index then return true end
    end
  end
  return false
end

---A needed member found its newest snapshot of the metadata incomplete, and has not run the bucket's replica since.
---@type fun(run: table): boolean
local function is_metadata_snapshot_short(run)
  for _, line in ipairs(run:select("log", "_meta_%] Snapshot corrupt, too short")) do
    local member = line.machine
    local monitor = table.remove(run:select("log", "Starting stream monitor for '%$G > KV_main", member))
    local is_needed = member == run.finding.member or run.finding.step == "turn" and is_connected(run, member)
    if is_needed and monitor and monitor.time < line.time and not has_lost_assignment(run, member) then return true end
  end
  return false
end

local STALLED = "progress: mN serves no write while a minority is cut off"
local NOT_FOLLOWING = "progress: *is not ready or does not follow the leader"

return {
  {
    id = "lost-stream", title = "A power loss destroys a new stream, whose files are not synced",
    symptoms = { "progress: * but there is no leader" },
    breaks = { "several.at-once" },
    cause = is_bucket_lost,
  },
  {
    id = "lost-assignment", title = "A member forgets its streams after a power loss has torn its unsynced metadata",
    symptoms = { NOT_FOLLOWING },
    consequences = { "progress: * but there is no leader", STALLED },
    breaks = { "several.at-once" },
    cause = is_assignment_lost,
  },
  {
    id = "abandoned-catch-up", title = "A member never campaigns if its leader fails during its catch-up",
    symptoms = { STALLED },
    consequences = { "progress: * but there is no leader" },
    cause = is_catch_up_abandoned,
  },
  {
    id = "longer-log-refuses", title = "A member refuses its vote to a newer log that is shorter than its own",
    symptoms = { STALLED },
    cause = is_longer_log_refusing,
  },
  {
    id = "short-snapshot", title = "A member forgets its streams after a crash while it writes a snapshot",
    symptoms = { STALLED },
    consequences = { NOT_FOLLOWING },
    cause = is_metadata_snapshot_short,
  },
  {
    id = "misnumbered-log", title = "A follower repairs its log for ever after a power loss has torn it",
    symptoms = { STALLED },
    cause = is_log_misnumbered,
  },
  {
    id = "stalled-restore", title = "An abandoned restore deletes the stream that a later one has restored",
    symptoms = { "progress: * but there is no leader" },
    consequences = { "expect: *a recovered cluster has the last write" },
    cause = is_restore_undone,
  },
  {
    -- The release is the oldest on which the reproduction has been seen to hold.
    id = "replayed-writes", title = "A restarted replica applies writes twice after a rejected swap",
    not_seen = { "2.15.1" }, reproductions = { "replayed-writes.lua" },
    symptoms = { "store: members disagree" },
    cause = is_write_replayed,
  },
  {
    id = "returned-block", title = "A removed message block returns after a power loss, and a replica loses its keys",
    reproductions = { "returned-block.lua" },
    symptoms = { "store: members disagree" },
    cause = is_block_returned,
  },
  {
    id = "empty-vote", title = "A quorum elects no leader after a power loss has emptied one member's unsynced log",
    symptoms = { "expect: *a write succeeds" },
    cause = is_vote_empty,
  },
  {
    id = "reset-replica", title = "A replica resets itself after a power loss has taken unsynced messages",
    symptoms = { "expect: *never to reach: Reset clustered state" },
    cause = is_store_behind_log,
  },
  {
    id = "lost-commits", title = "A new leader lacks committed entries that a power loss took from its quorum",
    symptoms = { "expect: *never to reach: Truncate to earlier entry would lose commits" },
    consequences = { NOT_FOLLOWING },
    cause = has_elector_lost_entries,
  },
  {
    id = "write-assertion", title = "A build with assertions takes any disk error for unreachable",
    symptoms = { "expect: *never to reach: Filestore encountered write error",
                 "expect: *never to reach: Filestore msg block encountered sync error",
                 "expect: *never to reach: Raft encountered write error" },
    cause = is_disk_failing,
  },
  {
    -- The fixes are the pull requests 5957 and 6027.
    id = "deposed-leader", title = "A deposed leader keeps its uncommitted entries", fixed = { "2.10.23" },
    link = "https://github.com/nats-io/nats-server/pull/5957", reproductions = { "deposed-leader.lua" },
    symptoms = { "store: members disagree" },
    consequences = { "log: lost-write", "log: inconsistent-offsets", "log: replica-divergence",
                     "log: duplicate-elements" },
    breaks = { "leader.uncommitted", "partition.heal" },
    cause = is_leader_deposed,
  },
  {
    id = "stop-during-start", title = "A member panics if it gets SIGTERM just before its metadata monitor starts",
    reproductions = { "stop-during-start.lua" },
    symptoms = { "assertion: *nil pointer dereference [at server.(*jetStream).monitorCluster]" },
    cause = is_stopped_while_starting,
  },
  {
    id = "stop-during-assignment", title = "A member panics if it gets SIGTERM while it applies a stream's assignment",
    symptoms = { "assertion: *nil pointer dereference [at server.(*jetStream).processClusterCreateStream]" },
    cause = is_stopped_while_assigning,
  },
  {
    id = "kept-tail", title = "A replica with a longer log of an older term does not catch up",
    symptoms = { NOT_FOLLOWING, "expect: *c:await_healthy" },
    consequences = { STALLED },
    cause = is_tail_kept,
  },
  {
    id = "duplicate-assignment", title = "A restarted member serves no writes of a stream that was created twice",
    symptoms = { "progress: mN serves no write" },
    cause = has_duplicate_assignment,
  },
  {
    id = "log-behind-commit", title = "A leader appends nothing after it has dropped entries that it had committed",
    symptoms = { "progress: * but no write has succeeded", "progress: mN serves no write" },
    cause = is_log_behind_commit,
  },
  {
    id = "wrong-peer-removed", title = "A leader with outdated metadata removes a new replica",
    symptoms = { "expect: *a healed cluster removes a member" },
    cause = is_wrong_peer_removed,
  },
  {
    id = "#7564", title = "A power loss destroys acknowledged messages, which are not synced",
    link = "https://github.com/nats-io/nats-server/issues/7564",
    symptoms = { "durability: acknowledged write lost", "log: lost-write", "log: inconsistent-offsets" },
    consequences = { "store: members disagree", "log: replica-divergence" },
    breaks = { "several.at-once" },
    cause = is_unsynced,
  },
  {
    id = "#7549", title = "A replica drops the messages after a flipped bit, and never fetches them again",
    link = "https://github.com/nats-io/nats-server/issues/7549",
    symptoms = { "log: lost-write" },
    consequences = { "log: replica-divergence", "store: members disagree" },
    cause = is_block_damaged,
  },
  {
    id = "flipped-sequence", title = "A member runs out of memory after a bit of a sequence number has flipped",
    symptoms = { "assertion: *out of memory*" },
    cause = is_loading_damaged_block,
  },
}
