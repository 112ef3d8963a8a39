-- A bootstrap fails. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, guarantees = require "common", require "faultline.guarantees"

---The documented remedy.
---@param c faultline.cluster
local function start_again(c)
  common.wipe(c:members())
  c:bootstrap { token = "second" }
end

scenario "a cluster serves once a quorum has started" {
  claims = { "bootstrap.all" },
  note = common.on_etcd(guarantees.notes["bootstrap.all"]),
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster { start = (common.is_etcd or offers("bootstrap") or common.has_pods) and "none" or nil },
  run = function(c)
    local m = c:members()
    if offers("bootstrap") then
      m = shuffle(m)
      c:bootstrap { only = { m[1] } }
    elseif common.has_pods then
      c:start(m[1])
    else -- No program has run yet. m1 stays, since such a driver may found the cluster only in its first start.
      for i = 2, #c do m[i]:crash() end
    end
    ---@param count integer
    local function start(count)
      for i = 2, count do
        if not m[i].alive then c:start(m[i]) end
      end
    end
    local has_served = false
    claim("bootstrap.all", function()
      if common.is_etcd then
        local client = c:client { endpoints = common.all(c), timeout = 3*s }
        expect(not client:put("k", "v"), "one of three members serves nothing")
      else -- The first member may found the cluster alone, provided that the others then join it.
        common.writes_during_outage(c, { m[1] })
      end
      local quorum_size = 1
      while not c:is_quorum({ table.unpack(m, 1, quorum_size) }, m) do quorum_size = quorum_size + 1 end
      start(quorum_size)
      record("quorum_to_write", common.time_to_write(c, { m[1] }))
      has_served = true
      start(#c)
      c:await_healthy()
      expect(m[#c].cluster_id == m[1].cluster_id, "the late member joins the same cluster")
    end)
    start(#c)
    if not has_served then common.try_to_write(c) end -- A run without a successful write is not judged.
  end,
}

scenario "a bootstrap with a wrong token and peer list is started again" {
  claims = { "bootstrap.anew" },
  needs = common.needs("bootstrap"),
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    c:bootstrap { member = { [2] = { token = "other" }, [3] = { peers = { 1, 3 } } } }
    local first
    if common.is_etcd then
      expect(not c:client { timeout = 5*s }:put("k", "v"), "members that disagree form no cluster")
      first = c[1].cluster_id
      expect(first ~= c[2].cluster_id and first ~= c[3].cluster_id, "token and peer list decide the cluster id")
    else -- Whatever they form is outside the driver's guarantees, so it gets no requests.
      sleep(common.scaled(5*s))
    end
    start_again(c)
    claim("bootstrap.anew", function()
      record("restart_to_write", common.time_to_write(c))
      c:await_healthy()
      if first then expect(c[1].cluster_id ~= first, "the new token gives a new cluster") end
    end)
  end,
}

scenario "the old token after a partial wipe loses data silently" {
  claims = { "bootstrap.hazard" },
  needs = common.needs("bootstrap"),
  seeds = common.SEEDS,
  -- A majority is wiped, so all writes, terms and votes are lost.
  tolerance = "lossy",
  -- Two clusters share one id, so the invariants of a single cluster cannot hold.
  checks = common.on_etcd { election = false, vote = false, ["log-matching"] = false, completeness = false,
                            commit = false, ["state-machine"] = false, store = false, history = false,
                            durability = false },
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local id, wiped = leader.cluster_id, c:followers()
    common.put(c:client { endpoints = common.all(c) }, "k", "v")
    common.wipe(wiped)
    if common.is_etcd then
      c:bootstrap { only = { wiped[1] } }
      -- A running peer exposes the wiped member.
      eventually(function() return wiped[1].exit and wiped[1].exit:find("has already been bootstrapped") end)
    end
    leader:crash()
    c:bootstrap { only = wiped }
    claim("bootstrap.hazard", function()
      local is_lost = common.try_to_write(c, wiped) and c:client { endpoints = wiped }:get("k") == nil
      record("acknowledged_writes_lost", is_lost and 1 or 0)
      expect(is_lost and wiped[1].cluster_id == id, "the wiped members serve as an empty cluster under the old id")
    end, common.FAULT_TOLERANT)
    if common.is_etcd then leader:wipe() else start_again(c) end
  end,
}

scenario "repairing a failed bootstrap takes longer than starting again" {
  claims = { "bootstrap.costlier" },
  -- Starting again wipes every member, so all writes, terms and votes are lost.
  tolerance = common.on_etcd("lossy"),
  needs = common.needs("bootstrap", "backup", "change"),
  seeds = common.SEEDS,
  cluster = common.cluster { start = "none" },
  run = function(c)
    if common.is_etcd then
      c:bootstrap { member = { [3] = { token = "other" } } }
    else
      c:bootstrap { only = { table.unpack(c:members(), 1, #c - 1) } }
    end
    local repair
    claim("bootstrap.costlier", function()
      common.time_to_write(c, { c[1] })
      local began = now()
      local backup = common.back_up(c, c:members())
      expect(backup, "the incomplete cluster gives a backup")
      common.wipe(c:members())
      expect(c:restore(backup, { members = { 1 } }), "the backup is restored on one member")
      for i = 2, #c do expect(c:add_member { on = c[i] }, "the repaired cluster grows one member at a time") end
      c:await_healthy()
      repair = now() - began

      began = now()
      start_again(c)
      c:await_healthy()
      record("repair_time", repair)
      record("restart_time", now() - began)
      record("repair_over_restart", repair / (now() - began))
      -- Each has an election of random length. For etcd, the median over all seeds decides.
      if not common.is_etcd then expect(repair >= now() - began, "the repair takes longer") end
    end, common.FAULT_TOLERANT)
    if not repair then
      start_again(c)
      common.try_to_write(c) -- A run without a successful write is not judged.
    end
  end,
  expect = common.on_etcd { { stat = "median", of = "repair_over_restart", min = 1 } },
}
