-- SPDX-License-Identifier: Apache-2.0
-- One scenario for each row of the table of faults, and for a turn. The fault ends, and only then does the workload
-- begin, in which --plant or the parameter `flaw` puts a bug. ended_faults.sh reads the rows' names and targets.

local function others(c, m)
  local list = {}
  for _, other in ipairs(c:members()) do
    if other ~= m then table.insert(list, other) end
  end
  return list
end

local function injected(kind, options)
  return function(c, m)
    options = options or {}
    options.on = m
    local fault = assert(c:inject(kind, options))
    sleep(3*s)
    fault:undo()
  end
end

local function all_down(how)
  return function(c)
    for _, m in ipairs(c:members()) do m[how](m) end
    sleep(1*s)
  end
end

local function clock(begins, ends)
  return function(c)
    for _, m in ipairs(c:members()) do m:clock(begins) end
    sleep(2*s)
    for _, m in ipairs(c:members()) do m:clock(ends) end
  end
end

local function disk(begins, ends)
  return function(c, m)
    m:disk(begins)
    c:client { timeout = 2*s }:async("delete", "unused")
    sleep(3*s)
    if ends then m:disk(ends) end
  end
end

local function link(begins, ends)
  return function(c, m)
    c:link(m, others(c, m)[1], begins)
    sleep(3*s)
    c:link(m, others(c, m)[1], ends)
  end
end

local function replace(c, m)
  if m.alive then m:crash() end
  sleep(6*s) -- The others accept a change only after they have been connected for a while.
  expect(c:replace_member(m))
  return m
end

local function damaged(fault)
  return function(c, m)
    fault(c, m)
    return replace(c, m)
  end
end

local ROWS = {
  -- name, target, fault, options
  { "crash", "core", injected "crash" },
  { "power_off", "core", injected "power_off" },
  { "crash_all", "core", all_down "crash" },
  { "blackout", "core", all_down "power_off" },
  { "stop", "core", injected "stop" },
  { "pause", "core", injected "pause" },
  { "slow", "core", injected("slow", { factor = 1000 }) },
  { "stall", "core", function(_, m) m:stall { timer = 3*s } sleep(3*s) end },
  { "sick_host", "core", function(c, m) c:isolate(m) injected "pause"(c, m) end },
  { "not_started", "core", function(c) c:start(c[1]) c:start(c[2]) sleep(5*s) c:start(c[3]) end,
    { cluster = { start = "none" } } },
  { "skew", "core", clock({ skew = 1*hour }, { skew = 0 }) },
  { "drift", "core", clock({ drift = 0.9 }, { drift = 0 }) },
  { "drift", "core", clock({ drift = -0.9 }, { drift = 0 }), name = "slow drift" },
  { "freeze", "core", clock({ freeze = 2*s }, { drift = 0 }) },
  { "isolate", "core", injected "isolate" },
  { "partition", "core", function(c, m) c:partition({ m }, others(c, m)) sleep(3*s) end },
  { "cut", "core", function(c, m) c:cut(m, others(c, m)[1]) sleep(3*s) end },
  { "delay", "core", function(c, m) c:hold(m, others(c, m)[1]) sleep(3*s) end },
  { "late", "core", injected("late", { latency = 400*ms }) },
  { "lag", "core", link({ latency = 400*ms }, { latency = 1*ms }) },
  { "storm", "core", function(c) c:network { latency = 300*ms } sleep(3*s) c:network { latency = 1*ms } end },
  { "loss", "core", injected("loss", { loss = 0.5 }) },
  { "bad_link", "core", link({ corrupt = 0.3, duplicate = 0.3 }, { corrupt = 0, duplicate = 0 }) },
  { "mtu", "core", link({ mtu = 600 }, { mtu = 1500 }), { network = { tcp = true } } },
  { "disconnect", "core", function(c) local cli = c:client() cli:get("unused") cli:disconnect() end },
  { "client", "core", function(c) local cli = c:client() cli:pause() sleep(1*s) cli:resume() end },
  { "move", "core", function(c, m)
    local url = m:move {}
    eventually(function() return c:update_member(m, url) end, { within = 1*min }) -- The election may lose a proposal.
  end },
  { "disk_stall", "core", disk { stall = 2*s } },
  { "disk_slow", "core", disk({ sync = 300*ms }, { sync = 1*ms }) },
  { "disk_bandwidth", "core", disk({ bandwidth = 1*KiB }, { bandwidth = 0 }) },
  { "disk_error", "core", disk({ error = { write = 1 } }, { error = { write = 0 } }) },
  { "sync_error", "core", disk({ error = { sync = 1 } }, { error = { sync = 0 } }) },
  { "disk_full", "core", disk({ full = 1 }, { full = 0 }) },
  { "disk_lie", "core", disk({ lie = true }, { lie = false }) },
  { "bit_flip", "core", damaged(disk { rot = 5 }) },
  { "file_damage", "core", damaged(function(_, m) m:crash() m:disk { file = "/wal/", remove = true } end) },
  { "misdirect", "core", damaged(disk({ misdirect = 1 }, { misdirect = 0 })) },
  { "wipe", "core", damaged(function(_, m) m:crash() m:wipe() end) },
  { "stale_disk", "core", function(_, m) m:crash() m:restart { image = m:image() } end },
  { "membership", "core", replace },
  { "update_member", "core", function(c, m) expect(c:update_member(m)) end },
  { "move_leader", "core", function(c, m) expect(c:move_leader(others(c, m)[1])) end },
  { "snapshot", "core", function(c, m)
    m:crash()
    for _ = 1, 12 do c:client { endpoints = others(c, m) }:delete("unused") end
  end, { cluster = { snapshot_entries = 4, catchup_entries = 1 } } },
  { "defrag", "core", function(_, m) expect(m:defrag()) end },
  { "compact", "core", function(c) c:client():compact(1) end },
  { "drop", "core", injected "drop" },
  { "message_hold", "core", injected "hold" },
  { "duplicate", "core", injected "duplicate" },
  { "campaign", "core", function(c, m)
    local heir = others(c, m)[1]
    c:inject("campaign", { on = heir })
    m:crash()
    expect(c:await_leader { within = 5*min } == heir)
  end },

  { "lock_hold", "etcd", function(_, m)
    m:lock_sites()
    sleep(1*s)
    m:hold_at(m:lock_sites()[1].name, { hold = 1*s })
    sleep(3*s)
  end },
  { "signal", "etcd", function(_, m) m:signal("STOP") sleep(3*s) m:signal("CONT") end },
  { "port_cut", "etcd", function(c, m) c:cut(m, others(c, m)[1], { port = 2380 }) sleep(3*s) end },
  { "reset", "etcd", function(c, m) c:reset(m) end },
  { "dns", "etcd", function(c, m) c:dns(m, false) sleep(3*s) c:dns(m, true) end },
  { "certificate", "etcd", function(_, m) m:certificate { trusted = false } sleep(3*s) m:certificate {} end,
    { cluster = { tls = true } } },
  { "turn", "etcd", function(c)
    c:turn(c:followers(), { slow = true, pause = true })
    c:turn(c:members())
  end },

  { "recreate", "compose", function(c) c[1]:recreate() end },
  { "redeploy", "compose", all_down "recreate" },
  { "delete", "pods", function(c) c[1]:delete() sleep(10*s) end },
  { "evict", "pods", function(c) c:evict { c[1] } sleep(10*s) end },
  { "rollout", "pods", function(c) c:rollout() sleep(30*s) end },
  { "node_loss", "pods", function(c) c[1]:node_loss() end },
  { "volume_loss", "pods", function(c) c[1]:volume_loss() sleep(10*s) end },
}

local FLAWS = {}

-- What --plant needs.
function FLAWS.planted(c)
  local cli = c:client()
  local watch = cli:watch("k")
  sleep(100*ms)
  local lease = cli:grant(20*s)
  for i = 1, 4 do
    cli:put("k", "v" .. i)
    cli:put("own" .. i, "v")
    cli:get("k")
    if lease then lease:ttl() end
    sleep(100*ms)
  end
  watch:cancel()
end

-- The same for a store that has only put and get.
function FLAWS.registers(c)
  local cli = c:client()
  for i = 1, 4 do
    cli:put("k", "v" .. i)
    cli:get("k")
  end
end

-- Without fencing, a deposed leader renews a lease that its successor then ends early.
function FLAWS.lease(c)
  local old = c:leader()
  local lease = c:client { endpoints = c:followers() }:grant(12*s)
  local stale = c:client { endpoints = old, timeout = 8*s }
  stale:get("k")
  c:isolate(old)
  old:pause()
  c:await_leader { other_than = old }
  sleep(3*s)
  spawn(function() stale:lease(lease.id):keepalive() end)
  sleep(100*ms)
  old:resume()
  sleep(12*s)
end

-- A leader that reads under its own lease misses its successor's write.
function FLAWS.read(c)
  local old = c:leader()
  local stale = c:client { endpoints = old }
  stale:put("k", "old")
  c:isolate(old)
  old:pause()
  c:client { endpoints = c:await_leader { other_than = old } }:put("k", "new")
  old:resume()
  stale:get("k")
end

-- All disks acknowledge a write that they then lose.
function FLAWS.log(c)
  for _, m in ipairs(c:members()) do m:disk { lie = true } end
  c:client():put("k", "v")
  sleep(100*ms)
  for _, m in ipairs(c:members()) do
    if m.alive then m:power_off() m:disk { lie = false } m:restart() end
  end
  sleep(5*s)
end

local flaw = param("flaw", "planted")
local OPTIONS = { lease = { lease_fencing = false }, read = { read = "lease" } }

for _, row in ipairs(ROWS) do
  local options = row[4] or {}
  options.tags = { row[2] }
  options.cluster = options.cluster or {}
  for name, value in pairs(OPTIONS[flaw] or {}) do options.cluster[name] = value end

  options.run = function(c)
    if options.cluster.start ~= "none" then c:await_healthy() end
    local removed = row[3](c, c:leader())

    c:heal()
    for _, m in ipairs(c:members()) do
      if not m.alive and m ~= removed then m:restart() end
    end
    sleep(5*s)
    c:await_healthy()
    note("the fault has ended")
    FLAWS[flaw](c)
  end
  scenario(row.name or row[1])(options)
end
