-- Injects faults from callbacks, which run in the middle of a member's burst of calls. The seeds share a boot.
local hook = require "hook"
local FAULTS = {
  function(c, m) spawn(c.reset, c, m) end,
  function(_, m) m:pause() end,
  function(_, m) m:crash() end,
  function(_, m) spawn(m.stop, m) end,
}

scenario "bursts" { seeds_per_boot = 4, intends = { "idle_trigger" }, run = function(c)
  hook()
  c:await_healthy()
  c:load { rate = 50 }
  sleep(1*s) -- The sites are patched by now.
  c:end_boot()

  for _, inject in ipairs(FAULTS) do
    local victim
    at(choose { "before:sync", "after:sync", "after:write" }, { nth = random(9) }, function(m)
      if victim then return end -- Each member passes the point.
      victim = m
      inject(c, m)
    end)
    eventually(function() return victim end, { within = 5*s })
    sleep(200*ms)
    if victim.paused then victim:resume() end
    if not victim.alive then victim:restart() end
    c:await_healthy()
  end
end }
