-- Conditions for bugs in the store and its watches.
local evidence = require "causes.evidence"

local last, started, logged = evidence.last, evidence.started, evidence.logged
local subject, names, is_write = evidence.subject, evidence.names, evidence.is_write
local stale_leader = evidence.stale_leader

local causes = {}

---@param a string
---@param b string
---@return boolean is_possible false if these branches exclude each other
local function can_both_run(a, b)
  local at = 1
  while at <= #a and a:byte(at) == b:byte(at) do at = at + 1 end
  return not (a:sub(at, at):find "[sf]" and b:sub(at, at):find "[sf]")
end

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

-- A call of unknown outcome counts if the revision first appeared during it, or within a second of its end.
---@param run table
---@param call table
---@param revision integer
---@return boolean
local function wrote(run, call, revision)
  if not call.reply then return false end
  if not call.reply.text:find "outcome unknown" then return call.reply.revision == revision end
  for _, reply in ipairs(run:select("return")) do
    if reply.revision >= revision then return reply.time > call.time and reply.time < call.reply.time + 1 end
  end
  return false
end

---@param run table
---@param revision? string
---@param key? string nil for any
---@return "put"|"delete"|nil kind of the last write, if that revision's transaction put the key and deleted from it on
local function last_of_rewrite(run, revision, key)
  for _, call in ipairs(run:select("invoke", "^txn")) do
    local operations = revision and wrote(run, call, tonumber(revision)) and call.operations or {}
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

return causes
