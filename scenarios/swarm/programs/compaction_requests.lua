-- Asks members to compact their logs, through the driver's `compact`. A mature server's own threshold is often a
-- constant that no short run reaches. Requests also give what no threshold gives: snapshots that differ between the
-- members, and logs of no entry or one.
--
-- A request may fail, as when its member is down. The closing line of the campaign says so if none ever succeeds.

local kit = require "toolkit"

local requests = {}

---@type table<faultline.member, boolean>
local is_asked = {}

-- Does not wait for the reply.
---@param m faultline.member
function requests.send(m)
  if is_asked[m] or m.paused or not m.alive or kit.retired[m.name] then return end
  is_asked[m] = true
  spawn({ background = true }, function()
    m:compact()
    is_asked[m] = false
  end)
end

-- Two seeds in three compact one member at a time until their script ends, beside all else that they do.
---@param is_open boolean the user has not chosen the faults
---@param list_members fun(): faultline.member[] those that may get a request
function requests.accompany(is_open, list_members)
  if not offers("compact") then return end
  if not param("compactions", is_open and choose_evenly("compactions", { true, true, false })) then return end

  spawn({ background = true }, function()
    while true do
      sleep(random() * choose { E / 4, E, 4 * E })
      requests.send(choose(list_members()))
    end
  end)
end

return requests
