-- A random sequence of an operator's legal calls, without sleeps. The model below knows what is legal, and which error
-- each request gets, so all targets must agree with it.
local c, members, is_down
local steps = {}

local function those(are_down)
  local list = {}
  for _, m in ipairs(members) do
    if (is_down[m] or false) == are_down then table.insert(list, m) end
  end
  return list
end

local function start(m)
  choose { function() m:start() end, function() m:restart() end, function() c:start(m) end }()
  is_down[m] = nil
end

local function recover()
  for _, m in ipairs(those(true)) do start(m) end
  c:await_healthy()
end

local function refused(code, done, err) expect(not done and err.code == code) end

function steps.take_down()
  for _ = 1, random(0, #those(false)) do
    local m = choose(those(false))
    m[choose { "stop", "stop", "crash", "power_off" }](m)
    is_down[m] = true
  end
end

function steps.restart_in_turn()
  for _, m in ipairs(shuffle(those(false))) do
    m:stop()
    start(m)
  end
end

function steps.restore()
  recover()
  local backup = assert(c:backup(choose(members)))
  for _, m in ipairs(members) do m:stop() end
  members = assert(c:restore(backup))
  c:await_healthy()
end

function steps.replace()
  recover()
  local m = choose(c:followers())
  m:stop()
  m:wipe()
  expect(c:remove_member(m))
  expect(c:add_member { on = m, start = false })
  start(m)
  c:await_healthy()
end

function steps.ask_wrongly()
  recover()
  local cli = c:client()
  local revision = assert(cli:put("k", "v"))
  refused("future revision", cli:get("k", { rev = revision + 100 }))
  refused("lease not found", cli:lease(7):keepalive())
  refused("member is not a learner", c:promote(c:followers()[1]))
end

function steps.ask_without_quorum()
  recover()
  local survivor = c:followers()[1]
  local lease = assert(c:client { endpoints = survivor }:grant(60*s))
  for _, m in ipairs(members) do
    if m ~= survivor then m:crash() end
    is_down[m] = m ~= survivor
  end
  refused("timeout", c:client { endpoints = survivor, timeout = 1*s }:put("k", "w"))
  refused("no leader", lease:keepalive())
end

scenario "an operator's calls" { run = function(cluster)
  c, members, is_down = cluster, cluster:members(), {}
  c:await_healthy()
  local names = {}
  for name in pairs(steps) do table.insert(names, name) end
  for _ = 1, 6 do steps[choose(names)]() end

  recover()
  expect(#c == 3 and c:client():put("k", "last"))
end }
