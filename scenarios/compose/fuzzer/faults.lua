-- SPDX-License-Identifier: Apache-2.0
-- Random faults for services. One fault of the network and one of a machine can be in effect at a time.
local generator = require "generator"
local loop = require "faultline.loop"
local min = math.min

local SHORTEST, LONGEST, LONGEST_GAP, USUAL_GRACE = 0.2, 10, 3, 10
local REQUESTED_WEIGHT, FEW_PEERS, SPARED_NETWORK_SHARE = 3, 4, 1 / 3
local LONGEST_LATENCY = 2

local module = {}

---@class faultline.service_fault
---@field c faultline.cluster
---@field project faultline.project
---@field victim faultline.compose_service
---@field others faultline.application[] The other candidates, shuffled.
---@field candidates faultline.compose_service[] The victim and the others.
---@field length number
---@field share number A random fraction.
---@field wait fun(duration: number, is_over?: fun(): boolean) Returns early when faults must stop.

---@param fault faultline.service_fault
---@param method string
---@param recreates? boolean
local function end_and_restart(fault, method, recreates)
  local service, app = fault.victim, fault.victim.app
  service.is_held = true
  app[method](app)
  if method == "stop" then
    fault.wait(service.stop_grace_period or USUAL_GRACE, function() return not app.alive end)
    if app.alive then app:crash() end
  end
  if recreates then app:recreate() end
  fault.wait(fault.length / 2)
  fault.project.start(service)
  service.is_held, service.has_restarted = false, true
end

---@param fault faultline.service_fault
---@param kind string
---@param options table as for c:inject; the victim is added
---@param duration? number
local function inject_and_undo(fault, kind, options, duration)
  options.on = options.on or fault.victim.app
  local injected = fault.c:inject(kind, options)
  fault.wait(duration or fault.length)
  if injected then injected:undo() end
end

---@param fault faultline.service_fault
local function black_out(fault)
  for _, service in ipairs(fault.candidates) do
    service.is_held = true
    service.app:power_off()
  end
  fault.project.count_pattern("blackout")
  fault.wait(fault.length / 2)
  for _, service in ipairs(fault.candidates) do
    fault.project.start(service)
    service.is_held, service.has_restarted = false, true
  end
end

---The services that are excluded from network faults are on neither side, and so reach both.
---@param fault faultline.service_fault
---@param size integer Of the victim's side.
local function split(fault, size)
  local left, right = { fault.victim.app }, {}
  for i, app in ipairs(fault.others) do table.insert(i < size and left or right, app) end
  inject_and_undo(fault, "partition", { on = left, to = right })
end

---@param fault faultline.service_fault
---@return faultline.application|faultline.application[]
local function one_or_all_peers(fault) return fault.share < 0.5 and fault.others[1] or fault.others end

---@param fault faultline.service_fault
---@return faultline.application[]
local function few_peers(fault) return { table.unpack(fault.others, 1, min(#fault.others, FEW_PEERS)) } end

---@type {name: string, counts_as: string?, exclusion: string?, is_default: boolean?, is_only_named: boolean?,
---  is_named: boolean?, act: fun(fault: faultline.service_fault)?}[]
local kinds = {
  { name = "isolate", is_default = true, act = function(fault) split(fault, 1) end },
  { name = "partition", is_default = true, act = function(fault)
    split(fault, 1 + math.floor(fault.share * #fault.others))
  end },
  { name = "cut", is_default = true, act = function(fault)
    inject_and_undo(fault, "cut", { to = one_or_all_peers(fault) })
  end },
  { name = "delay", is_default = true, act = function(fault)
    inject_and_undo(fault, "delay", { to = one_or_all_peers(fault) }, fault.length / 2)
  end },
  { name = "loss", is_default = true, act = function(fault)
    inject_and_undo(fault, "loss", { to = few_peers(fault), loss = math.floor(5 + 45 * fault.share) / 100 })
  end },
  { name = "late", is_only_named = true, act = function(fault)
    inject_and_undo(fault, "late", { to = few_peers(fault), latency = SHORTEST + fault.share * LONGEST_LATENCY })
  end },
  { name = "pause", is_default = true },
  { name = "slow", is_default = true, act = function(fault)
    inject_and_undo(fault, "slow", { factor = 2 + math.floor(98 * fault.share) })
  end },
  { name = "crash" },
  { name = "power_off" },
  { name = "stop" },
  { name = "disk_stall", act = function(fault)
    local ends_at = now() + fault.length
    fault.victim.app:disk { stall = fault.length }
    fault.project.await(fault.length, function() return now() >= ends_at or fault.project.is_quiet() end)
  end },
  -- Suites expect containers to share one clock.
  { name = "skew", act = function(fault)
    for _, service in ipairs(fault.project.services) do service.app:clock { jump = 20 * fault.share - 10 } end
  end },
  { name = "recreate", counts_as = "stop", act = function(fault) end_and_restart(fault, "stop", true) end },
  { name = "blackout", act = black_out },
  { name = "delete", is_default = true, act = function(fault)
    fault.victim.app:delete()
    fault.wait(fault.length)
  end },
  { name = "evict", act = function(fault)
    fault.c:evict { fault.victim.app, table.unpack(fault.others) }
    fault.wait(fault.length)
  end },
  { name = "rollout", act = function(fault)
    fault.c:rollout()
    fault.wait(fault.length)
  end },
  { name = "redeploy", is_only_named = true, act = function(fault)
    for _, service in ipairs(fault.candidates) do service.app:delete() end
    fault.project.count_pattern("redeploy")
    fault.wait(fault.length)
  end },
  { name = "node_loss", is_default = true },
  { name = "volume_loss", is_only_named = true, act = function(fault)
    fault.victim.app:volume_loss()
    fault.wait(fault.length)
  end },
}

local known, is_defined = fault_kinds(), { all = true, none = true }
for _, kind in ipairs(kinds) do is_defined[kind.name] = true end
for name, row in pairs(known) do
  if row.fuzzers.manifests and name == row.name and not is_defined[name] then
    kinds[#kinds + 1], is_defined[name] = { name = name }, true
  end
end

-- A kind without an injection of its own only needs a victim. The project restarts services, in their order.
local steps = {}
for _, kind in ipairs(kinds) do
  local row = known[kind.name]
  steps[kind.name] = kind
  kind.exclusion = known[kind.counts_as or kind.name].exclusion
  kind.act = kind.act or function(fault)
    if row.undo == "restart" then return end_and_restart(fault, row.method) end
    inject_and_undo(fault, kind.name, {})
  end
end

---Test commands need their container, so nothing ends it.
---@param project faultline.project
---@param service faultline.compose_service
---@param kind table
---@return boolean
local function is_eligible(project, service, kind)
  local ends_it = kind.exclusion == "kill" or kind.exclusion == "stop"
  if ends_it and #service.commands > 0 then return false end

  -- A network fault also lies between a single member and the other services.
  local is_requested = kind.is_named or kind.exclusion == "network"
  return (project.c:tolerates(kind.counts_as or kind.name, { on = service.app, requested = is_requested }))
end

---Returns the kinds for the network and those for machines. A kind occurs as often as its weight.
---@param project faultline.project
---@return table[][]
function module.plan(project)
  local list, lanes, off = project.faults or "", { {}, {} }, {}
  for name in list:gmatch "[^,]+" do
    if not is_defined[name] then project.refuse("--faults: this fuzzer has no fault " .. name) end
  end
  for _, kind in ipairs(list == "none" and {} or kinds) do
    local is_named, count = ("," .. list .. ","):find("," .. kind.name .. ",", 1, true), 0
    kind.is_named = is_named ~= nil
    for _, service in ipairs(project.services) do
      if is_eligible(project, service, kind) then count = count + 1 end
    end
    local is_network = kind.exclusion == "network"
    local can_occur = count >= (is_network and 2 or 1)
    if not (known[kind.name].fuzzers.compose or project.has_pods) then
      if is_named then project.refuse("--faults: " .. kind.name .. " needs a Kubernetes manifest") end
      can_occur = false
    end
    if is_named and not can_occur then
      project.refuse("--faults: " .. kind.name .. " cannot occur, because too many services are excluded from it")
    end
    local is_default = kind.is_default or (deployment() and kind.exclusion == "kill")
    if can_occur and (is_named or is_default or (list == "all" and not kind.is_only_named)) then
      for _ = 1, is_named and REQUESTED_WEIGHT or 1 do table.insert(lanes[is_network and 1 or 2], kind) end
    elseif can_occur then
      off[#off + 1] = kind.name
    end
  end
  if #off > 0 then project.note("these faults were off, and --faults adds them: " .. table.concat(off, ",")) end
  return lanes
end

---Each row waits for its own repair, so a lane has one fault at a time.
---@param project faultline.project
---@param lane table[]
---@param draw fun(n?: integer): number
---@param window {deadline: number}
local function run_lane(project, lane, draw, window)
  local await, is_over = project.await, false
  local function must_stop() return now() >= window.deadline or project.is_quiet() end
  local fault = { c = project.c, project = project }
  function fault.wait(duration, is_done)
    await(duration, function() return must_stop() or (is_done and is_done()) end)
  end

  loop.new { steps = steps, state = fault, are_faults = true }:run {
    is_over = function() return is_over end,
    before = function()
      is_over = await(draw() * LONGEST_GAP, function() return now() + SHORTEST >= window.deadline end)
    end,
    draw = function()
      local kind, scale, share, order = lane[draw(#lane)], draw(), draw(), {}
      for i, service in ipairs(project.services) do table.insert(order, draw(i), service) end
      fault.candidates, fault.others = {}, {}
      for _, service in ipairs(is_over and {} or order) do
        local is_ready = kind.exclusion == "network" and not service.is_complete or service.app.alive
        if is_ready and is_eligible(project, service, kind) then table.insert(fault.candidates, service) end
      end
      if must_stop() or #fault.candidates < (kind.exclusion == "network" and 2 or 1) then return nil end

      for i = 2, #fault.candidates do fault.others[i - 1] = fault.candidates[i].app end
      fault.victim, fault.share = fault.candidates[1], share
      fault.length = min(SHORTEST + scale * scale * LONGEST, window.deadline - now())
      return kind.name
    end,
  }
end

---Injects faults for `duration`. Returns a function that ends them, and waits until they are healed.
---@param project faultline.project
---@param lanes table[][]
---@param duration number
---@return fun(): number heal Returns when the last fault ended.
function module.begin(project, lanes, duration)
  local window, running, healed_at = { deadline = now() + duration }, 0, now()
  -- Some bugs need a busy system when a machine fails, which constant network faults prevent.
  local spares_network = generator()() < SPARED_NETWORK_SHARE and #lanes[2] > 0
  for i, lane in ipairs(lanes) do
    local draw = generator()
    if #lane > 0 and not (i == 1 and spares_network) then
      running = running + 1
      spawn(function()
        run_lane(project, lane, draw, window)
        running, healed_at = running - 1, now()
      end)
    end
  end
  return function()
    window.deadline = min(window.deadline, now())
    project.await(math.huge, function() return running == 0 end)
    return healed_at
  end
end

return module
