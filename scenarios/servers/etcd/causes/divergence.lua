-- Conditions for bugs in which some members apply a write and others do not. That shows in three ways:
--
--   contents   Replies disagree about a key that the write changed.
--   numbering  One side is a revision ahead for each such write, so replies from the two sides disagree about any key.
--              This is ruled out once each side has acknowledged a put after one of the other side.
--   hashes     One of etcd's corruption checks compares the two sides.
local damage, evidence = require "causes.damage", require "causes.evidence"

local last, covers, is_write = evidence.last, evidence.covers, evidence.is_write

local causes = {}

-- Faultline reads every member's store soon after a write, unless a fault delays that.
local WINDOW = 15
local CHANGE_TIME = 7 -- etcd refuses a change of members for 5 s after the last one, and no client reads meanwhile.
local REPLY_CHECKERS = { history = true, monotone = true, durability = true, store = true, watch = true, lease = true }
local COMPACTED = "compact tree index%D*(%d+)"
local COMMIT_DELAY_MAX = 0.15 -- etcd commits its database every 100 ms.

---@param a string
---@param b string
---@return boolean is_possible false if these branches exclude each other
local function can_both_run(a, b)
  local at = 1
  while at <= #a and a:byte(at) == b:byte(at) do at = at + 1 end
  return not (a:sub(at, at):find "[sf]" and b:sub(at, at):find "[sf]")
end

---@param operations table[]
---@return table[] writes those that can run together with a read at a revision
local function writes_beside_reads(operations)
  local writes = {}
  for _, write in ipairs(operations) do
    for _, read in ipairs(is_write(write) and operations or {}) do
      if read.kind == "get" and read.revision > 0 and can_both_run(read.branch, write.branch) then
        writes[#writes + 1] = write
        break
      end
    end
  end
  return writes
end

---@param some table[]
---@param others table[]
---@return boolean
local function share_a_key(some, others)
  for _, a in ipairs(some) do
    for _, b in ipairs(others) do
      if covers(a, b.key) or covers(b, a.key) then return true end
    end
  end
  return false
end

---@param run table
---@param rejected table call
---@return table[] writes whose keys may differ between members
local function differing_writes(run, rejected)
  local differing = writes_beside_reads(rejected.operations)
  -- A later transaction that depends on such a key can spread the difference to the keys that it writes.
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    if call.time > rejected.time and share_a_key(call.operations or {}, differing) then
      for _, op in ipairs(call.operations) do
        if is_write(op) and op.branch ~= "" then differing[#differing + 1] = op end
      end
    end
  end
  return differing
end

---@param run table
---@param rejected table call
---@return boolean
local function shows_in_contents(run, rejected)
  local finding, differing, call = run.finding, differing_writes(run, rejected), evidence.failed_call(run)
  return finding.key and share_a_key({ finding }, differing)
    or finding.request == "txn" and call and share_a_key(call.operations or {}, differing)
end

---@param run table
---@param client? string
---@return boolean uses_proxy its replies may come from any member
local function uses_proxy(run, client)
  for _, reply in ipairs(client and run:select("receive stream", nil, client) or {}) do
    if not reply.from then return true end
  end
  return false
end

---@param run table
---@param member? string one side; nil if a proxy hides it
---@param since number
---@return boolean
local function shows_in_numbering(run, member, since)
  local own_put, other_put, is_level, is_not_ahead = math.huge, math.huge, false, false
  for _, reply in ipairs(evidence.accepted_puts(run, since)) do
    if reply.member == member then
      own_put, is_level = math.min(own_put, reply.time), is_level or other_put < reply.sent_at
    else
      other_put, is_not_ahead = math.min(other_put, reply.time), is_not_ahead or own_put < reply.sent_at
    end
  end
  if is_level and is_not_ahead then return false end
  -- A surplus revision contradicts the rejection itself, so it needs no reply from the rejecting side.
  local has_own, has_other = not member or run.finding.rule == "revision without a write", false
  for _, operation in ipairs(run.finding.witness) do
    local is_proxy = uses_proxy(run, operation.client)
    has_own = has_own or is_proxy or operation.member == member
    has_other = has_other or is_proxy or operation.member ~= member
  end
  return has_own and has_other
end

---@param run table
---@param since number
---@return table? commit the first by which two members have applied entries since then
local function second_members_commit(run, since)
  local one = evidence.first(run:select("commit"), since)
  for _, commit in ipairs(run:select("commit")) do
    if commit.time >= since and commit.machine ~= one.machine then return commit end
  end
end

---A member that joins a cluster of one applies the whole log, so the difference begins only then.
---@param run table
---@param call table a rejected transaction
---@return number
local function time_of_divergence(run, call)
  local commit = second_members_commit(run, call.time)
  local start = commit and evidence.first(run:select("start", nil, commit.machine), call.time)
  if not start or run:select("log", "applying snapshot", commit.machine)[1] then return call.reply.time end
  return commit.time
end

---A member replays the entries after the last write that its database has committed. It has no client waiting then
---either, and so may contradict itself.
---@param run table
---@param call table a rejected transaction
---@return boolean
local function was_replayed(run, call)
  local member = call.reply.member
  local restart = member and evidence.first(run:select("restart", nil, member), call.time)
  if not restart or restart.time - call.time >= WINDOW then return false end

  local death = last(run:select("power off", nil, member), restart.time)
  if not death or death.time < call.time then death = last(run:select("crash", nil, member), restart.time) end
  local put = evidence.accepted_puts(run, call.reply.time)[1]
  if not put or put.time > restart.time then return true end
  return death ~= nil and death.time >= put.time
    and evidence.running_time(run, member, put.time, death.time) <= COMMIT_DELAY_MAX
end

---@param run table
---@param call table a rejected transaction
---@return boolean has_diverged some member has applied it without a waiting client
local function has_diverged(run, call)
  local has_peers = second_members_commit(run, call.time) ~= nil
  return (has_peers or was_replayed(run, call)) and not evidence.is_tampered(run, nil, call.time)
end

---The rejecting member and the others each contradict a client, so no part of the cluster remains trustworthy.
---@param run table
---@param call table a transaction about which the members have diverged
---@param count integer of the requests that may have taken a revision on only some members
---@return boolean has_shown the finding compares replies of the two sides
local function shows_in_replies(run, call, count)
  local finding, member = run.finding, call.reply.member
  local has_replayed = was_replayed(run, call)
  if not REPLY_CHECKERS[finding.checker] then return false end

  -- A single member sends no message that would show its commits.
  local has_applied = evidence.first(run:select("commit", nil, finding.member), call.time)
    or (has_replayed and finding.member == member)
  if not (finding.proxied or has_applied) then return false end

  -- The transaction explains an early end only if it writes the lease's key.
  if finding.checker == "lease" then return shows_in_contents(run, call) end

  local gap = evidence.revisions_behind(finding)
  if gap and math.abs(gap) > count then return false end
  if shows_in_numbering(run, not has_replayed and member or nil, call.reply.time) then return true end
  local contradicts_itself = finding.member == finding.other_member and not finding.proxied
    and (finding.other_sent_at or finding.seen_at or 0) > call.reply.time and finding.checker == "durability"
  return not gap and not contradicts_itself and shows_in_contents(run, call)
end

-- A key that exists on only some members makes its deletion take a revision on only those.
---@param run table
---@param rejected table[] transactions
---@return integer
local function count_later_deletions(run, rejected)
  local differing, is_rejected, count = {}, {}, 0
  for _, call in ipairs(rejected) do
    is_rejected[call] = true
    for _, write in ipairs(writes_beside_reads(call.operations)) do table.insert(differing, write) end
  end

  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    local is_later = not call.reply or call.reply.unknown ~= 0 or call.reply.time > rejected[1].time
    for _, op in ipairs(call.operations or {}) do
      local may_differ = op.kind == "delete" and share_a_key({ op }, differing)
      if may_differ and is_later and not is_rejected[call] then count = count + 1 end
    end
  end
  return count
end

---@param run table
---@param call table a rejected transaction
---@return boolean
local function is_recent_divergence(run, call)
  local since, window = time_of_divergence(run, call), WINDOW
  for _, change in ipairs(run:select("invoke")) do
    local changes_members = change.request_name == "MemberAdd" or change.request_name == "MemberRemove"
    if changes_members and change.time >= since then window = window + CHANGE_TIME end
  end

  -- A checker may have to wait for further replies before it reports the one that is wrong.
  local shown_at = math.max(run.finding.returned_at or run.time, run.finding.other_returned_at or 0)
  return shown_at - since <= window
end

---The client had given up, so only the member's log shows the rejection.
---@param run table
---@param call table
---@return table? rejected a copy of the call, with that line as its reply
local function rejected_in_log(run, call)
  if call.reply and call.reply.unknown == 0 then return nil end

  for _, op in ipairs(call.operations) do
    if op.kind == "get" and op.revision > 0 then
      local pattern = "failed to apply request.*request_range:<[^>]* revision:" .. op.revision .. " .*required revision"
      local line = evidence.first(run:select("log", pattern), call.time)
      if line then
        return setmetatable({ reply = { time = line.time, member = line.machine, unknown = 0 } }, { __index = call })
      end
    end
  end
end

---A watch can show the difference before the rejection has reached its client, and etcd does not log that one.
---@param run table
---@param call table
---@return table? rejected a copy of the call, if its member has compacted the revision that it reads
local function rejected_in_flight(run, call)
  local member = run.finding.member
  if call.reply or call.machine ~= run.finding.client then return nil end

  local line = last(run:select("log", COMPACTED, member))
  for _, op in ipairs(line and call.operations or {}) do
    if op.kind == "get" and op.revision > 0 and op.revision < tonumber(line.text:match(COMPACTED)) then
      local reply = { time = math.max(line.time, call.time), member = member, unknown = 0 }
      return setmetatable({ reply = reply }, { __index = call })
    end
  end
end

-- The member that served the transaction rejected it, and the others applied its writes.
function causes.diverging_transaction(run)
  local rejected = {}
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    local status = call.reply and call.reply.status_name
    if writes_beside_reads(call.operations or {})[1] then
      local candidate = call
      if status ~= "compacted" and status ~= "future revision" then
        candidate = rejected_in_log(run, call) or rejected_in_flight(run, call)
      end
      if candidate and is_recent_divergence(run, candidate) then rejected[#rejected + 1] = candidate end
    end
  end
  if #rejected == 0 then return nil end

  local damages, count = {}, #rejected + count_later_deletions(run, rejected)
  for _, call in ipairs(rejected) do
    if has_diverged(run, call) then
      local mismatch = damage.first_mismatch(run, call.reply.time)
      if mismatch then return damage.cluster(mismatch.time) end
      if shows_in_replies(run, call, count) then return damage.cluster(call.time) end

      for _, write in ipairs(differing_writes(run, call)) do
        damages[#damages + 1] = { key = write.key, range_end = write.range_end, since = call.time }
      end
    end
  end
  return damages
end

---@param run table
---@param rejection table the line of a write that an alarm has rejected
---@param restart table of its member
---@return boolean has_stored the member's database had committed a later write, and with it a later index, by then
local function has_stored_later_write(run, rejection, restart)
  local member, death = restart.machine, 0
  for _, kind in ipairs { "crash", "power off", "stopped" } do
    death = math.max(death, (last(run:select(kind, nil, member), restart.time) or { time = 0 }).time)
  end

  local before = 0
  for _, call in ipairs(run:select("invoke")) do -- A request in flight may precede the rejected one in the log.
    local may_precede = call.time <= rejection.time and call.reply and call.reply.time <= death
    if may_precede then before = math.max(before, call.reply.revision) end
  end

  for _, reply in ipairs(run:select("return")) do
    local is_later = reply.member == member and reply.time > rejection.time and reply.time < death
    if is_later and reply.revision > before and evidence.running_time(run, member, reply.time, death) > 0.1 then
      return true
    end
  end
  return false
end

---@param finding table
---@param member string
---@param count integer of the writes that it has rejected
---@return boolean is_ahead the finding fits a member that has applied those writes after all
local function is_ahead(finding, member, count)
  local gap = evidence.revisions_behind(finding) or 0
  if math.abs(gap) > 2 * count then return false end -- A replayed put also lets a later deletion take a revision.

  local has_surplus = gap < 0 or finding.rule == "revision without a write"
  return finding.member == member and has_surplus or finding.other_member == member
end

-- The member rejected writes for lack of space, and had stored no later write when it restarted without the alarm. As
-- above, its revisions then contradict those that clients have seen.
function causes.rejected_write_replayed(run)
  if run.finding.checker == "watch" then return nil end -- A watch has the revisions of events, not the store's.

  for _, restart in ipairs(run:select("restart")) do
    local member = restart.machine
    local rejections = run:select("log", "failed to apply request.*no space", member)
    local clearing = last(run:select("log", "alarm disarmed", member), restart.time)
    local rejection = clearing and last(rejections, clearing.time)
    local is_recent = run.time - restart.time <= evidence.DORMANT_MAX
    if rejection and is_recent and is_ahead(run.finding, member, #rejections)
      and not has_stored_later_write(run, rejection, restart)
      and not evidence.is_tampered(run, nil, rejection.time) then
      return damage.cluster(restart.time)
    end
  end
  return false
end

-- The member joined after the forced restart, and lacks no more revisions than that discarded entries.
function causes.forced_cluster(run)
  local finding, line = run.finding, last(run:select("log", "discarding[%d ]* uncommitted WAL entries"))
  local joined = line and finding.member and run:select("log", nil, finding.member)[1]
  if not joined or joined.time <= line.time or finding.other_member ~= line.machine then return false end
  local discarded = tonumber(line.text:match "discarding (%d+)" or line.text:match 'discarded%-entries":(%d+)')
  local behind = evidence.revisions_behind(finding)
  return behind and behind <= discarded and evidence.is_first_sign(run, joined.time)
    and damage.cluster(joined.time)
end

return causes
