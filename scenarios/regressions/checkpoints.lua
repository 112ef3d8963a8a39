-- A leader goes on checkpointing a long lease, whatever becomes of one proposal (core/lease/README.md §3.6).

local TTL, INTERVAL = 2000, 300*s
local cluster = { members = 3, lease_checkpoint = true }

-- Raft drops all proposals for one election timeout, and then the same member goes on leading.
---@param c faultline.cluster
local function begin_failing_transfer(c)
  local successor = c:followers()[1]
  c:cut(c:leader(), successor)
  spawn(function() c:move_leader(successor) end)
end

-- The follower forwards the renewal once. It crashes before it can repeat that after the leader's checkpoint of 0.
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
    run = function(c)
      local lease, follower = grant_through_follower(c)
      sleep(INTERVAL + random(5, 100))
      if outcome == "dropped" then
        begin_failing_transfer(c)
        sleep(100*ms)
        spawn(function() sleep(1*s) c:heal() end)
      end

      abandon_renewal(follower, lease)
      sleep(INTERVAL)
      expect_checkpoint(c, lease, 2 * INTERVAL)
    end,
  }
end
