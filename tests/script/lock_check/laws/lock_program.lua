-- A program that works under a lock, for machines.lua. Without traits, it is sound but has no tokens.
--
--     fenced     prints its token                   constant    prints the same token in each tenure
--     blind      works on after a lost lease        lazy        also never renews it
--     eager      takes an error for a grant         hopeful     counts its lease from the reply
--     quitter    never asks again after a loss      eternal     its lock lasts as long as its connection
--     exits      ends after each tenure             brief       releases the lock after four actions
--     chatty     also prints other lines, and talks to another machine
local law = require "law"
local PACE = 0.4
local REPLY_POLL = 0.1 -- The model delivers a late reply at most this long after its delay.

return function(traits)
  local is = law.set(traits)
  return function(p)
    local world, token, deadline = p.world, nil, 0
    p.timeout = world.lease
    local function lease(name, is_allowed)
      local asked = p.now()
      local is_leased = p.request(name, function()
        if not is_allowed() then return false end
        if name == "acquire" then world.token, token = world.token + 1, world.token + 1 end
        world.owner, world.expiry = p.name, is.eternal and math.huge or p.now() + world.lease
        return true
      end)
      if is_leased then deadline = (is.hopeful and p.now() - REPLY_POLL or asked) + world.lease end
      return is_leased
    end
    local function is_free() return p.now() >= world.expiry end
    local function is_own() return world.token == token and not is_free() end

    local function work()
      p.print "became leader"
      for _ = 1, is.brief and 4 or math.huge do
        if p.now() >= deadline and not (is.blind or is.lazy) then return end
        p.print("working " .. (is.fenced and token or is.constant and 7 or ""))
        p.sleep(PACE)
        if not is.lazy then lease("renew", is_own) end
      end
      p.request("release", function() if is_own() then world.expiry = 0 end end)
      p.sleep(PACE)
    end

    while true do
      if is.chatty then
        p.print "waiting"
        p.call("after:request", { peer = {}, size = 1, line = "metrics" })
      end
      local is_granted = lease("acquire", is_free)
      if is_granted == nil and is.eager then is_granted, deadline = true, p.now() + world.lease end
      if is_granted and p.now() < deadline then
        work()
        if is.exits then return end
        if is.quitter then p.sleep(math.huge) end
      end
      p.sleep(PACE)
    end
  end
end
