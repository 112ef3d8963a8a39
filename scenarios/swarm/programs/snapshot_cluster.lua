-- A cluster whose snapshots are under test: its keys, the members that it has left behind, and the boot that leads it
-- to just before a compaction. programs/snapshots.lua has what each seed then does.

local audits = require "audits"
local compaction = require "programs.compaction"
local compaction_requests = require "programs.compaction_requests"
local compaction_search = require "programs.compaction_search"
local kit = require "toolkit"
local passage = require "paths.passage"
local quorums = require "programs.quorums"

local LARGE_COUNT = 10 -- Their snapshot needs several chunks on most servers.
local OVERWRITE_COUNT = 10 * LARGE_COUNT -- These values outweigh a few snapshots.
local WAVE = 8 -- So many writes are in flight, each to a key of its own.
-- The boot ends so many writes before the next compaction. Elections and probes add entries that it does not count.
local MARGIN_MIN, MARGIN_MAX = 2 * WAVE, 12 * WAVE
-- Some servers write or send their whole log with each entry, so writing also ends after so many bytes.
local BYTES_MAX = 1024*MiB
local FEW_WRITES = 150
local REQUEST_INTERVAL = 50 -- Writes between two requests for a compaction, if the driver has those.
local TIMER_MAX = offers("crash") and 30*s or 1*s -- Other servers look at their logs only now and then.
local READ_PATIENCE_ELECTIONS, READ_PATIENCE_MIN = 32, 32*s -- Just over what the checker `progress` allows.
local MESSAGES_PER_ENTRY_MAX = 40

---@class swarm.snapshot_cluster
---@field c faultline.cluster
---@field quorums swarm.quorums
---@field compaction swarm.compaction
---@field has_spare boolean a minority can stay away
---@field holders faultline.member[] a bare quorum with all writes, or else the whole cluster
---@field behind faultline.member[] the others
---@field absences faultline.fault[]
---@field value_size integer of the large values
---@field state_bytes integer of them all
---@field write_count integer
---@field requested_at integer the write count at the last request for a compaction
---@field interval? integer writes between two compactions; nil if none was seen
---@field compacted_at? integer the write count at the last one that the boot has seen
---@field margin? integer the boot has ended so many writes before the next one
---@field sign? "step"|"log"|"count" what tells of the next one: a rare step, a log that loses entries, or nothing
---@field why_untested? string without an interval
---@field has_missed_interval? boolean with the sign "count", those who are behind need a snapshot already
---@field backlog? integer the most entries that a member lacks, if that is known
---@field absence? string what those who were behind have missed, for a finding
---@field has_caught_up? boolean those who were behind have served in the last catch-up
---@field catch_up_bytes? integer all that the network has carried until then
---@field steps table<string, string[]> of a compaction and of a catch-up
---@field kinds swarm.path_state the keys and leases of paths/kinds.lua
---@field reader? faultline.client
---@field has_struck? boolean a fault has just interrupted the writes
---@field is_stuck? boolean the script must end, so that the final checks tell the cause
local cluster = { BYTES_MAX = BYTES_MAX, FEW_WRITES = FEW_WRITES, MARGIN_MIN = MARGIN_MIN, TIMER_MAX = TIMER_MAX }
cluster.__index = cluster

-- --- writes ---

-- Random digits keep a compressed snapshot large.
---@type fun(size: integer): string
local function large_value(size)
  local parts = { unique_value() }
  for i = 2, size // 7 do parts[i] = ("%07x"):format(random(0, 0xfffffff)) end
  return table.concat(parts)
end

---@param members faultline.member[]
function cluster:require_service(members)
  if self.has_spare then
    self.quorums.leader = self.c:turn(members) or nil
  else
    self.quorums.leader = audits.recovers(self.c) and (self.c:leader() or members[1]) or nil
  end
  self.is_stuck = self.is_stuck or not self.quorums.leader
end

-- A write would repair a server whose reads need an entry in its log, so none is sent until the read succeeds.
---@param members faultline.member[]
function cluster:require_read(members)
  local leader = self.quorums.leader
  if self.is_stuck or not leader.alive or self.quorums:send(leader, "get", "changed"):await() ~= false then return end

  if self.has_spare or #self.c == 1 and offers("failover") and not offers("native") then
    local options = { read = "changed", idle = true, context = "no further write was sent" }
    self.is_stuck = not self.c:turn(members, options)
  else
    self.reader = self.reader or self.c:client { timeout = E }
    kit.await(math.max(READ_PATIENCE_ELECTIONS * E, READ_PATIENCE_MIN), function()
      sleep(E / 2)
      return self.reader:get("changed") ~= false
    end)
  end
end

-- The holders then behave like a server with a low threshold, so that all cases run unchanged.
function cluster:maybe_request_compaction()
  if not offers("compact") or self.write_count < self.requested_at + REQUEST_INTERVAL then return end
  self.requested_at = self.write_count - self.write_count % REQUEST_INTERVAL
  for _, m in ipairs(self.holders) do compaction_requests.send(m) end
end

---@param key string
---@param value? string nil deletes the key
---@return faultline.handle
function cluster:send(key, value)
  self.write_count = self.write_count + 1
  self:maybe_request_compaction()
  if not kit.has(self.quorums.keys, key) then table.insert(self.quorums.keys, key) end
  if not value then return self.quorums:send(self.quorums.leader, "delete", key) end
  return self.quorums:send(self.quorums.leader, "put", key, value)
end

-- The final reads fetch every key from every member, so only ever fewer waves add a key that stays.
---@param members faultline.member[]
---@param limit integer
---@param is_done? fun(): any
function cluster:fill(members, limit, is_done)
  local last, wave = self.write_count + limit, 0
  while self.write_count < last and not (self.is_stuck or is_done and is_done()) do
    local handles, has_failed = {}, false
    wave = wave + 1
    for slot = 1, math.min(WAVE, last - self.write_count) do
      local stays = slot == 1 and wave & (wave - 1) == 0
      handles[slot] = self:send(stays and "kept" .. self.write_count or "filler" .. slot, unique_value())
    end

    for _, handle in ipairs(handles) do
      while not (handle.done or self.has_struck) do sleep(self.quorums.round_trip + E / 200) end
      has_failed = has_failed or not (handle.done and handle.value)
    end
    if has_failed and not self.has_struck then self:require_service(members) end
  end
end

-- A snapshot must replace the state of a member that is behind, and not only add to it. Several chunks change.
---@param generation integer
function cluster:change_old_keys(generation)
  if self.is_stuck then return end
  self:send("changed", unique_value()):await()
  for number = 1, LARGE_COUNT, 3 do self:send("large" .. number, large_value(self.value_size)):await() end
  if offers("delete") then self:send("deleted" .. generation):await() end

  local earlier_count = self.kinds.write_count
  passage.change(self.kinds, self.quorums.leader)
  self.write_count = self.write_count + self.kinds.write_count - earlier_count
end

-- Only the log keeps these values. A hexadecimal digit has half a byte that no compression can save.
---@return integer random_bytes of the acknowledged values
function cluster:overwrite_one_key()
  local random_bytes = 0
  for _ = 1, OVERWRITE_COUNT do
    if self.is_stuck then break end
    if self:send("filler1", large_value(self.value_size)):await() then
      random_bytes = random_bytes + (self.value_size // 7 - 1) * 7 // 2
    else
      self:require_service(self.holders)
    end
  end
  return random_bytes
end

---@return integer
function cluster:bytes_so_far()
  local cost = self.c:cost()
  return cost.bytes + cost.disk_bytes
end

-- Pauses once early, so that a server with a timer and a low threshold needs only few writes.
---@param members faultline.member[]
---@param has_compacted fun(): any
function cluster:fill_until(members, has_compacted)
  local bytes_max = self:bytes_so_far() + BYTES_MAX
  for _, count in ipairs { FEW_WRITES, 2 * self.interval } do
    self:fill(members, count, function() return has_compacted() or self:bytes_so_far() > bytes_max end)
    kit.await(TIMER_MAX, has_compacted)
  end
end

-- Reads, and then writes until all these members have begun a compaction. Only the leader may ever take one.
---@param members faultline.member[]
---@param lists table<faultline.member, swarm.disk_steps> which are being watched
---@return boolean has_lost_entries
function cluster:finish_compaction(members, lists)
  local logs = self.compaction.logs
  sleep(E / 2)
  local has_lost_entries = logs:have_lost_entries(members)
  self:require_read(members)

  self:fill(members, WAVE, function()
    for _, m in ipairs(members) do
      if #lists[m].with_side_files == 0 then return false end
    end
    return true
  end)
  self:fill(members, 1)
  sleep(E / 10)
  return has_lost_entries or logs:have_lost_entries(members)
end

-- Returns a test of whether one of these members has begun a compaction since this call. The caller stops the watch.
---@param members faultline.member[]
---@return fun(): boolean
---@return table<faultline.member, swarm.disk_steps>
function cluster:watch_for_compaction(members)
  local has_step = false
  local lists = self.compaction:watch(members, function() has_step = true end)
  if self.sign == "step" then return function() return has_step end, lists end

  self.compaction.logs:reset()
  return function() return self.compaction.logs:have_lost_entries(members) end, lists
end

---@param members faultline.member[]
function cluster:write_past_compaction(members)
  if self.sign == "count" then
    if not self.has_missed_interval then self:fill(members, self.interval) end
    self.has_missed_interval = false
    sleep(E / 2)
    return self:require_read(members)
  end

  local has_compacted, lists = self:watch_for_compaction(members)
  self:fill_until(members, has_compacted)
  self:finish_compaction(members, lists)
  self.compaction:stop()
end

-- --- absent members ---

-- A member that is down costs its leader less than one that is silent.
---@param members faultline.member[]
---@param kind? string of the fault
function cluster:leave_behind(members, kind)
  self.behind, self.holders = members, kit.others(self.c:members(), table.unpack(members))
  for _, m in ipairs(members) do
    local fault = self.c:inject(kind or self.c:tolerates("crash") and "crash" or "isolate", { on = m })
    self.absences[#self.absences + 1] = fault or nil
  end
end

function cluster:leave_minority_behind()
  self.holders = self.c:members()
  self:leave_behind(self:draw_minority())
end

function cluster:end_absences()
  for _, fault in ipairs(self.absences) do fault:undo() end
  self.absences = {}
end

-- The members that are behind run again, but reach no peer yet: the steps of a start are not those of a catch-up.
function cluster:wake()
  self.c:turn(self.holders, { steps = 0 })
  self:end_absences()
  sleep(E / 4)
end

-- Many servers keep entries in memory beside a snapshot. After a restart, they must send the snapshot itself.
function cluster:forget_entries()
  if self.is_stuck or not self.c:tolerates("crash_all") then return end
  kit.crash(self.holders)
  kit.revive(self.holders)
  self:require_service(self.holders)
end

-- Offers each member a write.
---@param members faultline.member[]
---@param within number
---@return boolean? has_served nil if one of them is down
function cluster:probe(members, within)
  local handles = {}
  for i, m in ipairs(members) do
    if not m.alive then return nil end
    handles[i] = self.quorums:send(m, "put", "catch-up", unique_value())
  end

  self.write_count = self.write_count + 1
  return kit.await(within, function() return kit.has_success(handles) end) or false
end

-- A server may step back or send only one entry with each heartbeat. So before these members must serve, they get that
-- much time for each entry that one of them may lack, unless they have exchanged enough messages for all.
---@param members faultline.member[] connected already
---@return boolean? has_served
function cluster:allow_catch_up(members)
  local backlog = self.backlog or self.interval or self.write_count
  local deadline, pause = now() + backlog * E / 2, E / 4
  local messages_max = self.c:cost().messages + MESSAGES_PER_ENTRY_MAX * backlog
  while now() < deadline and self.c:cost().messages < messages_max do
    local has_served = self:probe(members, math.min(pause, 4 * E))
    if has_served ~= false then return has_served end
    sleep(math.max(0, pause - 4 * E))
    pause = 1.5 * pause
  end
  return false
end

---@param source faultline.member
---@return faultline.member[] # a bare quorum of that holder and those who are behind, the first of whom is its pivot
function cluster:catch_up_quorum(source)
  local members = { source, table.unpack(self.behind, 2) }
  for _, m in ipairs(kit.others(self.holders, source)) do
    if self.c:is_quorum(kit.with(members, self.behind[1]), self.c:members()) then break end
    table.insert(members, m)
  end
  return kit.with(members, self.behind[1])
end

---@return faultline.member # the holder that leads, as far as that is known
function cluster:source()
  local leader = self.c:leader()
  if offers("leader") and kit.has(self.holders, leader) then return leader end
  return kit.has(self.holders, self.quorums.leader) and self.quorums.leader or self.holders[1]
end

-- Demands nothing of the members that were behind, and connects all in the end.
---@return string[] steps
function cluster:catch_up()
  local members, victim = self:catch_up_quorum(self:source()), self.behind[1]
  self:wake()
  local list = self.compaction:watch({ victim })[victim]
  local earlier_bytes = self.c:cost().bytes
  self.c:turn(members, { steps = 0, lose = true })
  self.has_caught_up, self.has_missed_interval = self:allow_catch_up(members), false
  self.catch_up_bytes = self.c:cost().bytes - earlier_bytes
  self.compaction:stop()

  self.c:turn(self.c:members(), { steps = 0, lose = true })
  sleep(E / 2)
  self:require_service(self.c:members())
  return self.compaction:trim(list)
end

-- --- the boot ---

---@return faultline.member[] # the largest minority, without the leader
function cluster:draw_minority()
  local followers = shuffle(kit.others(self.c:members(), self:source()))
  if not self.has_spare then return {} end

  local voters = self.c:members()
  local candidates = kit.filter(followers, function(m) return kit.has(kit.dispensable(self.c, voters), m) end)
  return kit.minority(self.c, candidates, voters)
end

function cluster:write_first_keys()
  self.compaction:learn_writes(self.c:members(), LARGE_COUNT, function(number)
    if not (self.is_stuck or self:send("large" .. number, large_value(self.value_size)):await()) then
      self:require_service(self.holders)
    end
    sleep(100*ms)
  end)
  for _, key in ipairs { "changed", "deleted1", "deleted2" } do
    if not self.is_stuck then self:send(key, unique_value()):await() end
  end
  sleep(E / 2)
end

-- If the compaction comes earlier than expected, the boot goes on to the next one. Each seed would have to otherwise.
function cluster:approach_compaction()
  if self.sign == "count" then
    self:fill(self.holders, self.interval)
    sleep(TIMER_MAX)
    self.has_missed_interval = true
    return
  end

  -- Without a file of its own, a compaction cannot be told from a side file that is saved shortly before it.
  local margin = MARGIN_MIN
  if self.sign == "step" then margin = math.max(MARGIN_MIN, math.min(self.interval // 4, MARGIN_MAX)) end
  self.margin = margin

  local due = self.compacted_at + self.interval
  while due + self.interval <= self.write_count do due = due + self.interval end
  local has_compacted = self:watch_for_compaction(self.holders)
  self:fill(self.holders, due - margin - self.write_count, has_compacted)
  local was_early = has_compacted()
  self.compaction:stop()
  if was_early then self:fill(self.holders, self.interval - margin) end
end

-- Rehearses a compaction and a catch-up, and leaves a minority behind until shortly before the next compaction. If
-- there is none, the rehearsal is a long catch-up.
---@param swarm swarm.state
---@param value_size integer
---@return swarm.snapshot_cluster
function cluster.boot(swarm, value_size)
  local c = swarm.c
  local has_spare = quorums.apply(c) and #kit.dispensable(c, c:members()) >= 2 -- One of them may be the leader.
  local self = setmetatable({
    c = c, quorums = quorums.of(swarm), compaction = compaction.new(), has_spare = has_spare,
    holders = c:members(), behind = {}, absences = {}, write_count = 0, requested_at = 0, steps = {},
    value_size = value_size, state_bytes = LARGE_COUNT * value_size,
  }, cluster)
  self:require_service(c:members())
  self.compaction:learn_idle(TIMER_MAX)
  self.kinds = passage.make(swarm, { voters = c:members(), via = self:source() })
  self.write_count = self.kinds.write_count
  self:write_first_keys()

  compaction_search.run(self)
  if self.is_stuck or not self.interval then return self end

  self:leave_minority_behind()
  self:change_old_keys(1)
  self:approach_compaction()
  return self
end

return cluster
