-- SPDX-License-Identifier: Apache-2.0
scenario "an abandoned lease ends although members restart in turn" {
  run = function(c)
    c:await_healthy()
    local cli = c:client()
    expect(cli:put("event", "x", { lease = cli:grant(8*s) }))
    spawn(function()
      while true do
        sleep(4*s)
        local leader = c:await_leader()
        leader:stop()
        leader:restart()
      end
    end)
    eventually(function() return cli:get("event") == nil end, { within = 24*s, every = 1*s })
  end }
