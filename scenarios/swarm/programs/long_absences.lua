-- Absences that are large or long. A server that passes every short fault may still have a limit on its messages, as
-- gRPC has at 4 MiB, or a pause between its connections that grows to minutes. The member then cannot return in time.

local absences = {}

local MISSED_BYTES_MIN = 8.5*MiB -- Twice gRPC's limit, since a server may compress it to half.
local LARGE_WRITES_MAX = 1500
local SMALL_VALUE_BYTES = 8 -- Any server takes these.
-- As at the end of a run, a bulk transfer extends the bound of `progress` from 30 to at most 600 election timeouts. One
-- that has carried the state many times over is only repeating itself.
local TRANSFER_ELECTIONS_MAX, STALL_ELECTIONS_MAX, COPIES_MAX = 600, 30, 12
-- gRPC then has over a minute left of its pause, despite the jitter.
local OUTAGE_MIN, OUTAGE_MAX = 200*s, 220*s
local WATCH = 3*min

---@type table<string, string>
local LETTER_OF_DIGIT = {}
for digit = 0, 9 do LETTER_OF_DIGIT[tostring(digit)] = string.char(("g"):byte() + digit) end

-- Random letters keep a compressed state large. They come from a linear congruential generator, which needs only one
-- draw. Digits would slow the searches for the small values, which are numbers.
---@type fun(size: integer): string
local function random_letters(size)
  local parts, state = {}, random(1 << 30)
  for place = 1, size // 8 + 1 do
    state = state * 6364136223846793005 + 1442695040888963407
    parts[place] = ("%08x"):format(state >> 32)
  end
  return (table.concat(parts):gsub("%d", LETTER_OF_DIGIT))
end

---@type fun(bytes: number): string
local function size_text(bytes)
  if bytes < 1*MiB then return ("%.0f KiB"):format(bytes / KiB) end
  return ("%.1f MiB"):format(bytes / MiB)
end

-- Connects all members, and leaves another minority behind.
---@param on swarm.snapshot_cluster
---@param is_after_compaction? boolean
local function begin_again(on, is_after_compaction)
  if on.interval then on:catch_up() end
  if is_after_compaction and on.interval and on.sign ~= "count" then on:write_past_compaction(on.c:members()) end
  sleep(2 * E)
  if not on.is_stuck then on:leave_minority_behind() end
end

-- --- size ---

-- A new leader is asked only for some of these keys, and the final reads for all.
---@param on swarm.snapshot_cluster
---@param value_size integer
---@return integer bytes of the acknowledged values
---@return integer count of the writes
local function write_large_state(on, value_size)
  local size, bytes, count = math.max(value_size, SMALL_VALUE_BYTES), 0, 0
  local letters, bytes_max = random_letters(size), on:bytes_so_far() + on.BYTES_MAX
  local count_max = math.min(LARGE_WRITES_MAX, 2 * MISSED_BYTES_MIN // size)
  while bytes < MISSED_BYTES_MIN and count < count_max and on:bytes_so_far() < bytes_max and not on.is_stuck do
    count, on.write_count = count + 1, on.write_count + 1
    local key, value = "bulk" .. count, unique_value()
    value = value .. letters:sub(1, math.max(0, size - #value))
    if count & (count - 1) == 0 then table.insert(on.quorums.keys, key) end

    if on.quorums:send(on.quorums.leader, "put", key, value):await() then
      bytes = bytes + #value
    else
      on:require_service(on.holders)
    end
  end
  return bytes, count
end

---@type fun(on: swarm.snapshot_cluster, members: faultline.member[], bytes: integer)
local function allow_transfer(on, members, bytes)
  local began, moved_at, sent = now(), now(), on.c:cost().bytes
  local sent_max = sent + COPIES_MAX * bytes * #on.behind
  while now() < began + TRANSFER_ELECTIONS_MAX * E and now() < moved_at + STALL_ELECTIONS_MAX * E and sent < sent_max do
    if on:probe(members, 2 * E) ~= false then return end
    local total = on.c:cost().bytes
    if total - sent >= 2 * bytes / TRANSFER_ELECTIONS_MAX then moved_at = now() end
    sent = total
  end
end

-- The members that are behind miss a large state, and then get the time to receive it.
---@param on swarm.snapshot_cluster
---@param form "snapshot"|"backlog"
---@param value_size integer the largest that the server takes
---@return faultline.member[]? members the quorum that needs them; nil if the script must end
function absences.miss_large_state(on, form, value_size)
  if form == "backlog" then begin_again(on, true) end
  local bytes, count = write_large_state(on, value_size)
  if form == "snapshot" and not on.is_stuck then
    on.has_missed_interval = false
    on:write_past_compaction(on.holders)
    on:forget_entries()
  end
  if on.is_stuck then return nil end

  reached("a member missed over 8 MiB", bytes > 8*MiB)
  if bytes <= 8*MiB then
    local reason = "a member missed only %s, since more writes of about %d bytes take too long"
    not_tested("a catch-up of over 8 MiB", reason:format(size_text(bytes), math.max(value_size, SMALL_VALUE_BYTES)))
  end

  if form == "backlog" then on.backlog = count end
  local members = on:catch_up_quorum(on:source())
  on:wake()
  on.absence = ("%s had missed %s, in %d writes"):format(on.behind[1].name, size_text(bytes), count)
  note(on.absence)
  on.c:turn(members, { steps = 0, lose = true })
  allow_transfer(on, members, bytes)
  return members
end

-- --- duration ---

-- Only a crash will do. After a partition, TCP itself may stay silent for minutes.
---@param c faultline.cluster
---@return boolean
function absences.can_be_long(c) return c:tolerates("crash") end

-- The members lack only a few entries, so they get no time beyond the bound of `progress`. Nothing may restart their
-- leader or reset its connections, since that would end its pause.
---@param on swarm.snapshot_cluster
---@return faultline.member[]? members the quorum that has needed them; nil if the script must end
function absences.stay_away(on)
  begin_again(on)
  on:change_old_keys(2)
  if on.is_stuck then return nil end

  local outage = random(OUTAGE_MIN // s, OUTAGE_MAX // s) * s
  sleep(outage)
  on:require_service(on.holders)
  if on.is_stuck then return nil end

  -- The others stay away from the start. Otherwise one of them may win an election, and it has no pause.
  local members = on:catch_up_quorum(on:source())
  on.c:turn(members, { steps = 0 })
  on:end_absences()
  sleep(math.max(5*s, 5 * E))

  if not on.has_caught_up then on:allow_catch_up(members) end
  local context = ("%s had been down for %d s"):format(on.behind[1].name, outage // s)
  if not on.c:turn(members, { watch = WATCH, context = context }) then return nil end
  reached("a member served after an outage of minutes")
  return members
end

return absences
