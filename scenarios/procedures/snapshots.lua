-- Snapshots that replace the beginning of the log.
local common = require "common"

local ENTRIES = 5

scenario "a member saves a snapshot" {
  seeds = 1, cluster = { members = 1, snapshot_entries = ENTRIES },
  run = function(c)
    local client = common.begin(c)
    c:explore()
    common.write(client, "more", ENTRIES + 1)
    common.finish(c)
  end,
}

scenario "a follower receives a snapshot" {
  seeds = 1, needs = { "replication", "failover" },
  cluster = { snapshot_entries = ENTRIES, catchup_entries = offers("model") and 1 or nil },
  run = function(c)
    common.begin(c)
    local follower = c:followers()[1]
    local client = common.client(c, c:leader())
    c:isolate(follower)
    common.write(client, "missed", 3 * ENTRIES)
    sleep(E / 4)
    -- A server may keep old entries in memory for slow followers, but not across a restart. The follower restarts too,
    -- or TCP would deliver the missed entries on its old connections.
    for _, m in ipairs(c:members()) do
      m:crash()
      m:restart()
    end
    c:await_leader()
    c:explore(follower)
    c:heal()
    c:await_healthy()
    common.finish(c)
  end,
}
