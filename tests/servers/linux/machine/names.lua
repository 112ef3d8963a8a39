-- Returns what the C library on m2 finds, and how long that took.
local function look_up(c, name, database)
  local start = now()
  local result = c:exec({ "getent", database or "ahostsv4", name }, { on = c[2], within = 1*min })
  return result.stdout:match("^%S+") or "nothing", now() - start
end

local function gives(c, name, address, from, to)
  local found, time = look_up(c, name)
  expect(found == address, name .. " is " .. found)
  expect(time >= from and time < to, "it took " .. time)
end

local function ask(c, name, kind)
  return c:exec({ "python3", "-IS", "/probe.py", "query", name, kind }, { on = c[2] }).stdout
end

scenario "the name server knows the machines" {
  run = function(c)
    expect(ask(c, "M3", "1") == "0 10.0.0.3\n")
    expect(ask(c, "m3", "28") == "0\n", "a name without that type")
    expect(ask(c, "example.org", "1") == "3\n")
    expect(ask(c, "3.0.0.10.in-addr.arpa", "12") == "0 m3\n")
    expect(look_up(c, "m3.ipv6", "ahostsv6") == "fd00::a00:3")
    gives(c, "unknown", "nothing", 0, 10*ms)
  end,
}

scenario "lookups of one name go wrong" {
  run = function(c)
    c:dns(c[1], { latency = 3*s })
    gives(c, "m1", "10.0.0.1", 3*s, 3.1*s)
    gives(c, "m3", "10.0.0.3", 0, 10*ms)
    c:dns(c[1], { silent = true })
    gives(c, "m1", "nothing", 10*s, 10.1*s) -- Two attempts of 5 s.
    c:dns(c[1], { fails = true })
    expect(ask(c, "m1", "1") == "2\n")
    c:dns(c[1], { address = c[3] })
    gives(c, "m1", "10.0.0.3", 0, 10*ms)
    c:dns(c[1], { address = "10.9.9.9", latency = 1*s })
    gives(c, "m1", "10.9.9.9", 1*s, 1.1*s)
    c:dns(c[1], false)
    expect(ask(c, "m1", "1") == "3\n")
    c:dns(c[1], true)
    gives(c, "m1", "10.0.0.1", 0, 10*ms)
  end,
}

scenario "the whole name server goes wrong" {
  run = function(c)
    c:dns { latency = 2*s }
    gives(c, "m3", "10.0.0.3", 2*s, 2.1*s)
    gives(c, "unknown", "nothing", 2*s, 2.1*s)
    gives(c, "localhost", "127.0.0.1", 0, 10*ms)
    spawn(function() look_up(c, "m1") end)
    sleep(1*s)
    c[2]:power_off() -- With a reply on its way.
    c[2]:restart()
    c:dns(true)
    gives(c, "m3", "10.0.0.3", 0, 10*ms)
  end,
}

scenario "damaged questions do not disturb it" {
  run = function(c)
    local command = { "python3", "-IS", "/probe.py", "garble", tostring(param("questions", 2000)) }
    local result = c:exec(command, { on = c[2], within = 1*hour })
    expect(result.stdout == "0 1 3 4\n", result.stdout .. result.stderr)
  end,
}
