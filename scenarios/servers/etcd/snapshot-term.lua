-- A stalled leader queues two snapshots and is deposed. It fills the second with its successor's entries, but labels it
-- with its old term. Found by mit-pdos/etcd-grove.
local common = require "common"

scenario "a deposed leader sends a queued snapshot" {
  seeds = 6, cluster = { members = 5, snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local voter, outsider = table.unpack(c:followers())
    voter:crash()
    outsider:crash()
    common.compact_logs(c)
    sleep(1*s)

    local leader, others, waiting = c:leader(), c:followers(), 0
    c:partition({ outsider }, { voter, others[1], others[2] })
    for _, m in ipairs { voter, outsider } do
      at("before:receive MsgApp", { member = m, nth = 1 }, function()
        c:hold(m, leader)
        waiting = waiting + 1
      end)
      m:restart()
    end
    eventually(function() return waiting == 2 end)

    leader:disk { stall = 3*s }
    c:client { endpoints = leader }:async("put", "k", "v")
    for _, m in ipairs { outsider, voter } do
      sleep(50*ms)
      c:release(m, leader)
    end
    sleep(5*s)
    c:heal()
  end,
}
