-- Recovery from a lost majority. If a fault interrupts either procedure, the trial repeats it.
local common = require "common"

scenario "a backup is restored" {
  seeds = 1, needs = { "backup" }, cluster = { members = 1 },
  run = function(c)
    common.begin(c)
    local backup = c:backup(c[1])
    common.destroy(c:members())
    c:explore()
    expect(c:restore(backup))
    common.finish(c)
  end,
}

scenario "a survivor is forced into a new cluster" {
  seeds = 1, needs = { "backup" },
  run = function(c)
    common.begin(c)
    local survivor = c:leader()
    common.destroy(c:followers())
    survivor:crash()
    c:explore()
    expect(c:force_new_cluster(survivor))
    common.finish(c)
  end,
}
