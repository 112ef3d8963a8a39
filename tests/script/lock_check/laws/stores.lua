-- Which rows a store gets, and how it fails in them, by "Failures of the store" in the manual.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law, new_world, new_client, new_lock = require "law", require "host", require "client_program",
  require "lock_program"
local is, has, BOTH = law.is, law.has, law.BOTH
local RESTART, FIRST, BOOT = "the store restarts", "the program starts first", "the store's bootstrap fails"

local function worker(size, lacks, traits)
  local program, options = new_client("working", traits or "")
  return new_world("client", program, size, lacks), options
end

law.each("a row is skipped exactly if the store cannot take it", { { 0, 2, 3 }, { "", "failover", "crash" }, BOTH },
  function(size, lacks, has_setup)
    local members = size == 0 and "needs the members"
    for row, obstacle in pairs {
      ["the store loses a follower"] = members or (size < 3 or lacks == "failover") and "needs a store with failover",
      ["the store loses its leader"] = members, [BOOT] = members or has_setup and "setup needs",
      [RESTART] = size > 0 and lacks == "crash" and "keep their state",
    } do
      local world, options = worker(size, lacks)
      options.setup = has_setup and function() end or nil
      is({ row, obstacle and "skipped" or "held" }, { row, world.check(row, options) })
      if obstacle then has(obstacle, world.reason) end
      is(not obstacle and size > 0 and row ~= BOOT, #world.find("await_healthy", nil, 0, 0) == 1)
    end
  end)

law.each("a store gets the hardest fault that it tolerates",
  { { "the store loses its majority", FIRST }, { "", "power_off", "power_off crash" }, BOTH },
  function(row, lacks, in_memory)
    local world, options = worker(choose { 1, 3, 4 }, lacks)
    options.in_memory = in_memory
    is("held", world.check(row, options))

    local kind = row ~= FIRST and lacks == "" and "power_off" or "crash"
    if in_memory or world.lacks.crash then kind = "pause" end
    local count = row == FIRST and #world.c or #world.c // 2 + 1
    is({ count, count }, { #world.find(kind), #world.faults })
    is(row == FIRST and kind == "crash" and count or 0, #world.find "reset")
    law.that(math.abs(world.figures.store_down - 8) < 0.5, "the store is down for the outage")
  end)

law.each("only a store from `setup` may have forgotten its data", { { 0, 3 }, BOTH }, function(size, in_memory)
  local world, options = worker(size, "", "quitter")
  options.in_memory = in_memory
  is({ "no recovery", size == 0 and not in_memory }, { world.check(FIRST, options), world.finding.note ~= nil })
end)

law.each("an application of `setup` fails if it runs and may be fuzzed", { BOTH, BOTH }, function(is_alive, is_spared)
  local world, options = worker(3)
  world.store[4] = world.new_machine "s1"
  world.store[4].alive, world.store[4].is_spared = is_alive, is_spared
  is({ "held", is_alive and not is_spared }, { world.check(FIRST, options), #world.find("crash", "s1") == 1 })
end)

law.rows("a lock's store from `setup` is not restarted if it has no file", {
  { 0, "files", "skipped" }, { 0, "", "held" }, { 1, "files", "held" }, { 0, "files simulation", "held" },
  { 0, "files", "held", false }, { 0, "", "skipped", true },
}, function(size, lacks, wanted, in_memory)
  is(wanted, new_world("lock", new_lock "", size, lacks).check(RESTART, { in_memory = in_memory }))
end)

law.each("without a store, only the faults of the copies remain", { { RESTART, "a reply is lost" } }, function(row)
  local world = new_world("lock", new_lock "", 0, "files")
  function world.native.machines() return {} end
  is({ "skipped", {} }, { world.check(row), world.limits })
  has("needs a store", world.reason)
end)

law.each("a store serves unless a leader or a read shows otherwise",
  { { "", "leader", "registers", "leader registers" }, { 0, 1, 2, 3 }, BOTH }, function(lacks, failed, is_by_check)
    local world = new_world("client", nil, 3, lacks)
    local run = world.modules.programs.new_run(world.c, {})
    for id = 1, failed do
      if is_by_check then world.modules.programs.take_down(run, "pause", world.c[id]) else world.c[id].kill() end
    end
    is(failed < 2 or lacks == "leader registers", world.modules.store.serves(run))
  end)

law.each("only members with revisions compact", { { 0, 3 }, { "", "revisions" } }, function(size, lacks)
  local world, options = worker(size, lacks)
  is("held", world.check("the program is cut off", options))
  is(size > 0 and lacks == "", #world.find "compact" > 0)
end)

law.each("a lock gets a second wait only after a failure of the store", { BOTH }, function(has_failed)
  local world = new_world("lock", new_lock "")
  world.spawn(function()
    repeat world.sleep(0.5) until world.faults[1]
    world.is_broken, world.expiry = has_failed, world.time + 35
    world.sleep(35)
    world.is_broken = false
  end)
  is(has_failed and "held" or "no failover", world.check("the holder dies", { steps = 1 }))
end)

law.times("a compaction is repeated until it succeeds", 1, function()
  local world = new_world "client"
  local run, failures = world.modules.programs.new_run(world.c, {}), random(3)
  world.modules.store.observer(run).compact = function()
    failures = failures - 1
    return failures < 0
  end
  world.modules.store.compact(run)
  is(-1, failures)
end)
