-- Conditions for bugs in the store and its watches.
local damage, evidence, leaders = require "causes.damage", require "causes.evidence", require "causes.leaders"

local last, logged = evidence.last, evidence.logged

local causes = {}

-- The deposed leader got the acknowledgement of a heartbeat that it had sent before the read began. The read misses
-- only what clients have seen since the successor's election. For a broken rule, the checker has seen whether an older
-- read was queued again behind this very one.
function causes.late_read_confirmation(run)
  if run.finding.rule ~= "stale read" then return run.finding.has_repeated_read end
  local sent, is_older = run.finding.sent_at, {}
  local leader = leaders.stale(run, run.finding.member, sent + 0.001)
  if not leader then return false end
  local _, successor = leaders.lost_election(run, leader, sent + 0.001)
  for _, reply in ipairs(run:select("return")) do
    if reply.time < successor.time and reply.revision > (run.finding.revision or math.huge) then return false end
  end
  for _, heartbeat in ipairs(run:select("send", { message_name = "MsgHeartbeat" }, leader)) do
    if heartbeat.context and heartbeat.time < sent then is_older[heartbeat.context] = true end
  end
  for _, reply in ipairs(run:select("receive", { message_name = "MsgHeartbeatResp" }, leader)) do
    if reply.context and is_older[reply.context] and reply.time >= sent then return true end
  end
end

---@param run table
---@param revision? integer
---@param step string
---@return table? line in which the finding's member logged that step of a compaction at that revision
local function compaction(run, revision, step)
  return revision and last(run:select("log", step .. "%D*" .. revision .. "%f[%D]", run.finding.member))
end

local COMPACTION, RESUMED = "finished scheduled compaction", "resume scheduled compaction"
local SENDER = "(*serverWatchStream).sendLoop"
local COMPACTION_STARTS = { "store.index: compact", "compact tree index" } -- Without and with the zap logger.
local RESTORED = "restore[d last]* compact"

---@param run table
---@param revision integer
---@return boolean is_taken an acknowledged put has made that revision
local function is_of_acknowledged_put(run, revision)
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    local op, reply = (call.operations or {})[1], call.reply
    local is_put = op and op.kind == "put" and op.branch == ""
    if is_put and reply and reply.status_name == "ok" and reply.revision == revision then return true end
  end
  return false
end

-- A call of unknown outcome can take effect at any later time, unless the revision is another call's.
---@param run table
---@param call table
---@param revision integer
---@return boolean
local function wrote(run, call, revision)
  if not call.reply then return false end
  if call.reply.unknown == 0 then return call.reply.revision == revision end
  for _, reply in ipairs(run:select("return")) do
    if reply.revision >= revision then return reply.time > call.time and not is_of_acknowledged_put(run, revision) end
  end
  return false
end

---@param run table
---@param revision integer
---@param key? string nil for any
---@return "put"|"delete"|nil kind of the last write, if that revision's transaction put the key and deleted from it on
local function last_of_rewrite(run, revision, key)
  local guess
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    local operations = call.operations or {}
    for i, put in ipairs(operations) do
      for j, delete in ipairs(put.kind == "put" and put.key == (key or put.key) and operations or {}) do
        if delete.kind == "delete" and delete.range_end == "\0" and delete.key <= put.key
          and delete.branch == put.branch and wrote(run, call, revision) then
          local kind = i > j and "put" or "delete"
          if call.reply.unknown == 0 then return kind end
          guess = guess or kind
        end
      end
    end
  end
  return guess
end

---@param run table
---@param revision integer
---@return table[] damages the keys that the revision's transaction deleted and then put
local function recreated_keys(run, revision)
  local damages, is_tried = {}, {}
  local compacted = last(run:select("log", "compact tree index%D*" .. revision .. "%f[%D]")) or { time = run.time }
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    for _, op in ipairs(call.operations or {}) do
      if op.kind == "put" and op.branch ~= "" and not is_tried[op.key] then
        is_tried[op.key] = true
        if last_of_rewrite(run, revision, op.key) == "put" then
          damages[#damages + 1] = { key = op.key, since = compacted.time }
        end
      end
    end
  end
  return damages
end

-- After a restart the key is absent. Before one, a read of the key ends the process, which logs only the revision.
function causes.recreated_key_compacted(run)
  local finding = run.finding
  local fatal = logged(run, finding.member, "range failed to find revision pair.*revision%-main")
  if fatal then
    local revision = tonumber(fatal.text:match '"revision%-main":(%d+)')
    local damages = compaction(run, revision, "compact tree index") and recreated_keys(run, revision) or {}
    if damages[1] then table.insert(damages, 1, damage.process(run)) end
    return damages
  end

  local revision = finding.absent == true and finding.other_mod_revision
  return compaction(run, revision, COMPACTION) and recreated_keys(run, revision) or nil
end

---A client's reply can precede Faultline's own poll.
---@param run table
---@param member string
---@param since number
---@return integer? revision the first one that the member showed from that time on
local function first_revision(run, member, since)
  local first = evidence.first(run:select("applied", nil, member), since)
  for _, reply in ipairs(run:select("return", { member = member })) do
    local is_earlier = not first or reply.time < first.time
    if reply.revision > 0 and reply.time >= since and is_earlier then first = reply end
  end
  return first and first.revision
end

---@param run table
---@param member string
---@return number? time at which it resumed a compaction, if it then had a lower revision than the compacted one
local function resumed_behind(run, member)
  local finding = run.finding
  for _, line in ipairs(run:select("log", RESUMED, member)) do
    local compacted = tonumber(line.text:match(RESUMED .. "%D*(%d+)"))
    local shown = first_revision(run, member, line.time)
    local is_in_finding = finding.member == member and finding.expected_revision == compacted
      and evidence.is_first_sign(run, line.time)
    if is_in_finding or shown and shown < compacted then return line.time end
  end
end

function causes.compaction_loses_revision(run) return damage.stores(run, resumed_behind) end

-- The checker has this rule for keys-only reads alone, and uses it only if everything else in the reply is right.
function causes.keys_only_read(run) return run.finding.rule == "keys-only read omits the lease" end

---@param finding table
---@return boolean is_watched the event's key is in the watch's range
local function is_watched(finding)
  return evidence.covers({ key = finding.watch_key, range_end = finding.range_end }, finding.key)
end

---@param finding table
---@return boolean
local function is_before_start(finding)
  return finding.revision < math.max(finding.requested_revision, finding.start_revision)
end

---@param run table
---@return boolean has_restored the member installed a snapshot while the watch was open
local function has_restored(run)
  local line = logged(run, run.finding.member, "restor%a+ mvcc store")
  return is_watched(run.finding) and evidence.is_recent(run, line, evidence.DORMANT_MAX)
    and line.time >= run.finding.sent_at
end

---@param run table
---@return boolean may_be a stream's queue has 128 places, and its messages have reached the client since
local function may_have_been_full(run)
  local MESSAGES_MIN = 100 -- The messages of a canceled watch are dropped.
  local finding, count = run.finding, 0
  if finding.proxied or not finding.client:find "^c%d" then return true end -- The run does not show their streams.
  for _, message in ipairs(run:select("receive stream", "receives Watch", finding.client)) do
    if message.time >= finding.sent_at then count = count + 1 end
  end
  if count >= MESSAGES_MIN then return true end

  -- Nothing leaves the queue while its sender is held, and the client may cancel any number of watches meanwhile.
  for _, hold in ipairs(run:holds(finding.member, SENDER)) do
    if hold.time >= finding.sent_at and count >= MESSAGES_MIN // 2 then return true end
  end
  return false
end

-- A compaction affects only a watch that reads from the database. A watch does so from its start, after its queue was
-- full, and after a snapshot.
---@param run table
---@param step string
---@return table? line if the watch went on from the missed event's revision, and a compaction ended there
local function compacted_start(run, step)
  local finding = run.finding
  local line = compaction(run, finding.revision, step)
  if not line and compaction(run, finding.revision, RESTORED) then -- A snapshot has brought it from another member.
    line = last(run:select("log", step .. "%D*" .. finding.revision .. "%f[%D]"))
  end
  local is_first = finding.start_revision == finding.revision or finding.requested_revision == finding.revision
  if line and (is_first or may_have_been_full(run) or has_restored(run)) then return line end
end

-- A compaction deletes in batches, so the deletion can be gone long before the end.
function causes.compacted_delete(run)
  if run.finding.event ~= "delete" then return false end
  for _, step in ipairs { COMPACTION, table.unpack(COMPACTION_STARTS) } do
    if compacted_start(run, step) then return true end
  end
  return false
end

function causes.compacted_delete_after_crash(run)
  return run.finding.event == "delete" and compacted_start(run, RESUMED)
end

function causes.superseded_event_compacted(run)
  return compacted_start(run, COMPACTION) and last_of_rewrite(run, run.finding.revision, run.finding.key)
end

-- Seconds. etcd serves the watches that are behind every 100 ms, and the rest is for the network.
local CATCH_UP_MAX = 2
local SAME_BURST = 0.02 -- Seconds between messages that a member sends one right after the other.

-- The periodic notifications wait for a watch to catch up. The checker knows whether this watch has asked for one.
function causes.requested_progress(run)
  local finding = run.finding
  if not finding.progress_requested then return false end
  if finding.rule ~= "current watch canceled" then return true end

  -- Only a notification made the watch seem current. It had begun in the past, and had little time to catch up.
  local began_in_past = finding.requested_revision > 0 and finding.requested_revision <= finding.covered_revision
  return began_in_past and finding.covered_revision > finding.last_revision
    and evidence.running_time(run, finding.member, finding.sent_at, run.time) <= CATCH_UP_MAX
end

-- The stream's sender was held, in whichever function, when the client asked for the watch. A notification has
-- reached that watch before any event.
function causes.progress_before_creation(run)
  local finding = run.finding
  if not (run.has_symptom and finding.progress_requested) or finding.last_revision ~= 0 then return false end

  for _, hold in ipairs(run:holds(finding.member, SENDER)) do
    if hold.time <= finding.sent_at + SAME_BURST and finding.sent_at <= hold.time + hold.span then return true end
  end
  return false
end

-- A member has refused the proxy a watch of this range. The proxy merges other watches of the range into that one.
function causes.refusal_hidden_by_proxy(run)
  local finding = run.finding
  if not (run.has_symptom and finding.proxy_refused_at) then return nil end
  return { watch = finding.watch, client = finding.client, since = finding.proxy_refused_at }
end

-- Both watches were behind in the same round of 100 ms, on a member that had never compacted. The rest of the margin
-- is for the network.
function causes.negative_watch(run)
  local finding = run.finding
  if not (finding.event and finding.negative_watch_at) or finding.requested_revision <= 0 then return false end
  local compacted = evidence.last(run:select("log", COMPACTION, finding.member), finding.negative_watch_at)
  local from = math.min(finding.sent_at, finding.negative_watch_at)
  local to = math.max(finding.sent_at, finding.negative_watch_at)
  return not compacted and evidence.running_time(run, finding.member, from, to) <= 0.3
end

---@param run table
---@return boolean is_compacting the finding's member has begun a compaction, and has not finished it
local function is_still_compacting(run)
  local member = run.finding.member
  for _, step in ipairs(COMPACTION_STARTS) do
    local start = last(run:select("log", step, member))
    if start and not evidence.first(run:select("log", COMPACTION, member), start.time) then return true end
  end
  return false
end

-- The member had compacted the missed revision, and could not queue the watch's cancellation.
function causes.compaction_overtakes_watch(run)
  local finding = run.finding
  if not finding.event then return false end -- A stalled watch may owe only its confirmation.
  if causes.compacted_delete(run) or not may_have_been_full(run) then return false end

  for _, line in ipairs(run:select("log", COMPACTION, finding.member)) do
    local has_overtaken = tonumber(line.text:match(COMPACTION .. "%D*(%d+)")) > finding.revision
    local since = math.max(line.time, finding.sent_at)
    if has_overtaken and evidence.running_time(run, finding.member, since, run.time) <= evidence.DORMANT_MAX then
      return true
    end
  end

  -- A compaction counts from its entry on. Its work, its log line and its reply may wait behind an earlier one.
  for _, call in ipairs(run:select("invoke", { request_name = "Compact" })) do
    local status = call.reply and call.reply.unknown == 0 and call.reply.status_name
    local is_accepted = status == "ok" or status == "compacted"
    local is_queued = not status and is_still_compacting(run)
    local is_recent = evidence.running_time(run, finding.member, call.time, run.time) <= evidence.DORMANT_MAX
    if (call.compact_revision or 0) > finding.revision and is_recent and (is_accepted or is_queued) then
      return true
    end
  end
  return false
end

function causes.watch_after_snapshot(run) return not is_before_start(run.finding) and has_restored(run) end

function causes.future_watch_after_snapshot(run)
  local has_event = run.finding.event and run.finding.key and run.finding.revision
  return has_event and is_before_start(run.finding) and has_restored(run)
end

-- Nothing shows that the member had applied the write before the client asked for the watch.
function causes.write_during_watch_creation(run)
  local finding = run.finding
  if finding.requested_revision ~= 0 or finding.revision >= finding.start_revision or not is_watched(finding) then
    return false
  end
  for _, reply in ipairs(run:select("return", { member = finding.member })) do
    if reply.time < finding.sent_at and reply.revision >= finding.revision then return false end
  end
  return true
end

-- The watch runs before its options are recorded, and its confirmation follows that. The events from between those
-- steps wait for the confirmation, and arrive with it.
function causes.event_before_watch_options(run)
  local finding, creation = run.finding, run.finding.witness[2]
  if finding.proxied or not (creation and creation.returned_at and is_watched(finding)) then return false end
  return evidence.running_time(run, finding.member, creation.returned_at, run.time) <= SAME_BURST
end

-- etcd takes a transaction for serializable if none of its operations says otherwise. The rule itself has seen the
-- request, so only damage to the member's data remains to be excluded.
function causes.comparison_without_quorum(run)
  return not evidence.is_tampered(run, run.finding.member, 0)
end

return causes
