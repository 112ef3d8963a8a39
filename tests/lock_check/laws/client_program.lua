-- Programs with each sign of health, for machines.lua. Without traits, they are sound.
--
--     quitter    does nothing after an error         pinned     uses only the first member
--     exits      ends after an error                 fragile    does nothing if its first request fails
--     eternal    its key has no lease                quiet      shows only the changes after its start
--     forgetful  misses a change during an error     one_read   reads the key once after an error, but no more
--     gap        misses a change between its first read and its watch
--     regap      does so at its first read after a reset
local law = require "law"
local PACE = 0.5

local rounds = {}

function rounds.registers(p, is)
  return p.request("put", function()
    p.world.values.k, p.world.expiries.k = p.name, not is.eternal and p.now() + p.world.lease or nil
    return true
  end)
end

function rounds.working(p)
  local is_served = p.request("job", function() return true end)
  if is_served then p.print "done" end
  return is_served
end

function rounds.watches(p, is)
  local reset_count = is.regap and #p.world.find("reset", p.name)
  local value = p.request("get", function() return p.world.values.k or "none" end)
  if not value then return false end

  local is_first = not p.seen
  local misses = is.quiet and is_first or is.forgetful and p.has_failed and not is_first
  if value ~= p.seen and not misses then p.print("config is " .. value) end
  if is.one_read and p.has_failed then p.sleep(math.huge) end
  local has_gap = is.gap and is_first or is.regap and not is_first and reset_count > p.reset_count
  p.seen, p.reset_count = has_gap and p.world.values.k or value, reset_count
  return true
end

-- Returns the program, and the options of client_check for it.
return function(sign, traits)
  local is = law.set(traits)
  local function program(p)
    p.peer = is.pinned and p.world.store[1]
    p.call("after:request", { peer = {}, size = 1, line = "metrics" })
    for round = 1, math.huge do
      p.has_failed = not rounds[sign](p, is)
      if p.has_failed and is.exits then return end
      if p.has_failed and (is.quitter or is.fragile and round == 1) then p.sleep(math.huge) end
      p.sleep(PACE)
    end
  end
  return program, { [sign] = sign == "working" and "^done" or "k", shows = sign == "watches" and "is (.*)" or nil }
end
