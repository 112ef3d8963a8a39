-- The part of the boot that looks for a server's compaction, and rehearses a catch-up.
--
-- Only two things are evidence of a compaction: a log that loses entries, and a snapshot on the wire. Any other rare
-- change of the disk is an *episode*, after which the search goes on. A small one has saved a side file. A large one
-- may be a snapshot whose entries stay in the log for a while, so it gives the steps once there is evidence.
--
-- If the protocol is not recognised, the wire shows a snapshot by its size: a member catches up with fewer bytes than
-- the random values that it has missed.
--
-- The search is bounded by writes and by bytes, and misses a compaction that waits for a timer of over 30 s. Without a
-- compaction, a member still catches up on all those writes, and the cases that need none run.

local kit = require "toolkit"

local search = {}

local WRITES_MAX = offers("crash") and 3000 or 1100 -- Without a disk, the writes only make the catch-up long.
local LARGE_BYTES_MIN = 100
local MEASURED_VALUE_BYTES_MIN = 900 -- Smaller values would vanish among the heartbeats.

---@class swarm.episode
---@field write_count integer when it began
---@field steps string[]
---@field has_own_file boolean it does not begin as a side file's does
---@field is_large boolean

---@class swarm.search
---@field on swarm.snapshot_cluster
---@field bytes_max integer
---@field large swarm.episode[]
---@field look_count integer at the size of the log
---@field growth_count integer those that found it larger

---@type fun(lists: table<faultline.member, swarm.disk_steps>): faultline.member?
local function find_active(lists)
  for m, list in pairs(lists) do
    if #list.with_side_files > 0 then return m end
  end
end

-- A server may write its side files and its snapshot under one temporary name. Its steps then begin at any rare one.
---@type fun(self: swarm.search, m: faultline.member?, list: swarm.disk_steps?, write_count: integer): swarm.episode
local function describe_episode(self, m, list, write_count)
  if not list then return { write_count = write_count, steps = {}, has_own_file = false, is_large = false } end

  local compaction, all = self.on.compaction, list.with_side_files
  compaction.measure(m, all)
  local has_own_file = #list == #all or #list > 0 and (list[1]:find "^before:append " or list[1]:find "^before:write ")
  local large_bytes = math.max(LARGE_BYTES_MIN, self.on.state_bytes // 4) -- A snapshot may be compressed.
  return { write_count = write_count, steps = compaction:trim(has_own_file and list or all),
    has_own_file = has_own_file and true or false, is_large = all.rare_bytes >= large_bytes }
end

-- Writes up to the next episode, but at most until the count `last`, and then waits until `timer.deadline`.
---@param self swarm.search
---@param last integer
---@param timer { deadline: number? }
---@return swarm.episode?
---@return boolean? has_lost_entries
local function await_episode(self, last, timer)
  local on, holders, logs = self.on, self.on.holders, self.on.compaction.logs
  local first, write_count
  local lists = on.compaction:watch(holders, function(m)
    if not first then first, write_count = m, on.write_count end
  end)
  local function has_begun() return logs:have_lost_entries(holders) or find_active(lists) end

  local size = logs:size(holders[1])
  on:fill(holders, last - on.write_count, function()
    local is_done = has_begun() or on:bytes_so_far() > self.bytes_max
    self.look_count = self.look_count + 1
    if logs:size(holders[1]) > size then self.growth_count = self.growth_count + 1 end
    size = logs:size(holders[1])
    return is_done
  end)
  if not has_begun() then
    timer.deadline = timer.deadline or now() + on.TIMER_MAX
    if not kit.await(timer.deadline - now(), has_begun) then return nil end
  end

  local began_at = on.write_count
  local has_lost_entries = on:finish_compaction(holders, lists)
  local m = first or find_active(lists)
  local episode = describe_episode(self, m, lists[m], write_count or began_at)
  if m and not (has_lost_entries or episode.is_large) then
    for subject in pairs(lists[m].with_side_files.rare_subjects) do on.compaction.is_of_side_file[subject] = true end
  end
  return episode, has_lost_entries
end

---@type fun(self: swarm.search, last: integer): swarm.episode?
local function find_loss_of_entries(self, last)
  local on, timer = self.on, {}
  on.compaction.logs:reset()
  while not (on.is_stuck or timer.deadline and now() >= timer.deadline) do
    local episode, has_lost_entries = await_episode(self, last, timer)
    on.compaction:stop()
    if episode and episode.is_large then table.insert(self.large, episode) end
    if has_lost_entries or not episode then return episode end

    local is_spent = on.write_count >= last or on:bytes_so_far() > self.bytes_max
    if is_spent then timer.deadline = timer.deadline or now() + on.TIMER_MAX end
  end
end

-- Puts values into the log that no later snapshot has, and writes on until the server can have dropped them.
---@param self swarm.search
---@return integer missed_bytes the least that their entries need on the wire
---@return swarm.episode? loss in which the log has lost entries
local function bury_random_values(self)
  local on = self.on
  local missed_bytes = on:overwrite_one_key()
  local count = math.min(2 * self.large[1].write_count, WRITES_MAX)
  return missed_bytes, find_loss_of_entries(self, on.write_count + count)
end

-- Returns whether a snapshot has reached a member that was behind.
---@type fun(on: swarm.snapshot_cluster, may_have_compacted: boolean, missed_bytes: integer): boolean
local function rehearse_catch_up(on, may_have_compacted, missed_bytes)
  local victim = on.behind[1]
  local count = victim.snapshots_received
  if may_have_compacted then on:forget_entries() end
  if on.is_stuck then return false end
  on.steps["catch-up"] = on:catch_up()

  if on.has_caught_up and on.catch_up_bytes < missed_bytes then return true end
  return count ~= nil and victim.snapshots_received > count
end

---@param self swarm.search
---@param loss? swarm.episode in which the log has lost entries
local function conclude(self, loss)
  local on, episode = self.on, self.large[#self.large] or loss
  if not episode then
    on.interval, on.sign, on.steps.compaction = on.write_count, "count", {}
    return
  end

  on.interval, on.compacted_at, on.steps.compaction = episode.write_count, episode.write_count, episode.steps
  for _, earlier in ipairs(self.large) do
    if earlier.steps[1] == episode.steps[1] then on.interval = math.min(on.interval, earlier.write_count) end
  end

  on.sign = "step"
  if not episode.has_own_file then
    on.compaction.is_of_side_file = {}
    if loss then on.sign = "log" end
  end
end

-- A lower threshold helps only if the compaction would then be visible.
---@type fun(self: swarm.search, sees_wire: boolean): string
local function explain_failure(self, sees_wire)
  local count, has_growing_log = math.min(self.on.write_count, WRITES_MAX), 2 * self.growth_count > self.look_count
  if offers("compact") then
    return ("in %d writes, the driver's compact shortened no log, and no snapshot was seen to reach a member")
      :format(count)
  end
  if self.large[1] then
    return ("in %d writes, the server saved a large file, but kept its log, and no snapshot was seen to reach a "
      .. "member; give the driver `compact`"):format(count)
  end
  if sees_wire or has_growing_log then
    return ("no compaction in %d writes; lower the server's threshold, or give the driver `compact`"):format(count)
  end
  if not offers("crash") then
    return "this server keeps its state in memory, and no snapshot of its protocol is recognised"
  end
  return ("no compaction was visible in %d writes: the server writes within its files, and no snapshot of its "
    .. "protocol is recognised"):format(count)
end

-- Sets `on.interval` and what belongs to it, or else `on.why_untested`. All members are connected afterwards. The
-- search pauses once early, so that a server with a timer and a low threshold needs only few writes.
---@param on swarm.snapshot_cluster
function search.run(on)
  local self = { on = on, bytes_max = on:bytes_so_far() + on.BYTES_MAX, large = {}, look_count = 0, growth_count = 0 }
  local sees_wire = on.has_spare and on.holders[1].snapshots_received ~= nil
  local can_measure_wire = on.has_spare and not sees_wire and on.value_size >= MEASURED_VALUE_BYTES_MIN
  local is_minority_behind = false
  for _, last in ipairs { on.write_count + on.FEW_WRITES, WRITES_MAX } do
    if not is_minority_behind then
      on:leave_minority_behind()
      is_minority_behind = true
      sleep(4 * E) -- A failure detector may write a file.
    end

    local loss, missed_bytes = find_loss_of_entries(self, last), 0
    if can_measure_wire and self.large[1] and not loss then missed_bytes, loss = bury_random_values(self) end

    local may_have_compacted, has_sent = loss ~= nil or sees_wire or missed_bytes > 0, false
    if on.has_spare and (may_have_compacted or last == WRITES_MAX) then
      has_sent = rehearse_catch_up(on, may_have_compacted, missed_bytes)
      is_minority_behind = false
    end
    if loss or has_sent then return conclude(self, loss) end
    if on.is_stuck then return end
  end
  on.why_untested = explain_failure(self, sees_wire)
end

return search
