-- SPDX-License-Identifier: Apache-2.0
scenario "random faults" {
  data = param("data", 1*GiB), cpu = param("cpu", 1),
  cluster = { snapshot_entries = 200 }, disk = { bandwidth = param("bandwidth", 20*MiB) }, network = { tcp = true },
  run = function(c)
    c:await_healthy()
    c:load { clients = 3, rate = param("rate", 100), value = 1*KiB }
    sleep(6*s)
    spawn(function() c:add_member { learner = true } end)
    c:nemesis { kinds = { "crash", "power_off", "isolate", "pause" }, every = 8*s, during = param("during", 40*s) }
  end,
}
