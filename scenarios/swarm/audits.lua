-- Which steps of c:audit a seed runs. The first two are cheap, so every seed has them. Seeds take turns at the others,
-- and at the member that fails.

local kit = require "toolkit"

local audits = {}

local USUAL = "catch_up,serve"
local FURTHER = { "minority", "minority", "minority", "idle,lead", "lead", "membership" }

audits.ALL = USUAL .. ",idle,lead,minority,membership"

local given_steps -- The user's choice, if there is one.

function audits.declare()
  given_steps = declare_param("audit", { values = { "none", table.unpack(kit.split(audits.ALL)) }, list = true })
end

-- Lets the report list the steps that no seed ran, even if every seed ends before its audit.
---@param c faultline.cluster
function audits.announce(c) c:audit { steps = {} } end

---@param c faultline.cluster
---@param steps string separated by commas; the parameter `audit` replaces them
---@return boolean may_go_on if not, the script should end, so that the final checks tell the cause
function audits.run(c, steps)
  local list = kit.split(param("audit", steps))
  local running = kit.serving(c)
  if #list == 0 or #running == 0 then return true end

  local kinds = kit.tolerated(c, { "isolate", "crash", "power_off" })
  local fault = kinds[1] and choose_evenly("fault of the audit", kinds) -- A single member in memory tolerates none.
  local _, gap = c:audit { steps = list, victims = choose_evenly("victim of the audit", running), fault = fault }
  return gap ~= "abandoned"
end

-- Runs one step between two rounds of faults.
---@param c faultline.cluster
---@param step string
---@return boolean? may_go_on nil if the user or the driver has ruled the step out
function audits.run_step(c, step)
  if not checker_runs("progress") or given_steps and not given_steps:find(step) then return nil end
  local _, gap = c:audit { steps = { step } }
  return gap ~= "abandoned"
end

-- Waits until a healed cluster serves again. Without the guarantee `progress` there is no audit, and a leader must do.
---@param c faultline.cluster
---@return any has_recovered if not, the script should end, so that the final checks tell the cause
function audits.recovers(c)
  if offers("revisions") then
    c:await_healthy { within = 60*s + 60 * E }
    return true
  end
  local may_go_on = audits.run_step(c, "serve")
  if may_go_on ~= nil then return may_go_on end
  return kit.await(20 * E, function() return kit.is_led(c) end)
end

-- A core that claims etcd's behaviour must recover under load. Another need not bear load or loss, so if it fails a
-- write, those stop for an audit. After `swarm.is_stuck`, the script must end, so that the final checks tell the cause.
---@param swarm swarm.state
function audits.await_write(swarm)
  if offers("etcd") then return swarm:await_answer(swarm.prober) end
  local c = swarm.c
  if c:client { timeout = 2*s + E, endpoints = c:leader() }:put("rest", "x") then return end

  local running = kit.filter(swarm.clients, function(client) return not swarm.paused[client.id] end)
  swarm:pause_clients()
  swarm:clean_network()
  swarm.is_stuck = not audits.run_step(c, "serve")

  for _, client in ipairs(running) do
    if swarm.paused[client.id] then client:resume() end
    swarm.paused[client.id] = nil
  end
  swarm:resume()
end

---@param adds_no_fault? boolean the seed is short, or the user has chosen the faults
---@return string steps
function audits.draw(adds_no_fault)
  if adds_no_fault then return USUAL end
  return USUAL .. "," .. choose_evenly("audit", FURTHER)
end

return audits
