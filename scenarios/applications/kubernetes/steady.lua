-- SPDX-License-Identifier: Apache-2.0
-- For `faultline fuzz`, which adds faults to kube-apiserver and to etcd during the sleep.
local common = require "common"

scenario "kube-apiserver under load" {
  seeds = 1, needs = { "processes", "revisions" },
  run = function(c)
    c:await_healthy()
    local cluster = common.start(c)
    cluster.client:await("^watched", { within = 60*s })
    sleep(param("duration", 40*s))
    common.check(c, cluster)
  end,
}
