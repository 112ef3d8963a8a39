-- lock_check on programs whose flaw is known: each row gives that flaw its name, and blames no sound program.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law, new_world, program = require "law", require "host", require "lock_program"
local is, has, BOTH = law.is, law.has, law.BOTH
local DIES, CUT, PAUSED = "the holder dies", "the holder is cut off", "the holder is paused"
local WAITERS, LOST, LATE, RANDOM = "the waiters are cut off", "a reply is lost", "a reply is late", "random faults"
local ROWS = { DIES, CUT, PAUSED, WAITERS, LOST, LATE, RANDOM, "the holder gets SIGTERM", "the store loses its leader",
  "the store loses its majority", "the store loses a follower", "the store restarts" }

law.each("a sound program holds, and needs tokens only for a pause", { ROWS, { "", "fenced" } }, function(row, tokens)
  local world = new_world("lock", program(tokens .. law.given(choose { "", " exits", " brief", " chatty" })))
  is(row == PAUSED and tokens == "" and "needs fencing" or "held", world.check(row))
  is(row == PAUSED and 1 or 0, world.figures.stale_steps)
  law.that(world.run.period >= world.lease - 0.02, "no lease is longer than the period")
end)

law.rows("a flaw gets its name in the row that provokes it", {
  -- The verdicts without and with `accept`.
  { "", PAUSED, "needs fencing", "held" }, { "hopeful", LATE, "loss not noticed", "held" }, { "hopeful", DIES, "held" },
  { "blind", CUT, "loss not noticed" }, { "blind", PAUSED, "loss not noticed" }, { "blind", WAITERS, "held" },
  { "lazy", WAITERS, "loss not noticed" }, { "constant", DIES, "bad token" },
  { "eager", WAITERS, "false grant" }, { "eager", DIES, "held" },
  { "quitter", CUT, "no failover" }, { "quitter", LATE, "no failover" }, { "quitter", DIES, "held" },
  { "eternal", DIES, "no failover" }, { "eternal", WAITERS, "held" },
}, function(traits, row, wanted, accepting)
  is(wanted, new_world("lock", program(traits)).check(row))
  is(accepting or wanted, new_world("lock", program(traits)).check(row, { accept = "needs fencing" }))
end)

law.rows("a known finding comes last, and hides no other", {
  { "blind", "loss not noticed", "loss not noticed" }, { "blind constant", "bad token", "bad token" },
  { "quitter constant", "bad token", "no failover" }, { "quitter", "no failover", "no failover" },
}, function(traits, known, wanted)
  local world = new_world("lock", program(traits))
  world.known[known], world.known["no failover"] = true, known == "no failover" or traits == "blind constant"
  is({ wanted, wanted == known }, { world.check(CUT), #world.run.attempts > 1 })
end)

law.rows("real Linux allows no attempt and no reset", {
  { "", CUT, "held" }, { "blind", CUT, "loss not noticed" }, { "", PAUSED, "skipped" },
  { "eternal", WAITERS, "no failover" }, { "eternal", DIES, "not reset" },
}, function(traits, row, wanted)
  local world = new_world("lock", program(traits), 3, "simulation")
  world.known["no failover"] = wanted == "not reset"
  is(wanted == "not reset" and "no failover" or wanted, world.check(row))
  is(0, #world.find "reset")
end)

law.each("a lock gets four periods, whatever its `within`", { { 8, 40 } }, function(within)
  local world = new_world("lock", program "")
  is("held", world.check(WAITERS, { within = within }))
  is({ math.max(within, 4 * world.run.period), within == 8, 0 },
    { world.figures.within, #world.limits == 1, #world.find "reset" })
end)

law.rows("a program that never works is not judged, and the reason says why", {
  { "hello", "^became leader", 'acquired = "^became leader"; the program printed "hello"' },
  { "re-elected", "re-elected", "write a hyphen as %-" }, { "became leader", "^became", "fewer than two lines" },
  { false, "^became", "the last exit: status 1" },
}, function(line, pattern, wanted)
  local world = new_world("lock", function(p)
    if line then p.sleep(p.print(line) or math.huge) end
  end)
  is("not judged", world.check(DIES, { acquired = pattern, within = 60 }))
  has(wanted, world.reason)
  law.that(line and world.time >= 60 or not line and world.time > 3 + 9 + 27 and world.time < 45, "restarts back off")
end)

law.rows("a token is a capture of decimal digits", {
  { "^working", "needs fencing" }, { "^working%(?[(]?", "needs fencing" }, { "^work(.*)", "refused" },
}, function(pattern, wanted)
  is(wanted, new_world("lock", program "fenced").check(PAUSED, { working = pattern, steps = 1 }))
end)

law.each("random faults hit only machines that can take them", { { "", "crash", "simulation" }, BOTH },
  function(lacks, has_members)
    local world = new_world("lock", program "fenced", has_members and 5 or 0, lacks)
    world.requested_faults = lacks == "" and "disk_error" or "crash,pause"
    is("held", world.check(RANDOM))
    local faults = world.find("crash pause disk_error", nil, 0, world.find("draw")[6].time)
    law.that(#faults >= 6, "each draw has its fault")
    for _, fault in ipairs(faults) do
      is(({ [""] = "disk_error", crash = "pause", simulation = "crash" })[lacks], fault.kind)
      law.that(fault.kind ~= "disk_error" or fault.name:find "^a", "only the disk of a copy fails")
    end
  end)

law.each("random faults come in turn, and delays are recorded", { { "late", "delay", "cut", "disk_stall", "all" } },
  function(kind)
    local world = new_world("lock", program "fenced", 5)
    world.requested_faults = kind
    world.c[5].kill()
    is({ "held", kind == "late" or kind == "delay" }, { world.check(RANDOM), #world.run.delays > 0 })
    local last_end = 0
    for _, fault in ipairs(world.find(kind)) do
      law.that(fault.time >= last_end and fault.name ~= "m5", "a fault follows the last, and hits a running machine")
      last_end = fault.to or fault.time + fault.length
      law.that(last_end > fault.time, "a fault lasts")
    end
  end)

law.each("--faults none leaves out only the random row", { { "none", "wipe" } }, function(faults)
  local world = new_world("lock", program "")
  world.requested_faults = faults
  is(faults == "none" and "held" or "refused", world.check(faults ~= "none" and RANDOM))
  for _, row in ipairs(ROWS) do is(row == RANDOM and faults == "none", not world.rows[row]) end
end)

-- Each copy prints its lines at fixed times, without a store.
local function scripted(lines)
  return new_world("lock", function(p)
    for copy, mark, time in lines:gmatch "(a%d)([@:])(%d+)" do
      if copy == p.name and tonumber(time) >= p.now() then
        p.sleep(time - p.now())
        p.print(mark == "@" and "became leader" or "working")
      end
    end
    p.sleep(math.huge)
  end)
end

local function start_copies(world)
  local options = { command = {}, acquired = { "^became" }, working = { "^working" }, within = 10 }
  return world.modules.copies.start(world.c, options)
end

law.rows("a fault is aimed at the holder or at a tenure's first action, not at a stale one", {
  { "a1@1 a1:1 a2@2 a2:2 a1:6 a2:7", "a2" }, { "a1@1 a1:1 a2@2 a2:2 a1@6 a1:6 a2:7", "a1" },
  { "a1@1 a2@2 a2:2 a2:3 a1:6 a2:7", "a1" },
}, function(lines, wanted)
  local world = scripted(lines)
  is(wanted, world.modules.copies.at_next_step(start_copies(world), function() end).name)
end)

law.each("a known flaw during a wait earns a second wait", { BOTH }, function(has_flaw)
  local world = scripted("a1@1 a1:1 a2@3 a2:3 a3@20 a3:20" .. (has_flaw and " a1:8" or ""))
  local run = start_copies(world)
  world.known["loss not noticed"] = true
  is(has_flaw and "held" or "no failover", world.verdict_of(world.modules.copies.await_work, run, "", { run.apps[3] }))
end)
