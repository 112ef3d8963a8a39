-- c:inject on the built-in core. A serializable read probes the link between a client and its only member.

local function connect(c)
  c:await_healthy()
  local m = c:followers()[1]
  local cli = c:client { endpoints = m, timeout = 5*s, reconnect = 100*ms }
  local function is_fast()
    cli:get("k", { serializable = true }) -- It may have to reconnect first.
    local sent = now()
    return cli:get("k", { serializable = true }) == nil and now() - sent < 100*ms
  end
  return m, cli, is_fast
end

local OPTIONS = {
  isolate = function(_, cli) return { on = cli } end,
  partition = function(m, cli) return { on = { cli }, to = { m } } end,
  cut = function(m, cli) return { on = cli, to = m } end,
  delay = function(m, cli) return { on = cli, to = m } end,
  late = function(m, cli) return { on = cli, to = m, latency = 150*ms } end,
  loss = function(m, cli) return { on = cli, to = m, loss = 1 } end,
  storm = function() return { latency = 150*ms } end,
  slow = function(m) return { on = m, factor = 100000 } end,
}

for first, first_options in pairs(OPTIONS) do
  for second, second_options in pairs(OPTIONS) do
    scenario(("%s and %s end separately, in either order"):format(first, second)) { seeds = 1, run = function(c)
      local m, cli, is_fast = connect(c)
      for undone = 1, 2 do
        local faults = { c:inject(first, first_options(m, cli)), c:inject(second, second_options(m, cli)) }
        sleep(10*ms)
        faults[undone]:undo()
        faults[undone]:undo()
        expect(not is_fast(), "the other fault stays")
        faults[3 - undone]:undo()
        eventually(is_fast, { within = 60*s, every = 1*s })
      end
    end }
  end
end

local OWN_FAULTS = {
  cut = function(c, m, cli) c:cut(cli, m) end,
  delay = function(c, m, cli) c:hold(cli, m) end,
  late = function(c, m, cli) c:link(cli, m, { latency = 120*ms }) end,
  storm = function(c) c:network { latency = 120*ms } end,
  slow = function(_, m) m:slow(90000) end,
}

for own, inject_own in pairs(OWN_FAULTS) do
  for kind, options in pairs(OPTIONS) do
    for _, order in ipairs { "earlier", "later" } do
      scenario(("undoing %s leaves the scenario's %s %s"):format(kind, order, own)) { seeds = 1, run = function(c)
        local m, cli, is_fast = connect(c)
        if order == "earlier" then inject_own(c, m, cli) end
        local fault = c:inject(kind, options(m, cli))
        if order == "later" then inject_own(c, m, cli) end
        sleep(10*ms)
        fault:undo()
        expect(not is_fast())
      end }
    end
  end
end

scenario "c:heal ends all cuts, and a late undo ends no new one" { seeds = 1, run = function(c)
  local m, cli, is_fast = connect(c)
  local old = c:inject("cut", { on = cli, to = m })
  sleep(1*s)
  c:heal()
  expect(is_fast())
  c:inject("cut", { on = cli, to = m })
  old:undo()
  expect(not is_fast())
end }

scenario "a link can be slowed more often than the simulation has slots for links" { seeds = 1, run = function(c)
  local m, cli, is_fast = connect(c)
  for _ = 1, 300 do c:inject("late", OPTIONS.late(m, cli)):undo() end
  c:inject("late", OPTIONS.late(m, cli))
  expect(not is_fast())
end }

scenario "a repair does not restart a machine that another fault has killed" {
  seeds = 1, intends = { "idle_fault" }, run = function(c)
  local m = connect(c)
  local crash = c:inject("crash", { on = m })
  expect(select(2, c:inject("pause", { on = m })) == m.name .. " is down")
  m:restart()
  m:power_off()
  crash:undo()
  expect(not m.alive)
  m:restart()
  c:inject("stop", { on = m }):undo()
  sleep(20*s)
  expect(m.alive)
end }

scenario "c:nemesis leaves the scenario's isolation" { seeds = 3, cluster = { members = 5 }, run = function(c)
  c:await_healthy()
  c:isolate(c[1])
  c:nemesis { kinds = { "cut", "isolate", "partition" }, on = { c[2], c[3] }, every = 1*s, during = 10*s }
  sleep(20*s)
  expect(not c:client { endpoints = c[1], timeout = 5*s }:put("k", "v"))
end }

scenario "damage is confined to one machine" { seeds = 1, run = function(c)
  c:await_healthy()
  expect(c:tolerates("disk_full", { on = c[2] }))
  c[1]:disk { lie = true }
  sleep(1*s)
  expect(c:tolerates("disk_full", { on = c[1] }) and c:tolerates("crash", { on = c[2] }))
  expect(not c:tolerates("disk_full", { on = c[2], requested = true }))
end }

scenario "a fault needs its capability unless it is requested" { seeds = 1, run = function(c)
  expect(select(2, c:tolerates("certificate")) == "the server does not offer tls")
  expect(c:tolerates("certificate", { requested = true }))
end }
