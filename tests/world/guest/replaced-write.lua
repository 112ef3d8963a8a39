-- SPDX-License-Identifier: Apache-2.0
-- A leader's disk stalls during a write. Its successor commits the first entries of that write, and replaces the rest.
scenario "a write in flight is partly replaced" {
  cluster = { election = 2*s, heartbeat = 400*ms, max_inflight = 2, members = 3 },
  checks = { ["catch-up"] = false },
  seeds = 10,
  run = function(c)
    sleep(1*s)
    local leader1 = c:await_leader()
    local follower = c:followers()[1]
    spawn(function() c:move_leader(follower) end)
    local cli = c:client { endpoints = follower }
    cli:put("k", "2")
    sleep(10*ms)
    cli:put("k", "4")
    local leader2 = c:await_leader { other_than = leader1 }
    spawn(function() cli:put("k", "11") end)
    spawn(function() cli:put("k", "12") end)
    spawn(function() cli:put("k", "13") end)
    sleep(4*ms)
    leader2:disk { stall = 5.1*s }
  end,
}
