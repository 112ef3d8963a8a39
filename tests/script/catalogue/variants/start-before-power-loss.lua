-- #22340, with a start between the snapshot and the power loss. variants.sh adds to its end.
local common = require "common"

scenario "a member receives a snapshot, is killed, and loses power while it starts" {
  seeds = 6, cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m, other = table.unpack(c:followers())
    common.leave_behind(c, m)
    at("receive MsgSnap", { member = m, nth = 1 }, function()
      at("after:syscall fdatasync /wal/", { member = m, nth = 2 }, function() m:crash() end)
    end)
    c:heal()
    eventually(function() return not m.alive end)

    m:restart()
    sleep(0.5*ms)
    m:power_off()
    m:restart()
    sleep(1*s)
    local client = c:client { endpoints = other }
    expect(client:put("k", "v"))
    -- afterwards
  end,
}
