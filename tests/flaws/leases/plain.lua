-- SPDX-License-Identifier: Apache-2.0
-- Plain scenarios for driver.lua. None has an assertion about a lease's end: that is the checker's job.
local function define(name, run)
  scenario(name) { seeds = 1, run = function(c)
    c:await_healthy()
    run(c, c:client { timeout = 2*s })
  end }
end

local function hold(cli, ttl, key)
  local lease = assert(cli:grant(ttl))
  expect(cli:put(key, "held", { lease = lease }))
  return lease
end

local function renew(lease, times, pause)
  for _ = 1, times do sleep(pause) lease:keepalive() end
end

define("abandoned", function(_, cli)
  local lease = hold(cli, 10*s, "a")
  expect(cli:put("b", "held", { lease = lease }))
  renew(lease, 3, 1.25*s)
  sleep(100*s)
end)

define("polled", function(_, cli) -- The reads show the key long after its lease was due.
  renew(hold(cli, 5*s, "a"), 20, 200*ms)
  for _ = 1, 60 do sleep(2*s) cli:get("a") end
end)

define("short-behind-long", function(_, cli)
  hold(cli, 100*s, "long")
  hold(cli, 3*s, "short")
  for _ = 1, 12 do sleep(10*s) cli:get("short") end
end)

define("restart", function(c, cli)
  hold(cli, 20*s, "a")
  for _, m in ipairs(c:members()) do m:power_off() end
  for _, m in ipairs(c:members()) do m:restart() end
  sleep(100*s)
end)

define("failover", function(c, cli)
  renew(hold(cli, 10*s, "a"), 5, 3*s)
  sleep(1*s) -- The followers learn that the last renewal is committed.
  c:leader():crash()
  sleep(30*s)
end)

define("cut-off", function(c)
  local old = c:leader()
  local lease = hold(c:client { endpoints = old, timeout = 1*s }, 5*s, "a")
  c:isolate(old)
  renew(lease, 10, 1.5*s)
  sleep(10*s)
end)

define("through-a-follower", function(c)
  renew(hold(c:client { endpoints = c:followers()[1] }, 5*s, "a"), 10, 1.5*s)
  sleep(10*s)
end)

define("clock-forward", function(c, cli)
  hold(cli, 20*s, "a")
  c:leader():clock { jump = 1*hour }
  sleep(30*s)
end)

define("clock-back", function(c, cli)
  hold(cli, 5*s, "a")
  c:leader():clock { jump = -90*s }
  for _ = 1, 12 do sleep(10*s) cli:get("a") end
end)

define("revoked", function(_, cli)
  expect(hold(cli, 20*s, "a"):revoke())
  cli:get("a")
  sleep(30*s)
end)

define("revoked-then-power-loss", function(c, cli)
  expect(hold(cli, 20*s, "a"):revoke())
  cli:get("a")
  for _, m in ipairs(c:members()) do m:power_off() end
  for _, m in ipairs(c:members()) do m:restart() end
  c:await_healthy()
  for _ = 1, 5 do sleep(1*s) cli:get("a") end
end)

define("late-holder", function(_, cli) -- It renews and revokes a lease that has expired.
  local old = hold(cli, 2*s, "a")
  sleep(5*s)
  cli:get("a")
  hold(cli, 10*s, "b")
  old:keepalive()
  old:revoke()
  sleep(20*s)
end)

define("detached", function(_, cli) -- A put without a lease makes the key permanent.
  hold(cli, 3*s, "a")
  expect(cli:put("a", "permanent"))
  sleep(10*s)
  cli:get("a")
end)

define("many-elections", function(c, cli)
  hold(cli, 10*s, "a")
  for _ = 1, 12 do
    local old = c:await_leader()
    old:crash() sleep(3*s) old:restart() sleep(3*s)
    cli:get("a")
  end
end)
