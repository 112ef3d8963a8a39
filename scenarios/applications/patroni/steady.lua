-- SPDX-License-Identifier: Apache-2.0
-- For `faultline fuzz`, which adds faults to the nodes and to etcd during the sleep.
local common = require "common"

scenario "Patroni under load" {
  seeds = 1, seeds_per_boot = 16, needs = { "processes", "revisions" },
  run = function(c)
    local mode = param("mode", "synchronous")
    local cluster = common.start(c, mode)
    c:end_boot()
    sleep(param("duration", 100*s))
    local lost = common.count_lost(c, cluster)
    record("lost_commits", lost)
    expect(lost == 0 or mode == "asynchronous", "no acknowledged commit is lost")
  end,
}
