-- Hosts lock_check and client_check on the model of machines.lua, in place of a simulation.
local law, new_world = require "law", require "machines"
local NATIVE_FAULTS = law.set "crash isolate"

local function ignore() end

local function new_observer(world, m)
  local observer = {}
  local function ask(name)
    law.that(world.offers.registers, "only a store with keys is asked")
    world.log(name, m)
    world.sleep(0.01)
    return world.serves() and world.works(m)
  end

  function observer.get(_, key, options)
    if not ask "get" then return false end
    local value = world.time < (world.expiries[key] or math.huge) and world.values[key] or nil
    return options and { value } or value
  end
  function observer.put(_, key, value)
    local failure = table.remove(world.write_failures)
    if not ask "put" or failure == "request" then return false end
    world.values[key] = value
    if key == "k" then world.log "change" end
    return not failure
  end
  function observer.delete(_, key)
    world.values[key] = nil
    return ask "delete"
  end
  function observer.compact() return ask "compact" end
  return observer
end

local function new_cluster(world, size, program)
  local c, app_count = { inject = world.inject, endpoints = ignore }, 0
  for id = 1, size do c[id] = world.new_machine("m" .. id) end
  world.store = { table.unpack(c) }
  if size == 0 then world.store[1] = world.new_machine "s1" end -- As from `setup`.

  function c.members() return { table.unpack(c) } end
  function c.is_quorum(_, members, voters) return 2 * #members > #voters end
  function c.leaders() return { world.offers.leader and world.serves() and size > 0 and world.leader() or nil } end
  function c.client(_, options) return new_observer(world, options.endpoints) end
  function c.await_healthy() world.log "await_healthy" end
  function c.tolerates(_, kind) return not world.lacks[kind] end
  function c.reset(_, m, peer)
    world.log("reset", m)
    if peer then world.disconnect(peer) end
  end
  function c.app()
    app_count = app_count + 1
    return world.new_machine("a" .. app_count, program)
  end
  return c
end

local function new_natives(world, kind)
  local native = { is_lock = kind == "lock", assert = law.that, begin = ignore, check_options = ignore,
    note_checked = ignore, write_back = ignore, count_check = ignore, has_lease = ignore }
  for name, verdict in pairs { skip = "skipped", give_up = "not judged", give_up_on_program = "not judged",
    refuse = "refused" } do
    native[name] = function(reason) error { verdict, reason } end
  end
  function native.violate(finding)
    world.finding = finding
    error { finding.rule, finding.detail }
  end
  function native.is_known(finding) return world.known[finding.rule] end
  function native.list_known(finding) table.insert(world.limits, "known: " .. finding.rule) end
  function native.note_limit(text) table.insert(world.limits, text) end
  function native.record(name, value) world.figures[name] = value end
  function native.draw(app, ...) table.insert(world.boxes, { app.name, ... }) end

  function native.machines() return world.store end
  function native.lease_of() return world.seen_lease end
  function native.may_compact() return true end
  function native.wanted_reference() return table.unpack(world.wanted_reference or {}) end
  function native.end_reference(halves) error { "reference", halves } end
  function native.reference(...) return world.run_reference(...) end
  function native.exchanges(app) return app.reply_count, app.request_count, app.received end
  function native.connections() return { open = world.open_connections, closed = {} } end
  function native.dormant_until() return world.dormant_until or 0 end
  function native.has_data() return not world.lacks.files end
  function native.is_fuzzed(m) return not m.is_spared end
  function native.default_faults() return { "crash", "power_off", "isolate", "cut" } end
  function native.fault_total() return #world.faults end
  function native.kill(app)
    world.log("kill", app)
    app.kill()
    world.disconnect(app)
  end
  function native.faults()
    local faults = {}
    for i, fault in ipairs(world.faults) do
      faults[i] = { kind = fault.kind, from = fault.time, to = fault.to or world.time, machines = fault.machines,
        peers = fault.peers, stops_store = fault.stops_store }
    end
    return faults
  end
  return native
end

local function new_globals(world)
  local globals = { now = world.now, sleep = world.sleep, spawn = world.spawn, note = ignore }
  function globals.offers(name) return world.offers[name] == true end
  function globals.scenario(name, fields) world.rows[name] = fields.run end
  function globals.requested_faults() return world.requested_faults end
  function globals.random_fault() return world.log "draw" end
  function globals.fault_kinds()
    return setmetatable({}, { __index = function(_, kind)
      return { native = NATIVE_FAULTS[kind], fuzzers = { applications = kind ~= "all" and kind ~= "wipe" } }
    end })
  end
  function globals.at(point, filter, hook)
    law.that(not world.offers.native, "real Linux has no injection points")
    for _, app in ipairs(filter.member.name and { filter.member } or filter.member) do
      table.insert(app.hooks[point], hook)
    end
  end
  return globals
end

-- `lacks` lists what the store does not offer, the faults that it does not tolerate, "files" and "simulation".
local function new_host(kind, program, size, lacks)
  local world = new_world()
  local tables = "rows limits figures boxes known values expiries write_failures modules open_connections"
  for name in pairs(law.set(tables)) do world[name] = {} end
  world.lease, world.expiry, world.token = law.given(random(2.5, 4.0)), 0, random(0, 12)
  world.offers, world.lacks = law.set "leader registers revisions failover crash delete", law.set(lacks or "")
  for name in pairs(world.lacks) do world.offers[name] = nil end
  world.offers.native = world.lacks.simulation
  world.c, world.native = new_cluster(world, size or 3, program), new_natives(world, kind)

  local import = law.modules(world.native, new_globals(world))
  setmetatable(world.modules, { __index = function(_, name) return import("lock_check." .. name) end })
  local new_run = world.modules.programs.new_run
  function world.modules.programs.new_run(...)
    world.run = new_run(...)
    return world.run
  end

  -- Returns "held", another verdict or a finding's rule. `world.reason` has the rest.
  function world.verdict_of(...)
    local has_held, ending = pcall(...)
    if has_held then return "held" end
    if type(ending) ~= "table" then error(ending, 0) end
    world.reason = law.given(ending[2])
    return ending[1]
  end

  -- The waits are short, to keep the laws quick.
  function world.check(row, options)
    local given = { "program", within = 30, outage = 8, steps = 3 }
    for name, value in pairs(options or {}) do given[name] = value end
    function world.run_reference(...)
      local reference = new_host(kind, program, size, lacks)
      reference.lease, reference.wanted_reference = world.lease, { ... }
      return reference.check(row, options) == "reference" and reference.reason or {}
    end
    return world.verdict_of(function()
      world.modules.declare(given)
      if row then world.rows[row](world.c) end
    end)
  end
  return world
end

return new_host
