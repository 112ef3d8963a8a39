-- SPDX-License-Identifier: Apache-2.0
scenario "a snapshot of 5 MB crosses a link of 2 Mbit/s" {
  cluster = { snapshot_entries = 10 },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    local client = c:client { endpoints = leader }
    follower:crash()
    for _ = 1, 21 do -- The leader keeps 5,000 entries for slow followers.
      for _ = 1, 250 do client:async("delete", "none") end
      sleep(100*ms)
    end
    for i = 1, 32 do expect(client:put("k" .. i, string.rep("x", 128*KiB))) end
    c:link(leader, follower, { bandwidth = 256*KiB })
    follower:restart()
    c:await_applied(leader.commit, { on = follower, within = 30*s }) -- Natively 21 to 25 s.
  end,
}
