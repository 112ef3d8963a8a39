-- Conditions for false alarms of the corruption checks.
local evidence = require "causes.evidence"

local COMPACTION = "finished scheduled compaction"
-- A mismatch in the check that follows a compaction, by version.
local AFTER_COMPACTION = { 'hash mismatch.*"leader%-revision":(%d+)', 'failed compaction hash check","revision":(%d+)' }
local OLD_MISMATCH = "hash %d+ at revision (%d+) from member %x+, expected hash"
-- The leader's two hashes of its own store differ, without and with the zap logger.
local OWN_MISMATCH = { "mismatched hashes %d+ and %d+ for revision (%d+)", 'found hash mismatch","revision%-1":(%d+)' }
local TRANSIT_MAX = 0.05 -- Seconds that a hash takes to reach the member that compares it.

local causes = {}

---@param run table
---@param revision integer
---@return boolean has_key some key without a lease certainly existed at that revision
local function had_key(run, revision)
  local calls, put_at = run:select("invoke", { request_name = "Kv" }), {}
  for _, call in ipairs(calls) do
    local is_certain = call.reply and call.reply.status_name == "ok" and call.reply.revision <= revision
    for _, op in ipairs(call.operations or {}) do
      if is_certain and op.kind == "put" and op.branch == "" then put_at[op.key] = call.time end
    end
  end

  for _, call in ipairs(calls) do
    local is_known = call.reply and call.reply.unknown == 0
    local is_later = is_known and call.reply.status_name == "ok" and call.reply.revision > revision
    for _, op in ipairs(call.operations or {}) do
      for key, time in pairs(put_at) do
        local may_remove = (op.kind == "delete" or op.has_lease) and evidence.covers(op, key)
        if may_remove and not is_later and not (is_known and call.reply.time < time) then put_at[key] = nil end
      end
    end
  end
  return next(put_at) ~= nil
end

---@param run table
---@param member string
---@param revision integer|string
---@param time number
---@return boolean has_compacted the member's hash at that time was one of the compacted store
local function has_compacted(run, member, revision, time)
  for _, line in ipairs(run:select("log", COMPACTION, member)) do
    local compacted = tonumber(line.text:match(COMPACTION .. "%D*(%d+)"))
    if compacted >= tonumber(revision) and line.time <= time - TRANSIT_MAX then return true end
  end
  return false
end

---@param run table
---@param revision string
---@param time number
---@return boolean
local function was_compacting(run, revision, time)
  for _, pattern in ipairs { "compact tree index", "store.index: compact" } do
    for _, start in ipairs(run:select("log", pattern .. "%D*" .. revision .. "%f[%D]")) do
      if start.time < time and not has_compacted(run, start.machine, revision, time) then return true end
    end
  end
  return false
end

---@param run table
---@param revision integer|string
---@return table[]? lines of the members that have finished that compaction, if all have the same hash
local function agreed_results(run, revision)
  local results = run:select("log", COMPACTION .. "%D*" .. revision .. "%f[%D]")
  for _, line in ipairs(results) do
    if line.text:match '"hash":%d+' ~= results[1].text:match '"hash":%d+' then return nil end
  end
  return results
end

-- A compaction keeps the deletion at its revision, and stores its hash. A member that has not compacted there yet finds
-- nothing to keep.
---@param run table
---@param revision integer that was hashed
---@param time number of the mismatch
---@return boolean
local function meets_stored_hash(run, revision, time)
  local stored = (agreed_results(run, revision) or {})[1]
  if not stored or stored.time > time or had_key(run, revision) then return false end

  for _, start in ipairs(run:select("log", "^%$ etcd ")) do
    if start.machine ~= stored.machine and not has_compacted(run, start.machine, revision, time) then return true end
  end
  return false
end

-- The member refuses to start.
---@param run table
---@return boolean
local function fails_initial_check(run)
  for _, line in ipairs(run:select("log", "hash", run.finding.member)) do
    local revision, compacted = line.text:match "'s hash %d+ %(revision (%d+), peer .*, compact revision (%d+)%)"
    if line.text:find "found different hash values" then
      revision, compacted = line.text:match 'local%-member%-revision":(%d+),"local%-member%-compact%-revision":(%d+)'
    end
    if revision and evidence.is_recent(run, line, 1) and not had_key(run, tonumber(revision)) then
      return was_compacting(run, compacted, line.time) or meets_stored_hash(run, tonumber(revision), line.time)
    end
  end
  return false
end

-- The line does not say which revision was hashed. If its hash was a stored one, a peer has just compacted there.
---@param run table
---@param mismatch table
---@return boolean
local function fails_periodic_check(run, mismatch)
  local compacted = mismatch.text:match '"leader%-compact%-revision":(%d+)'
  local results = compacted and agreed_results(run, compacted)
  if results and results[2] and was_compacting(run, compacted, mismatch.time) then return true end

  local latest = evidence.last(run:select("log", COMPACTION), mismatch.time)
  local revision = latest and tonumber(latest.text:match(COMPACTION .. "%D*(%d+)"))
  return revision ~= nil and not has_compacted(run, mismatch.machine, revision, mismatch.time)
    and meets_stored_hash(run, revision, mismatch.time)
end

-- 3.4 stores no hash, and its line has the revision.
---@param run table
---@param mismatch table
---@return boolean
local function fails_old_periodic_check(run, mismatch)
  local latest = evidence.last(run:select("log", COMPACTION), mismatch.time)
  if not latest or had_key(run, tonumber(mismatch.text:match(OLD_MISMATCH))) then return false end

  local compacted = latest.text:match(COMPACTION .. "%D*(%d+)")
  for _, start in ipairs(run:select("log", "^%$ etcd ")) do
    if not has_compacted(run, start.machine, compacted, mismatch.time) then return true end
  end
  return false
end

-- The leader hashes its store before and after a read, and its compaction went on between the two.
---@param run table
---@param mismatch table
---@param revision integer
---@return boolean
local function fails_own_check(run, mismatch, revision)
  if had_key(run, revision) then return false end

  local member = mismatch.machine
  local ended = evidence.last(run:select("log", COMPACTION, member), mismatch.time)
  local begun = evidence.last(run:select("log", "compact tree index", member), mismatch.time)
  if begun and (not ended or ended.time < begun.time) then return true end
  return ended ~= nil and evidence.running_time(run, member, ended.time, mismatch.time) <= TRANSIT_MAX
end

-- A hash leaves out what a compaction deletes, unless there is no key to keep. An expectation must have failed on a
-- reply that shows the alarm.
function causes.hash_of_empty_store(run)
  if run.finding.checker == "assertion" then return fails_initial_check(run) end

  local shows_alarm = false
  for _, call in ipairs(run:select("invoke")) do
    if call.reply and call.reply.time == run.time then
      shows_alarm = shows_alarm or call.request_name == "Alarm" or call.reply.status_name == "corrupt cluster"
    end
  end
  if not shows_alarm then return false end

  local periodic = run:select("log", "hashes must match")[1]
  if periodic then return fails_periodic_check(run, periodic) end
  periodic = run:select("log", OLD_MISMATCH)[1]
  if periodic then return fails_old_periodic_check(run, periodic) end

  for _, pattern in ipairs(OWN_MISMATCH) do
    local line = run:select("log", pattern)[1]
    if line then return fails_own_check(run, line, tonumber(line.text:match(pattern))) end
  end

  for _, pattern in ipairs(AFTER_COMPACTION) do
    local line = run:select("log", pattern)[1]
    if line then return meets_stored_hash(run, tonumber(line.text:match(pattern)), line.time) end
  end
  return false
end

return causes
