-- Faults during the first start. The cluster must form once they have ended.

local kit = require "toolkit"

local bootstrap = {}

---@param c faultline.cluster
---@param kind string
---@param m faultline.member
---@param length number
---@return table|false|nil fault
local function strike(c, kind, m, length)
  if kind == "disk_stall" then return m:disk { stall = length } end
  if kind == "hold" then return c:inject(kind, { on = m, to = kit.others(c:members(), m) }) end
  return c:inject(kind, { on = m })
end

---@param c faultline.cluster
---@param within number
---@return boolean
local function elects_leader(c, within)
  local deadline = now() + within
  while not c:leader() and now() < deadline do sleep(E / 10) end
  return c:leader() ~= nil
end

---@param c faultline.cluster
---@param token string
local function start_again(c, token)
  kit.wipe(c:members())
  if offers("bootstrap") then
    c:bootstrap { token = token }
  else
    for _, m in ipairs(c:members()) do m:restart() end
  end
end

---@class swarm.first_fault one member's fault during a bootstrap
---@field victim faultline.member
---@field kinds string[]
---@field point string
---@field nth integer
---@field kind? string drawn when the fault first strikes, as is its length
---@field length? number

-- Returns once the faults have ended, and the cluster is healthy or has failed to elect a leader.
---@param c faultline.cluster
---@param plan swarm.first_fault[]
---@param within number
---@return boolean is_stuck
local function endure(c, plan, within)
  local is_armed, active = true, 0
  for _, planned in ipairs(plan) do
    local has_fired = false
    local function inject(m, step)
      if not is_armed or has_fired then return end
      planned.length = planned.length or random(0.1, 2.0) * E
      planned.kind = planned.kind or choose(planned.kinds)
      local fault = strike(c, planned.kind, m, planned.length)
      has_fired, active = true, active + 1
      reached("a fault interrupted the bootstrap")
      if not offers("revisions") then recovery_step("bootstrap", step, true) end
      spawn(function()
        sleep(planned.length)
        if fault then fault:undo() end
        active = active - 1
      end)
    end
    at(planned.point, { member = planned.victim, nth = planned.nth }, function(m) inject(m, "a sync") end)
    if offers("leader") or #c == 1 then
      at("role:leader", { member = planned.victim, nth = 1 }, function(m) inject(m, "the first election") end)
    end
  end

  local began = now()
  local is_stuck = not offers("revisions") and offers("leader") and not elects_leader(c, within)
  if not is_stuck then c:await_healthy { within = math.max(within - (now() - began), 1*ms) } end
  is_armed = false
  while active > 0 do sleep(E / 10) end
  return is_stuck
end

-- Each victim gets one fault, at one of its first syncs or when it first leads.
--
-- If no cluster forms, the driver may be at fault, which a second start without faults shows. A third start then gets
-- the first one's faults again, so that the final checks find the stuck members, and report their states.
---@param c faultline.cluster
---@param kills integer how many members may die; a server may document that a failed first start needs a wipe
---@param within number
---@return boolean has_formed if not, the script must end
function bootstrap.disturb(c, kills, within)
  local plan = {}
  local lethal = { "crash", c:tolerates("power_off") and "power_off" or nil }
  local mild = #c > 1 and { "pause", "disk_stall", "isolate", "hold" } or { "pause", "disk_stall" }
  for i, victim in ipairs(shuffle(c:members())) do
    local is_lethal = i <= kills and (i == 1 or random(2) == 1)
    local nth = random(choose { 4, 12, 12, 100 })
    local point = choose { "before:sync", "after:sync" }
    plan[i] = { victim = victim, kinds = is_lethal and lethal or mild, point = point, nth = nth }
  end

  local is_stuck = endure(c, plan, within)
  if is_stuck then
    start_again(c, "second")
    c:await_healthy { within = within }
    if checker_runs("progress") then
      start_again(c, "third")
      if endure(c, plan, within) then return false end
    end
    expect(not is_stuck, "a disturbed bootstrap completes without a wipe")
  end
  c:await_healthy { within = within }
  return true
end

-- A quarter of the boots have faults.
---@param c faultline.cluster
---@param are_faults_pinned boolean
---@param kills integer
---@param within number
---@param is_planned? boolean replaces the draw
---@return boolean has_formed if not, the script must end
function bootstrap.run(c, are_faults_pinned, kills, within, is_planned)
  local is_drawn = choose_evenly("bootstrap_faults", { false, false, false, true })
  if is_planned ~= nil then is_drawn = is_planned end
  reached("a fault interrupted the bootstrap", false)
  if param("bootstrap_faults", is_drawn and not are_faults_pinned) then return bootstrap.disturb(c, kills, within) end
  c:await_healthy { within = within }
  return true
end

return bootstrap
