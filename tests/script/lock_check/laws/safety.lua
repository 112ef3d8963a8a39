-- The rules of flaws.lua against a model of a store, three copies and a fenced resource. The model knows the truth:
-- a run is unsafe if the resource accepts an action of an older grant after one of a newer grant.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law = require "law"
local import = law.modules()
local history, flaws = import "lock_check.history", import "lock_check.flaws"

local TICK, LEASE, ACTIONS = 0.5, 3, 14
local NAMES = { "a1", "a2", "a3" }

local function draw_faults()
  local faults, time = {}, 0
  for i = 1, 3 do
    local victim, from = NAMES[random(4)] or "m1", time + 1 + 6 * random()
    time = from + 0.2 + 2.5 * LEASE * random()
    faults[i] = { kind = ({ "isolate", "pause", "crash", "skew" })[random(4)], from = from, to = time,
      copies = { [victim] = true }, hits_store = victim == "m1" }
    faults[i].stops_store = victim == "m1" and faults[i].kind ~= "skew"
  end
  return faults, time + 2 * LEASE
end

local function fault_at(faults, name, time)
  for _, fault in ipairs(faults) do
    if fault.copies[name] and fault.kind ~= "skew" and fault.from <= time and time < fault.to then return fault.kind end
  end
end

local function act(world, copy, time)
  local token = copy.token
  history.step(world.h, copy.name, time, token and tostring(token))
  if token and token < world.highest then return end
  world.is_unsafe = world.is_unsafe or copy.tenure < world.newest
  world.highest, world.newest = token or 0, math.max(world.newest, copy.tenure)
end

local function next_number(world)
  world.counter = world.counter + 1
  return world.counter
end

-- A copy prints at one tick what it has decided at the tick before, so that a pause can fall between the two.
local function advance(world, copy, time, is_cut)
  if copy.is_granted then history.grant(world.h, copy.name, time) end
  if copy.tenure and not copy.is_granted then act(world, copy, time) end
  copy.is_granted = false

  if not copy.tenure then
    local is_free = not is_cut and time >= world.expiry
    if not is_free and not (is_cut and world.program == "eager") then return end
    copy.tenure, copy.left, copy.is_granted = next_number(world), ACTIONS, true
    if is_free then world.owner, world.expiry = copy.tenure, time + LEASE end
    return
  end

  local is_renewed = not is_cut and world.owner == copy.tenure and time < world.expiry and world.program ~= "lazy"
  if is_renewed then world.expiry = time + LEASE end
  if world.tokens == "grant" then copy.token = copy.tenure end
  if world.tokens == "action" then copy.token = next_number(world) end
  copy.left = copy.left - 1
  if copy.left == 0 or (not is_renewed and world.program == "sound") then copy.tenure = nil end
end

local function play(program, tokens)
  local world = { program = program, tokens = tokens, h = history.new(), counter = 0, expiry = 0, highest = 0,
    newest = 0 }
  local copies, faults, length = {}, draw_faults()
  for tick = 0, length, TICK do
    for i, name in ipairs(NAMES) do
      local time = tick + i / 100
      local fault = fault_at(faults, name, time)
      if fault == "crash" then
        copies[name] = nil
      elseif fault ~= "pause" then
        if not copies[name] then history.start(world.h, name, time) end
        copies[name] = copies[name] or { name = name }
        advance(world, copies[name], time, fault or fault_at(faults, "m1", time))
      end
    end
  end
  return world.is_unsafe, flaws.find(world.h, { faults = faults, failover = LEASE })
end

law.each("an unsafe run is reported, and a sound program has no bug",
  { { "sound", "blind", "lazy", "eager" }, { "none", "grant", "action" } }, function(program, tokens)
    local lacks_unsafe_run = tokens ~= "grant" and program ~= "sound"
    for round = 1, 1000 do
      local is_unsafe, found = play(program, tokens)
      local is_reported, has_bug = false, false
      for _, flaw in ipairs(found) do
        is_reported = is_reported or flaw.kind ~= "fenced"
        has_bug = has_bug or (flaw.kind ~= "fenced" and flaw.kind ~= "needs_fencing")
      end

      law.that(is_reported or not is_unsafe, "an unsafe run is reported")
      law.that(program ~= "sound" or not has_bug, "a sound program has no bug")
      lacks_unsafe_run = lacks_unsafe_run and not is_unsafe
      if round >= 60 and not lacks_unsafe_run then return end
    end
    error "no run was unsafe"
  end)
