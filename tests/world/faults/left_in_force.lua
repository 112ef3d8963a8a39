-- SPDX-License-Identifier: Apache-2.0
-- One scenario for each row of the table of faults, and for faults of links one for a link and one for the network.
-- Each seed draws an amount, the victims and a duration, and returns with the fault in force. The system is correct.

local function choose(list) return list[random(#list)] end

local function others(c, m)
  local list = {}
  for _, other in ipairs(c:members()) do
    if other ~= m then table.insert(list, other) end
  end
  return list
end

-- The leader, a follower, or all members.
local function on_victims(inject)
  return function(c)
    for _, m in ipairs(choose { { c:leader() }, { c:followers()[1] }, c:members() }) do inject(m, c) end
  end
end

local function on_one(inject)
  return function(c) inject(choose(c:members()), c) end
end

local function on_all(how)
  return function(c)
    for _, m in ipairs(c:members()) do m[how](m) end
  end
end

local function call(how) return on_victims(function(m) m[how](m) end) end

local function disk(name, amounts)
  return on_victims(function(m) m:disk { [name] = choose(amounts) } end)
end

local function injected(kind)
  return on_victims(function(m, c) c:inject(kind, { on = m }) end)
end

-- In a real program, each simulated second costs time.
local LONG = param("long", 1*hour)
local DELAYS = { 40*ms, 200*ms, 700*ms, 3*s, 20*s, LONG }

local SETTINGS = {
  { "late", "latency", DELAYS, network = "storm" },
  { "loss", "loss", { 0.001, 0.3, 0.9, 1 } },
  { "bad_link", "bandwidth", { 100, 2*KiB, 64*KiB, 1*GiB } },
  { "bad_link", "corrupt", { 0.001, 0.5, 1 } },
  { "bad_link", "duplicate", { 0.1, 1 } },
  { "bad_link", "reorder", { 0.1, 1 } },
  { "bad_link", "queue", { 1, 4 } },
  { "mtu", "mtu", { 100, 600 } },
}

local ROWS = {
  -- name, target, fault, options
  { "crash", "all", call "crash" },
  { "power_off", "all", call "power_off" },
  { "crash_all", "all", on_all "crash" },
  { "blackout", "all", on_all "power_off" },
  { "stop", "all", call "stop" },
  { "pause", "all", call "pause" },
  { "slow", "all", on_victims(function(m) m:slow(choose { 2, 100, 10000 }) end) },
  { "stall", "core", on_victims(function(m) m:stall { timer = choose(DELAYS) } end) },
  { "sick_host", "all", on_one(function(m, c) c:isolate(m) m:disk { sync = choose(DELAYS) } end) },
  { "not_started", "core", function(c) c:start(c[1]) c:start(c[2]) end, { cluster = { start = "none" } } },
  { "skew", "all", on_victims(function(m) m:clock { skew = choose { -1*hour, 2*s, 1*hour } } end) },
  { "drift", "all", on_victims(function(m) m:clock { drift = choose { -0.99, -0.5, -0.1, 0.1, 1 } } end) },
  { "freeze", "all", on_victims(function(m) m:clock { freeze = choose(DELAYS) } end) },
  { "isolate", "all", injected "isolate" },
  { "partition", "all", function(c) c:partition({ c[1] }, { c[2] }, { c[3] }) end },
  { "cut", "all", on_victims(function(m, c) c:cut(m, others(c, m)) end) },
  { "delay", "all", on_victims(function(m, c) c:hold(m, others(c, m)) end) },
  { "lag", "all", on_one(function(m, c) c:inject("late", { to = m, latency = choose(DELAYS) }) end) },
  { "disconnect", "all", function(_, cli) cli:disconnect() end },
  { "client", "all", function(c, cli) c:link(cli, c:leader(), { latency = choose(DELAYS) }) cli:pause() end },
  { "move", "core", on_one(function(m) m:move {} end) },
  { "disk_stall", "all", disk("stall", DELAYS) },
  { "disk_slow", "all", disk("sync", DELAYS) },
  { "disk_slow", "all", disk("latency", DELAYS), name = "disk_slow: writes" },
  { "disk_bandwidth", "all", disk("bandwidth", { 1*KiB, 16*KiB, 1*MiB, 1*GiB }) },
  { "disk_error", "core", on_one(function(m) m:disk { error = { write = choose { 0.1, 1 } } } end) },
  { "sync_error", "core", on_one(function(m) m:disk { error = { sync = choose { 0.1, 1 } } } end) },
  { "disk_full", "core", on_one(function(m) m:disk { full = 1 } end) },
  { "disk_lie", "core", on_one(function(m) m:disk { lie = true } end) },
  { "misdirect", "core", on_one(function(m) m:disk { misdirect = choose { 0.1, 1 } } end) },
  { "bit_flip", "core", on_one(function(m) m:disk { rot = 5 } end) },
  { "file_damage", "core", on_one(function(m) m:crash() m:disk { file = "/wal/", remove = true } end) },
  { "wipe", "core", on_one(function(m) m:crash() m:wipe() end) },
  { "stale_disk", "core", on_one(function(m) m:crash() m:restart { image = m:image() } end) },
  { "drop", "core", injected "drop" },
  { "message_hold", "core", on_victims(function(m, c) c:inject("hold", { on = m, type = "MsgApp" }) end) },
  { "duplicate", "core", injected "duplicate" },
  { "campaign", "core", on_one(function(m, c) c:inject("campaign", { on = m }) end) },

  { "lock_hold", "etcd",
    on_victims(function(m) m:hold_at("*", { share = 0.05, hold = choose(DELAYS), times = 3 }) end) },
  { "signal", "etcd", on_victims(function(m) m:signal("STOP") end) },
  { "port_cut", "etcd", on_victims(function(m, c) c:cut(m, others(c, m), { port = 2380 }) end) },
  { "reset", "etcd", on_victims(function(m, c) c:reset(m) end) },
  { "dns", "etcd", on_victims(function(m, c) c:dns(m, false) c:reset(m) end) },
  { "certificate", "etcd", on_victims(function(m, c) m:certificate { trusted = false } c:reset(m) end),
    { cluster = { tls = true } } },
}

for _, setting in ipairs(SETTINGS) do
  local kind, name, amounts = table.unpack(setting)
  local on_link = on_victims(function(m, c)
    local amount = choose(amounts)
    for _, peer in ipairs(others(c, m)) do c:link(m, peer, { [name] = amount }) end
  end)
  local function on_network(c) c:network { [name] = choose(amounts) } end

  local whole = setting.network or kind
  table.insert(ROWS, { kind, "all", on_link, name = ("%s: %s of links"):format(kind, name) })
  table.insert(ROWS, { whole, "all", on_network, name = ("%s: %s of the network"):format(whole, name) })
end

for _, row in ipairs(ROWS) do
  local kind, target, inject, options = row[1], row[2], row[3], row[4] or {}
  options.tags = target == "all" and { "core", "etcd", "driver" } or { target, "only_" .. target }
  options.intends = { "idle_fault", "idle_trigger", "refused_start" }
  options.run = function(c)
    local cli
    if kind ~= "not_started" then
      c:await_healthy()
      cli = c:client()
      expect(cli:put("k", "v"))
      if offers("leases") then cli:put("leased", "v", { lease = cli:grant(choose { 5*s, 40*s }) }) end
      c:load { clients = 2, rate = 5, mix = { put = 1, get = 1 } }
    end

    inject(c, cli)
    sleep(choose { 1*ms, 1*s, 20*s })
  end
  scenario(row.name or kind)(options)
end
