-- Disaster recoveries that must lose nothing, with all checks (core/member/README.md §4.5, §4.6).

---@param c faultline.cluster
---@param survivor faultline.member
local function force_after_blackout(c, survivor)
  for _, m in ipairs(c:members()) do
    m:power_off()
    if m ~= survivor then m:wipe() end
  end
  expect(c:force_new_cluster(survivor))
end

---@param c faultline.cluster
---@return faultline.member survivor
local function write_through_survivor(c)
  c:await_healthy()
  local survivor = choose(c:members())
  expect(c:client { endpoints = survivor }:put("k", "v"))
  return survivor
end

-- No later entry syncs the write's commit index.
scenario "a survivor is forced after a blackout of an idle cluster" {
  seeds = 20, cluster = { commit_interval = 0 }, -- A store commit would record the applied index too.
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    sleep(choose { 1*s, 5*s, 10*min })

    local survivor = c:leader()
    force_after_blackout(c, survivor)
    expect(c:client { endpoints = survivor }:get("k") == "v", "the survivor keeps the write")
  end,
}

-- The process ends or stands still before it syncs the commit index, so only the kernel's write-back saves that.
scenario "a survivor is forced that had not run for a minute before the blackout" {
  seeds = 30,
  network = { tcp = false },
  run = function(c)
    local survivor = write_through_survivor(c)
    sleep(100*ms)
    choose { survivor.stop, survivor.crash, survivor.pause }(survivor)
    sleep(61*s)

    force_after_blackout(c, survivor)
    expect(c:client { endpoints = survivor }:get("k") == "v", "the survivor keeps the write")
  end,
}

-- Up to release 0.11.0, the file had only its first eight bytes.
scenario "a forced survivor opens the database of an earlier release" {
  seeds = 4, cluster = { commit_interval = 100*ms },
  network = { tcp = false },
  run = function(c)
    local survivor = write_through_survivor(c)
    sleep(2*s)
    survivor:crash()
    survivor:disk { truncate = 8, file = "/db" }

    force_after_blackout(c, survivor)
    expect(c:client { endpoints = survivor }:get("k") == "v", "the survivor keeps the write")
  end,
}

-- The process ends before it syncs the commit index, and the power fails before the kernel's write-back.
scenario "a forced survivor keeps what its database has committed" {
  seeds = 20, cluster = { commit_interval = 100*ms },
  network = { tcp = false },
  run = function(c)
    local survivor = write_through_survivor(c)
    sleep(200*ms)
    survivor:crash()

    force_after_blackout(c, survivor)
    expect(c:client { endpoints = survivor }:get("k") == "v", "the survivor keeps the write")
  end,
}

-- Without a quorum, a restarted member applies its log only up to the stored commit index, which may lack the write.
scenario "a survivor that restarts before it is forced keeps what its database has committed" {
  seeds = 20, cluster = { commit_interval = 100*ms },
  network = { tcp = false },
  run = function(c)
    local survivor = write_through_survivor(c)
    sleep(200*ms)
    for _, m in ipairs(c:members()) do m:power_off() end

    for _ = 1, random(2) do
      survivor:restart()
      sleep(5*s)
      survivor:crash()
    end
    for _, m in ipairs(c:members()) do
      if m ~= survivor then m:wipe() end
    end
    expect(c:force_new_cluster(survivor))
    expect(c:client { endpoints = survivor }:get("k") == "v", "the survivor keeps the write")
  end,
}

-- What may happen to the survivor while the others commit.
---@type (fun(c: faultline.cluster, m: faultline.member))[]
local DISTURBANCES = {
  function() end,
  function(_, m) m:disk { stall = random(0.0, 2.0) } end,
  function(c, m)
    local fault = c:inject(choose { "isolate", "pause", "crash", "power_off" }, { on = m })
    sleep(random(0.0, 2.0))
    fault:undo()
  end,
}

scenario "any survivor keeps what it applied a second before the blackout" {
  seeds = 100,
  cluster = function()
    return {
      members = random(2, 5), learners = random(0, 1), async_storage = random(2) == 1,
      snapshot_entries = choose { 4, 1000 }, catchup_entries = 1, max_message = choose { 1, 1*MiB },
    }
  end,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local survivor, client = choose(c:members()), c:client { timeout = 1*s }
    spawn(choose(DISTURBANCES), c, survivor)
    local disturbed_until = now() + 2*s
    for i = 1, random(8) do
      sleep(choose { 0, 10*ms, random(0.0, 1.0) })
      eventually(function() return client:put("k" .. i, "v") end)
    end
    sleep(math.max(0, disturbed_until - now()))
    c:await_converged()

    local revision = survivor.revision
    if random(2) == 1 then c:isolate(survivor) end -- The sync must not depend on a message.
    sleep(1*s)
    c:heal()
    force_after_blackout(c, survivor)
    expect(c:client { endpoints = survivor }:put("k", "v") > revision, "the survivor keeps what it applied")
  end,
}

-- The machine that led the old cluster may lead the new one. Only the new cluster's leases are due to expire.
for _, recovery in ipairs { "restore", "forced restart" } do
  scenario("a renewed lease outlives a " .. recovery) {
    seeds = 20,
    network = { tcp = false },
    run = function(c)
      c:await_healthy()
      local client = c:client { keepalive = { every = 10*s, timeout = 1*s } }
      local renewed, abandoned = assert(client:grant(30*s)), assert(client:grant(30*s))
      renewed:auto(true)
      expect(client:put("renewed", "v", { lease = renewed }))
      expect(client:put("abandoned", "v", { lease = abandoned }))

      local leader = c:leader()
      local backup = c:backup(leader)
      for _, m in ipairs(c:members()) do m:crash() end
      if recovery == "restore" then expect(c:restore(backup)) else expect(c:force_new_cluster(leader)) end

      sleep(60*s)
      expect(client:get("renewed") == "v", "the renewed lease lasts")
      expect(client:get("abandoned") == nil, "the abandoned lease expires")
    end,
  }
end
