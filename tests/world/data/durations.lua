-- SPDX-License-Identifier: Apache-2.0
-- Bandwidth and data take the same time on the core and on etcd. Slow disks let a little data stand for much.
local DATA, SLOW = 6*MiB, { bandwidth = 1*MiB }

local function duration_of(work)
  local began = now()
  work()
  return now() - began
end

local function restart_time(c, m)
  return duration_of(function()
    m:restart()
    expect(c:client { endpoints = m, timeout = 60*s }:put("back", "1"))
  end)
end

scenario "a write waits for its bytes" { cluster = { members = 1 }, disk = SLOW, run = function(c)
  local client = c:client()
  expect(client:put("small", "v"))
  sleep(1*s)
  local small = duration_of(function() expect(client:put("small", "w")) end)
  local large = duration_of(function() expect(client:put("large", ("x"):rep(512*KiB))) end)
  expect(small < 50*ms)
  expect(large >= 500*ms and large < 1.2*s)
end }

scenario "only a power loss makes reads cold" { data = DATA, disk = SLOW, run = function(c)
  c:await_healthy()
  local m = c:followers()[1]
  expect(m.database >= DATA and m.database < 1.1 * DATA)
  m:crash()
  local warm = restart_time(c, m)
  m:power_off()
  local cold = restart_time(c, m)
  expect(warm < 3*s)
  expect(cold >= 6*s and cold < 16*s) -- etcd's first proposal may time out after 7 s.
end }

scenario "a new member receives the data" { data = DATA, disk = { bandwidth = 128*KiB }, run = function(c)
  c:await_healthy()
  sleep(6*s)
  local took = duration_of(function() expect(c:add_member()) end)
  expect(took >= 48*s and took < 70*s)
end }

scenario "a snapshot crosses a narrow link" {
  data = DATA, network = { bandwidth = 1*MiB }, cluster = { snapshot_entries = 10 },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local took = duration_of(function() expect(c:replace_member(c:followers()[1])) end)
    expect(took >= 6*s and took < 15*s)
  end,
}

scenario "defragmentation rewrites the data" { data = DATA, disk = SLOW, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local took = duration_of(function() expect(c[1]:defrag()) end)
  expect(took >= 6*s and took < 9*s)
end }

scenario "the first start is interrupted" { data = 1*MiB, run = function(c)
  sleep(random() * 20*ms)
  c[1]:power_off()
  c[2]:crash()
  c[1]:restart()
  c[2]:restart()
  c:await_healthy()
  expect(c[1].database >= 1*MiB)
end }

scenario "the scenario bootstraps" { data = 1*MiB, cluster = { start = "none" }, run = function(c)
  c:bootstrap { only = { c[1] } }
  sleep(3*s)
  c:start(c[2])
  c:start(c[3])
  c:await_healthy()
  sleep(6*s)
  local added = c:add_member()
  c:await_healthy()
  expect(added.database >= 1*MiB)
end }
