-- A compaction that resumes after a crash removes the deletion at its own revision.
-- https://github.com/etcd-io/etcd/issues/19179
local common = require "common"

scenario "a watch starts at a deletion whose compaction was interrupted" {
  seeds = 30,
  cluster = { members = 1, compaction_batch = 2 },
  run = function(c)
    local revision = common.crash_in_compaction(c)
    local client = c:client()
    client:put("a", "again")
    sleep(300*ms)
    local _ = client:watch("a", { rev = revision }):next { within = 1*s } -- The watch checker decides.
  end,
}
