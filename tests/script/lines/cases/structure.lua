-- SPDX-License-Identifier: Apache-2.0
local util = require "util"

local function check(cli, key, value)
  local found = cli:get(key) -- A comment is no part of a statement.
  expect(found == value,
         "the value " .. -- Nor is this one.
         "survives")
end

scenario "tasks, loads, loops, modules and callbacks" { seeds = 1, run = function(c)
  local old = c:await_leader()
  local load = c:load { clients = 2, rate = 50 }
  local cli, done = c:client(), false
  local function writer(key)
    local own = c:client { timeout = 1*s }
    while not done do
      own:put(key, now())
      sleep(50*ms)
    end
  end
  spawn(writer, "w")
  util.make_noise(c)
  cli:watch("w"):next()
  at("commit", { member = old, nth = 20 }, function(m)
    m:crash()
  end)
  sleep(3*s)
  old:restart()
  util.bounce(c:await_leader())
  local factor = 1000
  c[2]:slow(factor)
  c[2]:slow(1)
  print(c:members(), factor)
  note("a constant")
  done = true
  load:stop()
  cli:async("put", "k", "v"):await()
  for _, m in ipairs(c:members()) do
    c:client { endpoints = m }:get("k")
  end
  check(cli, "k", "v")
  cli:delete("k")
  check(cli, "k", "v")
end }
