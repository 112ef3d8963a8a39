-- SPDX-License-Identifier: Apache-2.0
-- Runs whose exported traces etcd's TLA+ specification must accept (tla.sh).
local function case(name, options, body)
  options.run = function(c)
    local cli = c:client()
    cli:put("k", "1")
    body(c, cli)
    cli:put("k", "2")
    sleep(200*ms)
  end
  scenario(name)(options)
end

case("single", { cluster = { members = 1 } }, function() end)

case("restart", {}, function(c, cli)
  local old = c:leader()
  sleep(200*ms)
  old:crash()
  c:await_leader { other_than = old }
  cli:put("k", "while down")
  old:restart()
end)

case("partition", {}, function(c)
  local old = c:leader()
  c:isolate(old)
  spawn(function() c:client { endpoints = { old } }:put("k", "truncated later") end)
  c:await_leader { other_than = old }
  c:heal()
end)

case("lossy", { network = { loss = 0.1, duplicate = 0.1 } }, function(c)
  for i = 1, 5 do spawn(function() c:client():put("k", "v" .. i) end) end
  sleep(500*ms)
end)

case("membership", {}, function(c)
  sleep(5*s)
  c:remove_member(c:followers()[1])
  c:add_member()
end)
