-- SPDX-License-Identifier: Apache-2.0
scenario "a cache follows its key" { run = function(c)
  c:await_healthy()
  local follower, cached = c:followers()[1], nil
  local watch = c:client { endpoints = follower }:watch("config")
  spawn(function()
    while cached ~= "2" do cached = watch:next().value end
  end)
  local writer = c:client { endpoints = c:leader() }
  expect(writer:put("config", "1"))
  sleep(1*s)
  c:isolate(follower)
  expect(writer:put("config", "2"))
  sleep(5*s)
  expect(cached == "2")
end }
