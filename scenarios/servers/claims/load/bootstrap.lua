-- A member fails while the cluster forms.
local common = require "common"

scenario "a member starts late" {
  needs = { "replication" }, seeds = common.SEEDS,
  run = function(c)
    local late = choose(c:members())
    late:crash()
    sleep(3*E)
    late:restart()
    common.begin(c)
  end,
}
