-- Snapshots that replace the beginning of the log.
local common = require "common"

local ENTRIES = 5

---@param c faultline.cluster
---@return faultline.member? follower one without which the others can serve
local function dispensable_follower(c)
  for _, follower in ipairs(c:followers()) do
    local others = {}
    for _, m in ipairs(c:members()) do
      if m ~= follower then table.insert(others, m) end
    end
    if c:is_quorum(others) then return follower end
  end
  return nil
end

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
    local follower = dispensable_follower(c)
    if not follower then not_applicable("every quorum needs all followers") end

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
