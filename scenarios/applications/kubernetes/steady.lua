-- SPDX-License-Identifier: Apache-2.0
-- For `faultline fuzz`, which adds faults to kube-apiserver and to etcd during the sleep.
local common = require "common"

scenario "kube-apiserver under load" {
  seeds = 1, seeds_per_boot = 16, needs = { "processes", "revisions" },
  run = function(c)
    local cluster = common.boot(c)
    sleep(param("duration", 40*s))
    common.check(c, cluster)
  end,
}
