-- The findings of OVSDB whose causes README.md explains.

local RECENT = 30 -- The server limits the rate of this line.
local CRASH_DELAY = 1 -- Seconds between a request and the crash that it causes, on a slow machine.
local STATUS_AGE_MAX = 5 -- Seconds; the driver's list of voters prints a member's status.

---@param run table
---@param kind string
---@param pattern string?
---@param member string
---@param time number
---@return table? event the member's last one until that time
local function last_until(run, kind, pattern, member, time)
  local found
  for _, event in ipairs(run:select(kind, pattern, member)) do
    if event.time <= time then found = event end
  end
  return found
end

---The crash came with a compaction, and the member last said that it was joining, or has never served since.
---@param run table
---@return boolean
local function has_compacted_while_joining(run)
  local member = run.finding.member or run.machine
  local request = last_until(run, "log", "compacting kv database by user request", member, run.time)
  if not request or run.time - request.time > CRASH_DELAY then return false end

  local status = last_until(run, "log", "^Status: ", member, run.time)
  if status and status.text:find "joining cluster" and run.time - status.time < STATUS_AGE_MAX then return true end

  local join = last_until(run, "log", "^%$ start%.sh %S+ tcp:", member, run.time)
  for _, reply in ipairs(join and run:select("return", { status_name = "ok" }) or {}) do
    if reply.member == member and reply.time > join.time then return false end
  end
  return join ~= nil
end

---The member could not append an entry, and has not written a snapshot since, which would have closed the gap.
---@param run table
---@return boolean
local function has_gap_after_failed_append(run)
  local member = run.finding.member or run.machine
  local failure = last_until(run, "log", "I/O error: kv.db: write failed", member, run.time)
  local snapshot = last_until(run, "disk done", "^rename .*kv%.db", member, run.time)
  return failure ~= nil and not (snapshot and snapshot.time > failure.time and snapshot.status == 0)
end

---@param run table
---@param time number
---@return boolean is_pending a write of the finding's key had been sent by then, and had not been answered
local function is_write_pending(run, time)
  local returned_at = {}
  for _, reply in ipairs(run:select("return")) do returned_at[reply.machine .. " " .. reply.call] = reply.time end

  for _, call in ipairs(run:select("invoke")) do
    local is_open = call.time <= time and (returned_at[call.machine .. " " .. call.call] or math.huge) > time
    for _, operation in ipairs(is_open and call.operations or {}) do
      if operation.kind == "put" and operation.key == run.finding.key then return true end
    end
  end
  return false
end

---A member was killed while the finding's write was pending. It restarted, synced nothing, and lost a part of its log.
---@param run table
---@return boolean
local function has_lost_unsynced_start(run)
  for _, loss in ipairs(run:select("disk lost", "/kv%.db ")) do
    local crash = last_until(run, "crash", nil, loss.machine, loss.time)
    local sync = last_until(run, "disk done", "^fsync .*kv%.db", loss.machine, loss.time)
    local is_unsynced = crash ~= nil and (sync == nil or sync.time <= crash.time)
    if is_unsynced and is_write_pending(run, crash.time) then return true end
  end
  return false
end

return {
  {
    id = "silent-rejection", title = "A candidate of an older term gets no reply, and so never learns the newer term",
    reproductions = { "silent-rejection.lua" },
    symptoms = { "progress: mN serves no write*" },
    cause = function(run)
      local pattern = "rejecting term %d+ < current term %d+ received in vote_request"
      local rejection = table.remove(run:select("log", pattern))
      return rejection ~= nil and rejection.time > run.time - RECENT
    end,
  },
  {
    id = "compaction-while-joining", title = "A member that is told to compact while it joins crashes",
    reproductions = { "compaction-while-joining.lua" },
    symptoms = { "assertion: mN exited unexpectedly: signal 11*" },
    cause = has_compacted_while_joining,
  },
  {
    id = "failed-append", title = "A follower keeps an entry that it could not write, and cannot start later",
    reproductions = { "failed-append.lua" },
    symptoms = {
      "assertion: *record N with index N skips past expected index N",
      "assertion: *record N advances commit index to N but last log index is N",
    },
    cause = has_gap_after_failed_append,
  },
  {
    id = "unsynced-start", title = "A restarted follower acknowledges entries that it has never synced",
    reproductions = { "unsynced-start.lua" },
    symptoms = { "store: members disagree", "durability: acknowledged write lost" },
    cause = has_lost_unsynced_start,
  },
}
