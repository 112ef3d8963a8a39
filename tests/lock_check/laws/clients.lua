-- client_check on programs whose flaw is known, and the bounds of each sign of health.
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
  { "regap", "cut", "watches" },
}, function(traits, failing, only_sign, rule)
  for _, sign in ipairs(only_sign and { only_sign } or SIGNS) do
    for row in pairs(ROWS) do
      local world, check = client(sign, traits, choose { "", "revisions" })
      is({ sign, row, law.set(failing)[row] and (rule or "no recovery") or "held", {} },
        { sign, row, check(row), world.limits })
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
  is(not exits and sign ~= "registers", world.reason:find 'printed "hello"' ~= nil)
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
