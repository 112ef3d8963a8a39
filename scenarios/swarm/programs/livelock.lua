-- Slows the links between members that flood each other with messages. Computation takes no simulated time, so such a
-- loop costs CPU time for each round trip, and one seed could take many minutes. The delay is too short to excuse a
-- member in the audit or in the final checks.

local kit = require "toolkit"

local LOOKS_PER_ELECTION = 10
local DELAYS_PER_ELECTION = 40 -- A round trip then takes as long as when the audit slows a member's links.

-- Heartbeats stay below one of these rates, whether the election timeout is short or long.
local BUSY_PER_SECOND, BUSY_PER_ELECTION = 1000, 2000
local STORED_SHARE_MIN = 0.25 -- Traffic that reaches a disk is a transfer, which needs the fast links.
local LATENCY_PER_BYTE = 10*ms / (32*KiB) -- A connection carries one buffer per round trip, and must not starve.
local FLOOD_MAX = 10000 -- Messages in one run.
local LASTING_FLOOD_MAX = 50000 -- Further messages, after which a small buffer no longer limits the delay.

---@param before table what c:cost returned
---@param after table
---@return integer messages 0, unless they were a flood
local function count_flood(before, after)
  local count, interval = after.messages - before.messages, after.time - before.time
  local is_busy = count >= BUSY_PER_SECOND * interval and count >= BUSY_PER_ELECTION * interval / E
  local is_stored = after.disk_bytes - before.disk_bytes >= STORED_SHARE_MIN * (after.bytes - before.bytes)
  if is_busy and not is_stored then return count end
  return 0
end

---@param c faultline.cluster
---@param is_over fun(): boolean
---@param message_max integer
---@param latency number
---@return boolean is_slowed
local function slow_after_flood(c, is_over, message_max, latency)
  local before, total = c:cost(), 0
  while total < message_max do
    sleep(E / LOOKS_PER_ELECTION)
    if is_over() then return false end

    local after = c:cost()
    total = total + count_flood(before, after)
    before = after
  end

  note(("the fuzzer slows the members' links after a flood of %d messages"):format(total))
  for _, m in ipairs(c:members()) do
    c:inject("late", { on = m, to = kit.others(c:members(), m), latency = latency })
  end
  return true
end

---@param c faultline.cluster
---@param is_over fun(): boolean
---@param buffer_latency number the delay that the sockets' buffers can bear
local function watch(c, is_over, buffer_latency)
  local latency = E / DELAYS_PER_ELECTION
  local is_slowed = slow_after_flood(c, is_over, FLOOD_MAX, math.min(latency, buffer_latency))
  if is_slowed and buffer_latency < latency then slow_after_flood(c, is_over, LASTING_FLOOD_MAX, latency) end
end

-- Watches the network while `body` runs.
---@param c faultline.cluster
---@param body fun(c: faultline.cluster)
---@param buffer? integer the bytes of a socket's buffer
return function(c, body, buffer)
  local is_over = false
  spawn(watch, c, function() return is_over end, (buffer or math.huge) * LATENCY_PER_BYTE)
  body(c)
  is_over = true
end
