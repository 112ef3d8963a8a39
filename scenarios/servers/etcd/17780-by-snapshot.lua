-- A snapshot that is taken during a compaction lacks the newest revision, so its receiver numbers later
-- writes differently. The cause is that of https://github.com/etcd-io/etcd/issues/17780
local common = require "common"

scenario "a snapshot is sent during a compaction" {
  seeds = 20,
  cluster = { snapshot_entries = 5, compaction_batch = 1 },
  run = function(c)
    c:await_healthy()
    local follower = c:followers()[1]
    common.leave_behind(c, follower)
    local client = c:client { endpoints = c:leader() }
    client:compact(client:put("filler", "last"))
    sleep(300*ms)
    local revision = client:delete("filler")

    -- The leader sends the snapshot as soon as the follower answers.
    local is_waiting = false
    at("receive MsgHeartbeat", { member = follower, nth = 1 }, function()
      follower:pause()
      is_waiting = true
    end)
    c:heal()
    eventually(function() return is_waiting end)
    client:async("compact", revision)
    sleep(10*ms + random() * 20*ms)
    follower:resume()
    sleep(1*s)
    client:put("k", "v")
    c:client { endpoints = follower }:get("k")
  end,
}
