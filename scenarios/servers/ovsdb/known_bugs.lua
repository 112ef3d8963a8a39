-- The findings of OVSDB whose causes README.md explains.

local REJECTION = "rejecting term %d+ < current term %d+ received in vote_request message from server (%x+)"
local RECENT = 30 -- The server limits the rate of that line.
local INSTALLED = "installed snapshot on server (%x+) +up to (%d+):(%d+)"
local ELECTED = "elected leader by (%d+)%+ of (%d+) servers"
local LOOP_GAP_MAX = 2 -- Seconds between two rejections, while a leader repeats its snapshot.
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

---@param run table
---@param id string a server's, as logs abbreviate it
---@return string? member
local function member_with_id(run, id)
  local pattern = "%(" .. id .. " at tcp:10%.0%.0%.(%d+):"
  local line = run:select("log", pattern)[1]
  return line and "m" .. line.text:match(pattern)
end

---A rejection is routine after any partition, because the rejecting member soon sends its own term to every server that
---it knows.
---@param run table
---@param rejection table the line
---@return table? first an earlier rejection of that candidate, if the member has never heard of it, and no election has
---succeeded since
local function first_unanswered(run, rejection)
  local member, id = rejection.machine, rejection.text:match(REJECTION)
  if run:select("log", "server " .. id .. " added to configuration", member)[1] then return nil end

  local election = table.remove(run:select("log", "elected leader by")) or { time = 0 }
  for _, earlier in ipairs(run:select("log", REJECTION, member)) do
    local is_between = earlier.time > election.time and earlier.time < rejection.time
    if is_between and earlier.text:match(REJECTION) == id then return earlier end
  end
end

---@type fun(run: table, member: string): boolean
local function is_absent(run, member) return (run.finding.absent or ""):find(member .. "%f[%D]") ~= nil end

---The two members cannot elect either of them. That stops the cluster if a turn or the audit has made them its quorum.
---@param run table
---@return table? damage
local function ignored_candidacy(run)
  if not run.finding.step then return nil end

  local function is_connected(member) return member and not is_absent(run, member) end

  for _, rejection in ipairs(run:select("log", REJECTION)) do
    local member, candidate = rejection.machine, member_with_id(run, rejection.text:match(REJECTION))
    local is_current = rejection.time > run.time - RECENT and is_connected(member) and is_connected(candidate)
    local first = is_current and first_unanswered(run, rejection)
    if first then return { cluster = true, since = first.time } end
  end
end

---After a snapshot, a follower's log must have the snapshot's last entry.
---@param run table
---@return table<string, number> since for each member that has acknowledged a snapshot, and still rejects that entry
local function members_without_snapshot(run)
  local since = {}
  for _, line in ipairs(run:select("log", INSTALLED)) do
    local id, term, index = line.text:match(INSTALLED)
    local member = member_with_id(run, id)
    local pattern = ("previous entry %s,%s not in local log %%(term mismatch%%)"):format(term, index)
    local rejection = member and not since[member] and last_until(run, "log", pattern, member, run.time)
    if rejection and rejection.time > math.max(line.time, run.time - LOOP_GAP_MAX) then since[member] = line.time end
  end
  return since
end

---Such a member counts for no commit, so the cluster stops if the others that it can reach are no quorum.
---@param run table
---@return table[]? damages
local function ignored_snapshots(run)
  local damages, latest = {}, 0
  local _, unavailable_count = (run.finding.absent or ""):gsub("m%d+", "")
  for member, since in pairs(members_without_snapshot(run)) do
    table.insert(damages, { member = member, since = since })
    latest = math.max(latest, since)
    if not is_absent(run, member) then unavailable_count = unavailable_count + 1 end
  end
  if not damages[1] then return nil end
  table.sort(damages, function(a, b) return a.member < b.member end)

  local election = table.remove(run:select("log", ELECTED))
  if election then
    local needed, voter_count = election.text:match(ELECTED)
    if voter_count - unavailable_count < tonumber(needed) then
      table.insert(damages, { cluster = true, since = latest })
    end
  end
  return damages
end

return {
  {
    id = "silent-rejection", title = "A candidate of an older term gets no reply, and so never learns the newer term",
    reproductions = { "silent-rejection.lua" },
    symptoms = { "progress: mN serves no write*" },
    scopes = { "cluster" }, cause = ignored_candidacy,
  },
  {
    id = "ignored-snapshot", title = "A follower ignores a snapshot that conflicts with its log, and never catches up",
    reproductions = { "ignored-snapshot.lua" },
    symptoms = { "progress: mN serves no write*", "expect: *a healed cluster removes a member*" },
    scopes = { "member", "cluster" }, cause = ignored_snapshots,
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
