-- SPDX-License-Identifier: Apache-2.0
-- test: PROGRAM run FILE --jobs 1
-- A site's name in faults, the members that a cluster still has, and the names that c:inject and c:nemesis share.
local function in_zones(name, run)
  scenario(name) { seeds = 2, sites = { east = 1, north = 1, west = 1 }, network = { rtt = 2*ms }, run = function(c)
    c:await_healthy()
    run(c, c:members("east")[1], c:members("west")[1])
  end }
end

local function reaches(client) return client:get("k", { serializable = true }) ~= false end

local function client_in(c, site, member)
  local client = c:client { site = site, endpoints = member, timeout = 1*s }
  expect(reaches(client))
  return client
end

in_zones("an isolated site keeps its own links, and earlier cuts stay", function(c, east, west)
  local inside, outbound, inbound = client_in(c, "east", east), client_in(c, "east", west), client_in(c, "west", east)
  local cut, elsewhere = client_in(c, "north", west), client_in(c, "north", west)
  c:cut(cut, west)
  c:isolate("east")
  expect(reaches(inside) and reaches(elsewhere))
  expect(not reaches(outbound) and not reaches(inbound) and not reaches(cut))
  c:heal()
  eventually(function() return reaches(outbound) and reaches(cut) end, { within = 60*s })
end)

in_zones("the loss of a site is one call", function(c, east, west)
  local lost, spared = client_in(c, "east", west), client_in(c, "west", west)
  local loss = c:inject("power_off", { on = "east" })
  expect(not east.alive and west.alive)
  expect(not reaches(lost) and reaches(spared))
  loss:undo()
  expect(east.alive)
  eventually(function() return reaches(lost) end, { within = 60*s })
end)

for name, fault in pairs {
  partition = function(c) c:partition("east", { "west", "north" }) end,
  cut = function(c) c:cut("east", "west") end,
  hold = function(c) c:hold("east", "west") end,
  link = function(c) c:link("east", "west", { latency = 1.5*s }) end,
  loss = function(c) c:inject("loss", { on = "east", loss = 1 }) end,
} do
  in_zones(name .. " takes a site, with its clients", function(c, _, west)
    local lost, spared = client_in(c, "east", west), client_in(c, "west", west)
    fault(c)
    expect(not reaches(lost) and reaches(spared))
  end)
end

in_zones("c:nemesis takes a site", function(c, east, west)
  c:nemesis { kinds = { "crash" }, on = "east", every = 1*s, heal_after = 0.5*s, during = 4*s }
  eventually(function() return not east.alive end, { within = 2*s })
  always(function() return west.alive end, { during = 4*s })
end)

in_zones("c:members leaves out a removed member, even one that never learns of it", function(c, east)
  east:power_off()
  expect(#c:members() == 3)
  local fresh = c:replace_member(east)
  expect(#c:members() == 3 and c:members()[3] == fresh)
  expect(#c:members("east") == 1 and c:members("east")[1] == fresh)
  expect(#c:members { removed = true } == 4 and #c == 4)
end)

scenario "a stall lasts until it is undone" { seeds = 1, cluster = { members = 1 }, run = function(c)
  local client = c:client { timeout = 2*s }
  expect(client:put("k", "1"))
  local stall = c:inject("disk_stall", { on = c[1] })
  expect(client:put("k", "2") == false)
  stall:undo()
  expect(client:put("k", "3"))
end }

-- Each name of --faults that works on a core is taken by both calls, or refused by both in the same words.
local NEEDS_PROGRAMS = {
  recreate = true, node_loss = true, reset = true, dns = true, certificate = true, delete = true, evict = true,
  rollout = true, volume_loss = true,
}
local OPTIONS = {
  partition = { on = 1, to = 2 }, cut = { on = 1, to = 2 }, delay = { on = 1, to = 2 },
  late = { on = 1, latency = 0.1 }, lag = { on = 1, latency = 0.1 }, storm = { latency = 0.1 }, loss = { loss = 0.1 },
  slow = { on = 1, factor = 500 }, skew = { on = 1, amount = 5 }, mtu = { amount = 576 },
  disk_bandwidth = { on = 1, amount = 4*KiB },
}

for name, kind in pairs(fault_kinds()) do
  if name == kind.name and not NEEDS_PROGRAMS[name] then
    scenario("the name " .. name) { seeds = 1, intends = { "idle_fault" }, run = function(c)
      c:await_healthy()
      c:load { rate = 10 }
      local is_drawn, drawing = pcall(c.nemesis, c, { kinds = { name }, every = 2*s, heal_after = 1*s, during = 3*s })
      sleep(5*s)
      local is_injected, fault = pcall(c.inject, c, name, OPTIONS[name] or { on = 1 })
      expect(is_drawn == (kind.fuzzers.nemesis == true))
      expect(is_injected == (is_drawn and name ~= "membership"))
      if is_injected then
        sleep(1*s)
        fault:undo()
        if not c[1].alive then c[1]:restart() end
      end
      expect(is_drawn or fault:find(drawing:match '"[a-z_]+" .*', 1, true))
    end }
  end
end
