-- A member that installs a snapshot starts to close its old database before it hands the new one to its auth store.
-- A permission check in between reads the closed database, and the member panics.
local common = require "common"

scenario "a member checks permissions while it installs a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5, auth = true },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    local reader = c:client { endpoints = m }
    reader:get("a") -- Logs in while the member still has a leader.
    common.leave_behind(c, m)
    m:disk { sync = { 1*ms, 20*ms } }
    at("receive MsgSnap", { member = m, nth = 1 }, function()
      spawn(function()
        for _ = 1, 200 do reader:get("a", { serializable = true }) end
      end)
    end)
    c:heal()
    c:await_healthy()
    sleep(1*s)
  end,
}
