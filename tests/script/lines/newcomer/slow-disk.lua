-- SPDX-License-Identifier: Apache-2.0
scenario "a run with slow syncs" {
  disk = { sync = { p50 = 4*ms, p99 = 3*s, max = 4*s } },
  run = function(c)
    c:await_leader()
    c:load { clients = 2, rate = 20, mix = { put = 1 } }
    sleep(30*s)
    expect(c:await_leader().term == 0)
  end,
}
