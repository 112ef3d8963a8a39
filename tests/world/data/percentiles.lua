-- SPDX-License-Identifier: Apache-2.0
scenario "syncs have the given percentiles" {
  cluster = { members = 1, commit_interval = 0 }, -- Then a put waits only for its own sync.
  network = { latency = 0 }, disk = { sync = { p50 = 4*ms, p99 = 25*ms } }, cpu = 1,
  run = function(c)
    c:await_healthy()
    local load = c:load { mix = { put = 1 }, raw = true }
    sleep(60*s)
    expect(load.p50 > 3.7*ms and load.p50 < 4.4*ms)
    expect(load.p99 > 22*ms and load.p99 < 28*ms)
  end,
}
