-- client_check on programs whose flaw is known, and the bounds of each sign of health.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law, new_world, new_program = require "law", require "host", require "client_program"
local is, has, that, BOTH = law.is, law.has, law.that, law.BOTH
local SIGNS = { "registers", "watches", "working" }
local ROWS = { follower = "the store loses a follower", leader = "the store loses its leader",
  majority = "the store loses its majority", partition = "the store is partitioned", restart = "the store restarts",
  bootstrap = "the store's bootstrap fails", cut = "the program is cut off", first = "the program starts first" }

-- `wrap(p, program)` may change the process.
local function client(sign, traits, lacks, wrap)
  local program, options = new_program(sign, traits)
  local world = new_world("client", wrap and function(p) wrap(p, program) end or program, 3, lacks)
  return world, function(row) return world.check(ROWS[row], options) end, options
end

law.rows("a flaw fails exactly the rows that provoke it", {
  { "", "" }, { "exits", "" }, { "quitter", "majority restart bootstrap cut first" }, { "fragile", "bootstrap first" },
  { "pinned", "leader partition", false, "no failover" }, { "quiet", "", "watches" }, { "gap", "first", "watches" },
  { "forgetful", "majority restart cut", "watches" }, { "one_read", "majority restart cut first", "watches" },
  { "regap", "cut", "watches" }, { "rotating", "follower leader partition", "working", "partial failover" },
  { "crippled", "majority restart cut first", "working", "partial recovery" },
  { "liar", "majority restart bootstrap cut first", "working" }, { "stale", "partition", "watches", "stale value" },
  { "leading", "cut", "watches", "missed change" }, { "mortal", "cut", "watches", "missed change" },
}, function(traits, failing, only_sign, rule)
  for _, sign in ipairs(only_sign and { only_sign } or SIGNS) do
    for row in pairs(ROWS) do
      local world, check = client(sign, traits, choose { "", "revisions" })
      is({ sign, row, law.set(failing)[row] and (rule or "no recovery") or "held" }, { sign, row, check(row) })
      is(traits == "crippled" and row == "bootstrap", #world.limits > 0)
      sleep(1*us) -- A scenario has a limit on its instructions between two waits.
    end
  end
end)

law.each("a program has `within` to recover", { SIGNS, BOTH }, function(sign, is_late)
  local _, check = client(sign, "", "", function(p, program)
    local request = p.request
    function p.request(...)
      local fault = p.world.faults[1]
      if not fault or p.now() > (fault.to or math.huge) + (is_late and 31 or 28.5) then return request(...) end
    end
    program(p)
  end)
  is(is_late and "no recovery" or "held", check "majority")
end)

law.each("the table has the time without health", { SIGNS, { "", "simulation" } }, function(sign, lacks)
  local world, check = client(sign, "", lacks)
  is("held", check "cut")
  local wanted = 8 - (sign == "registers" and world.lease or 0)
  that(math.abs(law.given(world.figures.unhealthy) - wanted) < 1.7, "it is the outage, less the lease of a key")
  for _, fault in ipairs(world.faults) do that(fault.to - fault.time < 8.1, "the outage has its length") end
end)

law.each("an outage ends in time although the key outlives it", { { "cut", "majority" } }, function(row)
  local world, check, options = client("registers", "")
  options.outage, world.lease = 1.5, 4
  is({ "held", 0 }, { check(row), world.figures.unhealthy })
  local fault = world.faults[1]
  is({ true, row == "cut" }, { fault.to - fault.time < 1.6, #world.find("get", nil, fault.time, fault.to - 0.1) > 0 })
end)

law.each("the period is the program's lease, or else its pace", { SIGNS, BOTH }, function(sign, is_seen)
  local world, check, options = client(sign, "")
  world.lease, world.seen_lease, options.within = 9, is_seen and 9 or nil, 12
  is({ "held", 12 }, { check "leader", world.figures.within })
  local is_lease = is_seen or sign == "registers"
  that(is_lease and math.abs(world.run.period - 9.5) < 1 or not is_lease and world.run.period < 3, "the period fits")
end)

law.each("a program that is never healthy is not judged, and soon if it exits", { SIGNS, BOTH }, function(sign, exits)
  local world, check = client(sign, "", "", function(p)
    p.print "hello"
    if not exits then p.sleep(math.huge) end
  end)
  is({ "not judged", exits }, { check "cut", world.time < 9 })
  is(not exits, world.reason:find 'printed "hello"' ~= nil)
end)

law.times("a key without a lease is no sign of health", 1, function()
  local world, check = client("registers", "eternal")
  is("not judged", check "cut")
  has("outlived the program", world.reason)
end)

law.each("no program is blamed for a store that does not return", { SIGNS }, function(sign)
  local world, check = client(sign, "")
  world.spawn(function()
    repeat world.sleep(0.5) until world.faults[1]
    world.is_broken = true
  end)
  is("not judged", check "cut")
  has("the store itself did not", world.reason)
end)

law.each("a watched key changes once, whatever its write meets", { { false, "request", "reply" } }, function(failure)
  local world, check = client("watches", "", "revisions")
  world.write_failures = { failure }
  is("held", check "leader")
  is({ 4, "104" }, { #world.find "change", world.values.k }) -- Two to measure, one in the fault, and one after it.
end)

law.times("a proxy's outages reset the program once, and then each second", 1, function()
  local world, check = client("working", "")
  is("held", check "restart")
  local count = #world.find("reset", "a1")
  that(count == 9 or count == 10, "an outage of 8 s has as many resets")
end)

law.times("a watcher's key changes in a burst during a reconnection", 1, function()
  local world, check = client("watches", "")
  is("held", check "cut")
  local most = 0
  for _, reset in ipairs(world.find("reset", "a1")) do
    for _, cut in ipairs(world.find("isolate", "a1")) do
      local is_during = cut.time <= reset.time and reset.time < cut.to
      if is_during then most = math.max(most, #world.find("change", nil, reset.time, cut.to)) end
    end
  end
  that(most > 2, "several changes follow a reset while the program is cut off")
end)

law.each("the key changes at each request before a watcher's first value", { BOTH }, function(is_repeated)
  local world, check = client("watches", "", "", function(p, program)
    if is_repeated or p.life <= 3 then p.request("hello", function() return true end) end
    program(p)
  end)
  is("held", check "first")
  local calls = {}
  for i, fault in ipairs(world.find "delay") do calls[i] = fault.call end
  is({ is_repeated and { "get", "hello" } or { "get" }, is_repeated }, { calls, #world.limits == 0 })
  that(world.time < 40, "no wait lasts until its limit")
end)

law.rows("wrong options are refused", {
  { {}, "no sign of health" }, { { registers = "k", working = "w" }, "one sign" }, { { registers = "" }, "not empty" },
  { { registers = 5 }, "found a number" }, { { registers = print } }, { { working = "w", shows = "(.)" }, "only with" },
  { { working = "w", value = "{value}" }, "only with" }, { { watches = "k" }, "captures the value" },
  { { watches = "k", shows = "is" }, "captures the value" }, { { watches = "k", shows = "(.)", value = "a{value}" } },
  { { watches = "k", shows = "(.)", value = "1{value}" }, "no digit beside" },
}, function(options, wanted)
  local world = new_world "client"
  is(wanted and "refused" or "held", world.check(nil, options))
  if wanted then has(wanted, world.reason) end
end)

law.each("a key needs members with registers, unlike a function", { { 0, 1 }, { "", "registers revisions" }, BOTH },
  function(size, lacks, is_function)
    local world = new_world("client", (new_program("registers", "")), size, lacks)
    local function is_registered() return world.time < (world.expiries.k or 0) end
    local is_possible = is_function or size > 0 and lacks == ""
    is(is_possible and "held" or "refused", world.check(ROWS.cut, { registers = is_function and is_registered or "k" }))
  end)

law.each("a sign that goes on without the store holds, and the report says what that shows",
  { { "cache", "static" }, { "majority", "cut", "first", "bootstrap" } }, function(traits, row)
    local world, check = client("working", traits)
    is({ "held", 1, 1 }, { check(row), world.figures.worked_without_store, #world.limits })
    has(traits == "cache" and "had to use the store again" or "did not use the store regularly", world.limits)
  end)

law.times("a program that contacts no machine is not judged", 1, function()
  local world, check = client("working", "", "", function(p)
    while true do p.sleep(1, p.print "done") end
  end)
  is("not judged", check "cut")
  has("never contacted another machine", world.reason)
end)

law.rows("a loss is accepted only while a member is down, and only if some work goes on", {
  { "rotating", "leader", "held", 1 }, { "", "leader", "held" }, { "pinned", "leader", "no failover" },
  { "rotating crippled", "leader", "partial recovery", 1 },
}, function(traits, row, wanted, accepted)
  local world, check, options = client("working", traits)
  options.accept = "partial failover"
  is({ wanted, accepted }, { check(row), world.figures.accepted_loss })
  that(traits ~= "rotating" or math.abs(world.figures.work - 2 / 3) < 0.05, "the table has the share")
end)

law.each("a loss may last for `within`, but no longer", { BOTH }, function(is_late)
  local world, check, options = client("working", "", "", function(p)
    for round = 1, math.huge do
      local fault = p.world.faults[1]
      local is_hurt = fault and not fault.to and p.now() < fault.time + (is_late and 280 or 195)
      if not (is_hurt and round % 2 == 0) and p.request("job", function() return true end) then p.print "done" end
      p.sleep(0.5)
    end
  end)
  options.within = 200
  is(is_late and "partial failover" or "held", check "leader")
  that(math.abs(world.figures.work - (is_late and 0.5 or 0.93)) < 0.08, "the table has the last share")
end)

law.times("a loss that ends after `within`, but before four windows, shows in the report", 1, function()
  local world, check = client("working", "", "", function(p)
    for round = 1, math.huge do
      local fault = p.world.faults[1]
      local is_hurt = fault and not fault.to and p.now() < fault.time + 70
      if not (is_hurt and round % 2 == 0) and p.request("job", function() return true end) then p.print "done" end
      p.sleep(0.5)
    end
  end)
  is("held", check "leader")
  has("only after `within`", world.limits)
end)

law.each("`outage` keeps a member down until a client comes back to it", { BOTH }, function(is_long)
  local _, check, options = client("working", "", "", function(p, program)
    local request = p.request
    function p.request(...)
      local fault = p.world.faults[1]
      if not fault or fault.to or p.now() < fault.time + 100 then return request(...) end
    end
    program(p)
  end)
  options.outage = is_long and 120 or nil
  is(is_long and "no failover" or "held", check "leader")
end)

law.each("a program that slows with age is compared at the same age", { BOTH }, function(is_flawed)
  local world, check, options = client("working", "", "", function(p)
    local started = p.now()
    for round = 1, math.huge do
      local fault = p.world.faults[1]
      local is_hurt = is_flawed and fault and fault.time > started and round % 2 == 0
      if not is_hurt and p.request("job", function() return true end) then p.print "done" end

      local is_old = p.now() - started > 150
      p.sleep(is_old and 1 or 0.4)
    end
  end)
  options.outage = 100
  is(is_flawed and "partial recovery" or "held", check "cut")
  if not is_flawed then has("less work as it gets older", world.limits) end
end)

law.times("a cache that does not fail over has a note", 1, function()
  local world, check = client("working", "cache pinned")
  is("held", check "leader")
  has("without any reply from the store", world.limits)
end)

law.each("health must last", { { "registers", "working" } }, function(sign)
  local world, check = client(sign, "", "", function(p, program)
    local request = p.request
    function p.request(...)
      local fault = p.world.faults[1]
      if not fault or p.now() < fault.time + 12 then return request(...) end
    end
    program(p)
  end)
  is({ "no failover", 0 }, { check "leader", world.figures.work })
end)

law.each("a probe counts its failures", { BOTH }, function(is_flawed)
  local world, check, options = client("working", "")
  local count = 0
  function options.working(c, app)
    count = count + 1
    is("a1", app.name)
    return not (is_flawed and not c[1].alive and count % 8 == 0) or nil
  end
  is(is_flawed and "partial failover" or "held", check "leader")
  if is_flawed then has("15 of 12", world.reason) end
end)

law.rows("a wait ends early only if nothing can wake the program", {
  { math.huge, nil, true }, { 250, nil, false }, { math.huge, "m1", true }, { math.huge, "m2", false },
}, function(timer, peer, is_early)
  for _, sign in ipairs(SIGNS) do
    local world, check, options = client(sign, "pinned")
    options.within, world.dormant_until = 300, timer
    world.open_connections[1] = peer and { peer = peer, port = 1, opened = 0, is_established = true }
    is({ "no failover", is_early }, { check "leader", world.time < 150 })
  end
end)

law.each("a watcher is not blamed for a value that the store has lost", { BOTH }, function(is_store)
  local world, check = client("watches", "", "", function(p, program)
    local print_line = p.print
    function p.print(line)
      print_line(line)
      if line ~= "config is 103" or p.has_returned then return end
      p.has_returned = true
      if is_store then p.world.values.k = "102" else print_line "config is 102" end
    end
    program(p)
  end)
  is({ not is_store, is_store }, { check "leader" == "stale value", #world.limits == 1 })
end)

law.times("a finding has the lines since its fault, each kind once", 1, function()
  local world, check = client("working", "", "", function(p)
    p.print "starting"
    for round = 1, math.huge do
      p.peer = p.world.store[1]
      if p.request("job", function() return true end) then p.print "done" else p.print("error " .. round) end
      p.sleep(0.5)
    end
  end)
  is("no failover", check "leader")
  local texts = {}
  for place, line in ipairs(world.finding.lines) do texts[place] = line[3]:gsub("[%d.]+", "N") end
  is({ "has no connection to another machine", "log: error N (N times, last at Ns)",
    "note: the check compacts the store's history up to revision true" }, texts)
end)

law.rows("patterns may be lists", {
  { { working = { "^other", "^done" } }, "held" }, { { working = { "^other" } }, "not judged" },
  { { working = {} }, "refused" }, { { working = { "^done", 5 } }, "refused" },
  { { working = { a = "x" } }, "refused" }, { { watches = "k", shows = { "was (.*)", "is (.*)" } }, "held" },
  { { watches = "k", shows = { "(.)", "a" } }, "refused" },
  { { working = "^done", accept = "needs fencing" }, "refused" },
}, function(options, wanted)
  local world = client(options.watches and "watches" or "working", "")
  is(wanted, world.check(ROWS.leader, options))
end)
