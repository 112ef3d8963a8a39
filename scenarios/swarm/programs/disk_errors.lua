-- Failing disks, for the fuzzer of drivers: a write or a sync returns an error, or the disk is full.
--
-- The server may then exit, or refuse writes until its restart. So each of these faults ends with a kill and a restart,
-- and the checkers notice if the member has acknowledged what it did not store. A failed sync needs a power loss,
-- because a mere restart would read the unwritten pages from the cache.

local kit = require "toolkit"

local disk_errors = {}

local SPARE_BYTES_MAX = 200 -- A full disk may still take the start of a record.

---@alias swarm.disk_error "sync_error"|"disk_error"|"disk_full"

---@type table<faultline.member, swarm.disk_error>
local failures = {}

-- Returns those of these kinds that the driver tolerates.
---@param c faultline.cluster
---@return swarm.disk_error[]
function disk_errors.tolerated(c)
  local kinds = { "sync_error" }
  if offers("disk_errors") then kinds = { "sync_error", "disk_error", "disk_full" } end
  return kit.tolerated(c, kinds)
end

---@param m faultline.member
---@param kind swarm.disk_error
---@param share number of the operations that fail; a full disk fails all that need space
function disk_errors.begin(m, kind, share)
  failures[m] = kind
  if kind == "sync_error" then
    m:disk { error = { sync = share } }
  elseif kind == "disk_error" then
    m:disk { error = { write = share } }
  else
    m:disk { full = math.max(1, m.disk_used + choose { 0, random(SPARE_BYTES_MAX) // 10, random(SPARE_BYTES_MAX) }) }
  end
end

-- The disk works again, and the member runs on if it will.
---@param m faultline.member
function disk_errors.repair(m) m:disk { full = 0, error = { sync = 0, write = 0 } } end

-- Repairs the disk, and leaves the member down in a way after which healing restarts it.
---@param m faultline.member
---@param kind? swarm.disk_error default: that of `begin`
function disk_errors.take_down(m, kind)
  kind = kind or failures[m]
  failures[m] = nil
  disk_errors.repair(m)

  if m.alive and kind ~= "sync_error" then
    m[kit.draw_kill()](m)
  elseif not offers("power_loss") then
    if m.alive then m:crash() end
  elseif m.alive or m.exit ~= "powered off" then
    m:power_off()
  end
end

-- A server that has survived the error may go on to write behind the gap, so some get a moment for that.
---@type fun(m: faultline.member?, kind: swarm.disk_error, length: number)
function disk_errors.fail_for_a_moment(m, kind, length)
  if not (m and m.alive) or failures[m] then return end
  disk_errors.begin(m, kind, choose { 0.3, 1 })

  kit.spawn(function()
    local stop = now() + E / 2
    while m.alive and now() < stop do sleep(1*ms) end
    disk_errors.repair(m)
    if m.alive then sleep(random() * choose { 10*ms, E }) end

    disk_errors.take_down(m)
    sleep(length)
    kit.start { m }
  end)
end

return disk_errors
