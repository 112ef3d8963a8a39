-- Two new members start at the same moment. Each asks the other for its version before it answers requests itself.
-- See reports/joint-start.md.
local common = require "common"

scenario "two new members start together" {
  seeds = 2, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local learner = assert(c:add_member { learner = true, start = false })
    local voter = assert(c:add_member { start = false })

    learner:start { args = common.initial_cluster(c) }
    sleep(param("gap", 0))
    voter:start { args = common.initial_cluster(c) }
  end,
}
