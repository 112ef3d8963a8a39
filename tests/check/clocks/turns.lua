-- SPDX-License-Identifier: Apache-2.0
-- A turn ends only the faults that it has begun.
local function case(name, body, options)
  options = options or {}
  options.seeds = 1
  options.run = function(c)
    c:await_healthy()
    body(c, c:leader(), table.unpack(c:followers()))
  end
  scenario(name)(options)
end

local function rate_of(m)
  local before = m.now
  sleep(1*s)
  return m.now - before
end

case("the scenario's drift outlasts a slow turn", function(c, leader, _, pivot)
  pivot:clock { drift = 0.2 }
  c:turn({ leader, pivot }, { slow = true, steps = 1 })
  c:turn(c:members())
  expect(math.abs(rate_of(pivot) - 1.2) < 1e-6)
end)

case("a machine's own drift outlasts a slow turn", function(c, leader, _, pivot)
  local rate = rate_of(pivot)
  c:turn({ leader, pivot }, { slow = true, steps = 1 })
  c:turn(c:members())
  expect(rate ~= 1 and math.abs(rate_of(pivot) - rate) < 1e-6)
end, { clock = { drift = 0.001 } })

case("a drift that begins during a slow turn stays", function(c, leader, _, pivot)
  spawn(function() pivot:clock { drift = 0.2 } end)
  c:turn({ leader, pivot }, { slow = true, steps = 1 })
  c:turn(c:members())
  expect(math.abs(rate_of(pivot) - 1.2) < 1e-6)
end)

case("a pause that replaces the turn's stays", function(c, leader, absent, pivot)
  c:turn({ leader, pivot }, { pause = true, steps = 0 })
  absent:resume()
  absent:pause()
  c:turn(c:members(), { steps = 0 })
  expect(absent.paused)
end, { intends = { "idle_fault" } })

for _, how in ipairs { "c:hold", "c:inject" } do
  case("a link that " .. how .. " holds stays held", function(c, leader, victim, other)
    if how == "c:hold" then c:hold(leader, victim) else c:inject("delay", { on = leader, to = victim }) end
    c:turn({ leader, other }, { steps = 0 })
    sleep(50*ms)
    c:turn(c:members(), { steps = 0 })

    local revision = assert(c:client { endpoints = leader }:put("k", "v"))
    sleep(300*ms)
    expect(other.revision == revision and victim.revision < revision)
  end)
end

case("a turn's own holds end", function(c, leader, victim, other)
  c:turn({ leader, other }, { steps = 0 })
  sleep(50*ms)
  c:turn(c:members(), { steps = 0 })

  local revision = assert(c:client { endpoints = leader }:put("k", "v"))
  sleep(300*ms)
  expect(victim.revision == revision)
end)
