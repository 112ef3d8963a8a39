-- Lease profiles: long leases that are checkpointed across leader changes, and mass expiry.

local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.profile>

---@param c faultline.cluster
local function change_leader(c)
  local old = c:leader()
  if not old then return end
  local followers = c:followers()
  if random(2) == 1 and #followers > 0 then
    c:move_leader(choose(followers))
  else
    old:crash()
    sleep(random(1.0, 5.0))
    old:restart()
  end
end

all.lease_checkpoints = {
  members = { 2, 5 }, needs = "transfer", limit = 3*hour,
  -- Checkpoints are minutes apart, so frequent heartbeats would make the run too expensive.
  suits = function(world) return world.cluster.heartbeat >= 100*ms end,
  shape = function(world) world.cluster.lease_checkpoint, world.cluster.lease_checkpoint_interval = true, nil end,
}

function all.lease_checkpoints.run(c, world)
  local within, leases = setup.patience(), {}
  c:await_leader(within)
  local cli = c:client { timeout = 10*s }
  for i = 1, random(2, 5) do
    leases[i] = cli:grant(random(400, 1000))
    if leases[i] then cli:put("long/" .. i, "x", { lease = leases[i] }) end
  end
  c:load { clients = 1, rate = 0.5, mix = { put = 1 } }
  for _ = 1, random(2, 4) do
    sleep(random(100, 400) * s)
    local lease = choose(leases)
    if lease and random(2) == 1 then lease:keepalive() end
    if random(2) == 1 then sleep(random(0, 300) * s) end
    change_leader(c)
    c:await_leader(within)
    if lease and random(2) == 1 then lease:ttl() end -- The lease checker treats the reported TTL as a guarantee.
    if lease and random(2) == 1 then
      sleep(random(0, 100) * s)
      lease:keepalive() -- The previous leader does not see this renewal.
    end
  end
  sleep(random(0, 1000) * s)
end

all.mass_expiry = {
  members = { 1, 5 },
  suits = function(world) return world.network.bandwidth == 0 and world.cluster.max_message > 512 end,
}

-- A new leader must spread out the expiry of thousands of leases, or their revocations delay all other writes.
function all.mass_expiry.run(c, world)
  local count = random(4500, 6000)
  setup.await_calm(c)
  local calls, cli = {}, c:client { timeout = 10*s }
  for i = 1, count do
    calls[i] = cli:async("grant", 60)
    if i % 100 == 0 then sleep(20*ms) end
  end
  local granted = 0
  for i = 1, count do granted = granted + (calls[i]:await() and 1 or 0) end
  change_leader(c)
  c:await_leader(setup.patience())
  local first, last = nil, 0
  at("apply Revoke", {}, function() first, last = first or now(), now() end)
  sleep(80*s + 2 * E)
  expect(first and last - first >= (granted - 1000) / 750, "mass lease expiry is spread out")
end

return all
