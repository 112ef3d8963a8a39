-- A leader goes on checkpointing and renewing a long lease, whatever becomes of one proposal
-- (core/lease/README.md §3.6).

local TTL, INTERVAL = 2000, 300*s
local cluster = { members = 3, lease_checkpoint = true }

-- Raft drops all proposals for one election timeout, and then the same member goes on leading.
---@param c faultline.cluster
local function begin_failing_transfer(c)
  local successor = c:followers()[1]
  c:cut(c:leader(), successor)
  spawn(function() c:move_leader(successor) end)
end

-- Heartbeats still confirm the leader, so a renewal gets as far as its checkpoint of 0.
---@param c faultline.cluster
---@param duration number
local function stall_commits(c, duration)
  local fault = c:inject("drop", { type = "MsgApp" })
  spawn(function() sleep(duration) fault:undo() end)
end

-- The follower forwards the renewal once. It crashes before it can repeat the renewal.
---@param follower faultline.member the only endpoint of the lease's client
---@param lease faultline.lease
local function abandon_renewal(follower, lease)
  spawn(function() lease:keepalive() end)
  sleep(30*ms)
  follower:crash()
  sleep(1*min)
  follower:restart()
end

---@param c faultline.cluster
---@return faultline.lease
---@return faultline.member follower
local function grant_through_follower(c)
  c:await_healthy()
  local follower = c:followers()[2]
  local lease = c:client { endpoints = follower }:grant(TTL)
  expect(lease, "the lease is granted")
  return lease, follower
end

-- Only a new leader shows what the log says of the lease.
---@param c faultline.cluster
---@param lease faultline.lease
---@param elapsed number the part of the TTL that the last checkpoint must have subtracted
local function expect_checkpoint(c, lease, elapsed)
  c:heal()
  c:await_healthy()
  expect(c:move_leader(c:followers()[1]))
  sleep(5*s)

  local left = lease:ttl()
  expect(left <= TTL - elapsed, ("the new leader continues from the checkpoint, but %d s are left"):format(left))
end

scenario "a checkpoint that is due during a failing transfer of leadership is repeated" {
  tags = { "regression", "lease" }, seeds = 5, cluster = cluster, limit = 20*min,
  network = { tcp = false },
  run = function(c)
    local lease = grant_through_follower(c)
    sleep(INTERVAL - random(0.1, 0.8))
    begin_failing_transfer(c)
    sleep(10*s)
    expect_checkpoint(c, lease, INTERVAL)
  end,
}

for _, outcome in ipairs { "applied", "dropped" } do
  scenario("checkpoints resume after an abandoned renewal, whose own checkpoint was " .. outcome) {
    tags = { "regression", "lease" }, seeds = 5, cluster = cluster, limit = 20*min,
    network = { tcp = false },
    run = function(c)
      local lease, follower = grant_through_follower(c)
      sleep(INTERVAL + random(5, 100))
      if outcome == "dropped" then
        begin_failing_transfer(c)
        sleep(100*ms)
        spawn(function() sleep(1*s) c:heal() end)
      else
        stall_commits(c, 10*s) -- The renewal times out at the leader after 7 s.
      end

      abandon_renewal(follower, lease)
      sleep(INTERVAL)
      expect_checkpoint(c, lease, 2 * INTERVAL)
    end,
  }
end

-- The `prompt` checker bounds each renewal. A lease of three intervals is renewed just when its checkpoint is due.
scenario "a renewal is answered promptly, before, during and after a checkpoint" {
  tags = { "regression", "lease" }, seeds = 20, limit = 20*min,
  cluster = { members = choose { 1, 3, 3, 5 }, lease_checkpoint = true, lease_fencing = choose { true, false } },
  network = { tcp = false, latency = choose { 200*us, 5*ms, 30*ms, 80*ms } },
  run = function(c)
    c:await_healthy()
    local leases = {}
    for _, member in ipairs(c:members()) do
      for _, ttl in ipairs { 3 * INTERVAL - 1, 3 * INTERVAL, 3 * INTERVAL + random(100) } do
        local lease = c:client { endpoints = member }:grant(ttl)
        lease:auto(true)
        table.insert(leases, lease)
      end
    end

    sleep(2.5 * INTERVAL)
    for _, lease in ipairs(leases) do
      expect(lease:ttl() > 2 * INTERVAL, "the lease has been renewed")
    end
  end,
}

for _, role in ipairs { "leader", "follower" } do
  scenario("a renewal through the " .. role .. " survives an election while it waits for its checkpoint") {
    tags = { "regression", "lease" }, seeds = 5, cluster = cluster, limit = 20*min,
    network = { tcp = false },
    run = function(c)
      c:await_healthy()
      local members = { leader = c:leader(), follower = c:followers()[1] }
      local lease = c:client { endpoints = members[role], timeout = 10*s }:grant(TTL)
      sleep(INTERVAL + random(5, 100))

      stall_commits(c, 1*s)
      spawn(function()
        sleep(random(0.05, 0.9))
        c:isolate(members.leader)
        sleep(2.5*s)
        c:heal()
      end)
      expect(lease:keepalive(), "the renewal succeeds")

      sleep(5*s)
      expect(c:move_leader(c:followers()[1]))
      expect(lease:ttl() > TTL - 20, "the next leader does not count from the old checkpoint")
    end,
  }
end

scenario "repeated and concurrent renewals share one checkpoint" {
  tags = { "regression", "lease" }, seeds = 5, cluster = cluster, limit = 20*min,
  network = { tcp = false },
  run = function(c)
    local lease = grant_through_follower(c)
    sleep(INTERVAL + random(5, 100))

    local entries = c:cost().entries
    stall_commits(c, random(1.0, 4.0))
    for _ = 1, random(5) do
      spawn(function() expect(lease:keepalive(), "the renewal succeeds") end)
      sleep(random(0.0, 0.2))
    end

    sleep(10*s)
    expect(c:cost().entries - entries == #c, "each member has appended one entry")
  end,
}
