-- Conditions for false alarms of the corruption checks.
local damage, evidence = require "causes.damage", require "causes.evidence"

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
---@return boolean has_compacted by that time, the member had finished a compaction at that revision or a later one
local function has_compacted(run, member, revision, time)
  for _, line in ipairs(run:select("log", COMPACTION, member)) do
    local compacted = tonumber(line.text:match(COMPACTION .. "%D*(%d+)"))
    if compacted >= tonumber(revision) and line.time <= time then return true end
  end
  return false
end

---A check may wait for seconds between hashing and comparing, so its line does not tell when the hashes were taken.
---@param run table
---@param mismatch table
---@return number time before which its check has hashed nothing
local function check_began(run, mismatch)
  if not mismatch.text:find '"msg"' then return mismatch.time - TRANSIT_MAX end -- 3.4 does not log the end of a check.

  local ends = run:select("log", "finished peer corruption check", mismatch.machine)
  local previous = evidence.last(ends, mismatch.time - 1e-9)
  return math.max(previous and previous.time or 0, evidence.started(run, mismatch.machine, mismatch.time))
end

---@param run table
---@param revision string
---@param mismatch table
---@return boolean was_compacting some member's compaction at that revision has overlapped the check
local function was_compacting(run, revision, mismatch)
  for _, pattern in ipairs { "compact tree index", "store.index: compact" } do
    for _, start in ipairs(run:select("log", pattern .. "%D*" .. revision .. "%f[%D]")) do
      local has_ended_before = has_compacted(run, start.machine, revision, check_began(run, mismatch))
      if start.time < mismatch.time and not has_ended_before then return true end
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
  return stored ~= nil and stored.time <= time and not had_key(run, revision)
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
      return was_compacting(run, compacted, line) or meets_stored_hash(run, tonumber(revision), line.time)
    end
  end
  return false
end

---@param run table
---@param from integer
---@param time number
---@return boolean may_be the store had no key at that revision, or at a later one that a client had seen by that time
local function may_have_been_empty(run, from, time)
  if not had_key(run, from) then return true end

  local is_tried = {}
  for _, reply in ipairs(run:select("return")) do
    if reply.time <= time and reply.revision > from and not is_tried[reply.revision] then
      if not had_key(run, reply.revision) then return true end
      is_tried[reply.revision] = true
    end
  end
  return false
end

-- The line does not say which revision was hashed. A follower that has compacted there answers with the hash that it
-- stored then, which tells the revision however late the leader compares.
---@param run table
---@param mismatch table
---@return boolean
local function fails_periodic_check(run, mismatch)
  local answer = mismatch.text:match '"follower%-hash":(%d+)'
  local stored = answer and evidence.last(run:select("log", COMPACTION .. '.*"hash":' .. answer .. "%D"), mismatch.time)
  if stored then
    local revision = tonumber(stored.text:match(COMPACTION .. "%D*(%d+)"))
    if agreed_results(run, revision) and not had_key(run, revision) then return true end
  end

  local compacted = mismatch.text:match '"follower%-compact%-revision":(%d+)'
  local results = compacted and agreed_results(run, compacted)
  return results and results[2] and was_compacting(run, compacted, mismatch)
    and may_have_been_empty(run, tonumber(compacted), mismatch.time) or false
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
    if not has_compacted(run, start.machine, compacted, check_began(run, mismatch)) then return true end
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
  if not ended then return false end
  return ended.time > check_began(run, mismatch)
    or evidence.running_time(run, member, ended.time, mismatch.time) <= TRANSIT_MAX
end

---@param run table
---@param mismatch table
---@return boolean
local function is_false_mismatch(run, mismatch)
  if mismatch.text:find "hashes must match" then return fails_periodic_check(run, mismatch) end
  if mismatch.text:find(OLD_MISMATCH) then return fails_old_periodic_check(run, mismatch) end

  for _, pattern in ipairs(OWN_MISMATCH) do
    local revision = mismatch.text:match(pattern)
    if revision then return fails_own_check(run, mismatch, tonumber(revision)) end
  end
  for _, pattern in ipairs(AFTER_COMPACTION) do
    local revision = mismatch.text:match(pattern)
    if revision then return meets_stored_hash(run, tonumber(revision), mismatch.time) end
  end
  return false
end

---@param run table
---@return table? mismatch the line of the check that has raised the corruption alarm, if that is still active
---@return table? alarm
local function accusation(run)
  local disarmed = evidence.last(run:select("log", "alarm disarmed.*CORRUPT"))
  local cleared = disarmed and disarmed.time or 0
  local since = cleared
  local mismatch
  repeat -- The check at a member's start ends that member, and raises no alarm.
    mismatch = damage.first_mismatch(run, since)
    since = mismatch and mismatch.time + 1e-9
  until not (mismatch and (mismatch.text:find "found different hash values" or mismatch.text:find "'s hash %d+ "))
  if not mismatch or evidence.is_tampered(run, nil, 0) then return end

  local alarm = evidence.first(run:select("log", "alarm raised.*CORRUPT"), cleared) -- It may precede the line.
    or evidence.first(run:select("log", "alarm CORRUPT raised"), cleared)
  return alarm and mismatch, alarm
end

-- A hash leaves out what a compaction deletes, unless there is no key to keep.
function causes.hash_of_empty_store(run)
  local mismatch, alarm = accusation(run)
  if mismatch and is_false_mismatch(run, mismatch) then return damage.cluster(alarm.time) end

  local has_exited = run.finding.checker == "assertion" and run.finding.member
  return has_exited and fails_initial_check(run) and damage.process(run) or nil
end

-- A process has cached a hash for revision 0. Either it has accused others with that, or the audit has got it.
function causes.cached_hash_of_revision_zero(run)
  local mismatch, alarm = accusation(run)
  local NO_COMPACTION = 'from follower must be less.*"leader%-compact%-revision":%-1'
  local has_no_compaction = mismatch and mismatch.text:find(NO_COMPACTION)
  local is_about_hashes = (run.finding.message or ""):find "agree on their hashes"
  for _, cached in ipairs(run:select("log", 'storing new hash.*"revision":0,')) do
    if has_no_compaction and mismatch.machine == cached.machine and cached.time <= mismatch.time then
      return damage.cluster(alarm.time)
    end
    if is_about_hashes and cached.time >= evidence.started(run, cached.machine) then return damage.cluster(run.time) end
  end
end

return causes
