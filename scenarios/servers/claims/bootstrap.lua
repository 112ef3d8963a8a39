-- A bootstrap fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "guarantees"

---@param members faultline.member[]
local function wipe(members)
  for _, m in ipairs(members) do
    if m.alive then m:crash() end
    m:wipe()
  end
end

scenario "a cluster serves once a quorum has started" {
  claims = { "bootstrap.all" },
  note = guarantees.notes["bootstrap.all"],
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    local m = shuffle(c:members())
    c:bootstrap { only = { m[1] } }
    expect(not c:client { timeout = 3*s }:put("k", "v"), "one of three members serves nothing")
    c:start(m[2])
    record("quorum_to_write", common.time_to_write(c, { m[1] }))
    c:start(m[3])
    c:await_healthy()
    expect(m[3].cluster_id == m[1].cluster_id, "the late member joins the same cluster")
  end,
}

scenario "a bootstrap with a wrong token and peer list is started again" {
  claims = { "bootstrap.anew" },
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { member = { [2] = { token = "other" }, [3] = { peers = { 1, 3 } } } }
    expect(not c:client { timeout = 5*s }:put("k", "v"), "members that disagree form no cluster")
    local first = c[1].cluster_id
    expect(first ~= c[2].cluster_id and first ~= c[3].cluster_id, "token and peer list decide the cluster id")
    wipe(c:members())
    c:bootstrap { token = "second" }
    record("restart_to_write", common.time_to_write(c))
    c:await_healthy()
    expect(c[1].cluster_id ~= first, "the new token gives a new cluster")
  end,
}

scenario "the old token after a partial wipe loses data silently" {
  claims = { "bootstrap.hazard" },
  seeds = common.SEEDS,
  tolerance = "lossy",
  -- Two clusters share one id, so the invariants of a single cluster cannot hold.
  checks = { election = false, vote = false, ["log-matching"] = false, completeness = false, commit = false,
             ["state-machine"] = false, store = false, history = false, durability = false },
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local id, wiped = leader.cluster_id, c:followers()
    expect(c:client():put("k", "v"))
    wipe(wiped)
    c:bootstrap { only = { wiped[1] } }
    eventually(function() return wiped[1].exit end)
    expect(wiped[1].exit:find("has already been bootstrapped"), "a running peer exposes the wiped member")
    leader:crash()
    c:bootstrap { only = wiped }
    common.time_to_write(c, wiped)
    local is_lost = c:client { endpoints = wiped }:get("k") == nil
    expect(is_lost and wiped[1].cluster_id == id, "without that peer, an empty cluster serves under the old id")
    record("acknowledged_writes_lost", is_lost and 1 or 0)
    leader:wipe()
  end,
}

scenario "repairing a failed bootstrap takes longer than starting again" {
  claims = { "bootstrap.costlier" },
  tolerance = "lossy",
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { member = { [3] = { token = "other" } } }
    common.time_to_write(c, { c[1] })
    local began = now()
    local backup = c:backup(c[1])
    wipe(c:members())
    expect(c:restore(backup, { members = { 1 } }))
    for i = 2, 3 do expect(c:add_member { on = c[i] }, "the repaired cluster grows one member at a time") end
    c:await_healthy()
    local repair = now() - began

    began = now()
    wipe(c:members())
    c:bootstrap { token = "second" }
    c:await_healthy()
    record("repair_time", repair)
    record("restart_time", now() - began)
    record("repair_over_restart", repair / (now() - began))
  end,
  expect = { { stat = "median", of = "repair_over_restart", min = 1 } },
}
