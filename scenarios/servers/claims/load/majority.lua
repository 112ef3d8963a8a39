-- A majority of the members fails. The end of a run restarts them.
local common = require "common"

scenario "a majority fails and returns" {
  needs = { "replication" }, seeds = common.SEEDS,
  run = function(c)
    common.begin(c)
    common.kill(c:majority())
    sleep(3*E)
  end,
}

scenario "all members lose power at once" {
  needs = { "power_loss" }, seeds = common.SEEDS,
  run = function(c)
    common.begin(c)
    for _, m in ipairs(c:members()) do m:power_off() end
    sleep(E)
    for _, m in ipairs(c:members()) do m:restart() end
  end,
}

scenario "a lost cluster is restored from a backup" {
  needs = { "backup" }, seeds = common.SEEDS,
  run = function(c)
    c:await_healthy()
    local value = unique_value "v"
    expect(c:client { endpoints = c[1] }:put("kept", value))
    sleep(E)
    local backup, err
    for _, m in ipairs(c:members()) do -- A driver may take backups only on some of them.
      if not backup then backup, err = c:backup(m) end
    end
    expect(backup, err)
    common.kill(c:members())
    local restored = c:restore(backup)
    expect(restored, "the backup is restored")
    expect(c:client { endpoints = restored }:get("kept") == value)
  end,
}
