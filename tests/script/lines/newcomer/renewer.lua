-- SPDX-License-Identifier: Apache-2.0
scenario "a renewer keeps its lease through a failover" { run = function(c)
  c:await_healthy()
  local cli, old = c:client { endpoints = c:followers() }, c:leader()
  local lease = cli:grant(10*s)
  expect(cli:put("owner", "a", { lease = lease }))
  spawn(function()
    while true do lease:keepalive() sleep(3*s) end
  end)
  old:crash()
  sleep(20*s)
  expect(cli:get("owner") == "a")
end }
