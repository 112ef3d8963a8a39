-- What an operator does once the faults have ended. Each shows the checkers state that a running member hides.

local faults = require "faults"

---@type table<string, fun(swarm: swarm.state)>
local endings = {}

function endings.none() end

-- Each member must recover what it had from its disk alone.
function endings.restart(swarm)
  sleep(500*ms)
  for _, m in ipairs(swarm.c:members()) do
    if m.alive then
      m:crash()
      m:restart()
    end
  end
  faults.await_answer(swarm, faults.prober(swarm))
end

---@param c faultline.cluster
---@return faultline.member[]
local function running(c)
  local list = {}
  for _, m in ipairs(c:members()) do
    if m.alive then list[#list + 1] = m end
  end
  return list
end

function endings.restore(swarm)
  local c = swarm.c
  local backup = c:backup(c:await_leader())
  if not backup then return record("skipped_endings", 1) end
  for _, m in ipairs(running(c)) do m:crash() end
  expect(c:restore(backup, { within = 60*s }))
end

function endings.force_new_cluster(swarm)
  local c = swarm.c
  local survivor = c:await_leader()
  for _, m in ipairs(running(c)) do
    if m ~= survivor then
      m:crash()
      m:wipe()
    end
  end
  survivor:stop()
  eventually(function() return not survivor.alive end, { within = 60*s })
  expect(c:force_new_cluster(survivor))
end

return endings
