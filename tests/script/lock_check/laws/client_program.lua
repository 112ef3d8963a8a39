-- Programs with each sign of health, for machines.lua. Without traits, they are sound.
--
--     quitter    does nothing after an error         pinned     uses only the first member
--     exits      ends after an error                 fragile    does nothing if its first request fails
--     eternal    its key has no lease                quiet      shows only the changes after its start
--     forgetful  misses a change during an error     one_read   reads the key once after an error, but no more
--     gap        misses a change between its first read and its watch
--     regap      does so at its first read after a reset
--     rotating   takes the members in turn           crippled   does half of its work after an error
--     liar       goes on printing after an error, without the store
--     cache      prints whatever its requests return  static     does so, and has only a first request
--     stale      shows the value of a member that is cut off, in every third round
--     leading    ignores a change that closely follows another
--     mortal     does nothing once the key is missing
local law = require "law"
local PACE = 0.5

local rounds = {}

function rounds.registers(p, is)
  return p.request("put", function()
    p.world.values.k, p.world.expiries.k = p.name, not is.eternal and p.now() + p.world.lease or nil
    return true
  end)
end

function rounds.working(p, is, round)
  if (is.liar and p.was_hit) or (is.static and round > 1) then return p.print "done" or true end
  if is.crippled and p.was_hit and round % 2 == 0 then return true end

  local is_served = p.request("job", function() return true end)
  if is_served or is.cache or is.liar or is.static then p.print "done" end
  return is_served
end

function rounds.watches(p, is, round)
  local is_split = false
  for _, m in ipairs(p.world.store) do is_split = is_split or m.is_apart end
  if not is_split then p.copy = p.world.values.k end
  if is.stale and is_split and round % 3 == 0 then
    p.seen = p.copy
    return p.print("config is " .. p.copy) or true
  end

  local reset_count = is.regap and #p.world.find("reset", p.name)
  local value = p.request("get", function() return p.world.values.k or "none" end)
  if not value then return false end

  if is.mortal and value == "none" then p.sleep(math.huge) end
  local changes = p.world.find "change"
  if is.leading and #changes > 1 and changes[#changes].time - changes[#changes - 1].time < 0.1 then return true end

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
      if is.rotating then p.peer = p.world.store[round % #p.world.store + 1] end
      p.has_failed = not rounds[sign](p, is, round)
      p.was_hit = p.was_hit or p.has_failed
      if p.has_failed and is.exits then return end
      if p.has_failed and (is.quitter or is.fragile and round == 1) then p.sleep(math.huge) end
      p.sleep(PACE)
    end
  end
  return program, { [sign] = sign == "working" and "^done" or "k", shows = sign == "watches" and "is (.*)" or nil }
end
