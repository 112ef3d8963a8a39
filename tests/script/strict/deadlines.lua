-- SPDX-License-Identifier: Apache-2.0
-- One scenario for each call with `within`. Each would succeed late, and must be violated with a short limit.
local within = param("within", 1*s)

local function case(name, run)
  scenario(name) { run = function(c)
    c:await_healthy()
    run(c, c:client())
  end }
end

local function pause_all(c)
  for _, m in ipairs(c:members()) do
    m:pause()
    spawn(function() sleep(2*s) m:resume() end)
  end
end

local function stall_all(c)
  sleep(6*s) -- Membership changes need members that have been connected for 5 s.
  for _, m in ipairs(c:members()) do m:disk { stall = 2*s } end
end

case("eventually", function(c, cli)
  stall_all(c)
  eventually(function() return cli:put("k", "v") end, { within = within })
end)
case("c:await_leader", function(c)
  pause_all(c)
  c:await_leader { within = within }
end)
case("c:await_healthy", function(c)
  c:network { latency = 200*ms }
  c:await_healthy { within = within }
end)
case("c:await_applied", function(c, cli)
  stall_all(c)
  cli:async("put", "k", "v")
  c:await_applied(c:leader().applied + 1, { within = within })
end)
case("c:await_converged", function(c)
  pause_all(c)
  c:await_converged { within = within }
end)
case("c:add_member", function(c)
  stall_all(c)
  expect(c:add_member { within = within })
end)
case("c:change_members", function(c)
  stall_all(c)
  expect(c:change_members { add = 1, within = within })
end)
case("c:remove_member", function(c)
  stall_all(c)
  expect(c:remove_member(c:followers()[1], { within = within }))
end)
case("c:restore", function(c)
  local backup = c:backup(c[1])
  for _, m in ipairs(c:members()) do m:crash() end
  c:network { latency = 300*ms }
  expect(c:restore(backup, { within = within }))
end)
case("cli:lock", function(c, cli)
  stall_all(c)
  expect(cli:lock("job", { within = within }))
end)
case("cli:elect", function(c, cli)
  stall_all(c)
  expect(cli:elect("job", { within = within }))
end)
case("watch:next", function(_, cli)
  spawn(function() sleep(2*s) cli:put("k", "v") end)
  expect(cli:watch("k"):next { within = within })
end)
case("c:exec", function(c)
  expect(c:exec({ "sleep", "2" }, { on = c:app { "sleep", "1000" }, within = within }).status == 0)
end)
case("a:await", function(c)
  c:app { "sh", "-c", "sleep 2; echo ready; exec sleep 1000" }:await("ready", { within = within })
end)
case("m:await", function(c)
  local m = c:followers()[1]
  spawn(function() sleep(2*s) m:stop() end)
  m:await("terminated", { within = within })
end)
