-- Who uses the cluster while it is broken: a load of all kinds, and clients that hold
-- leases, take locks and follow every change.

local api_calls = require "workloads.api_calls"

local clients = {}

-- A lease, kept alive for a while, with a key on it, beside one that is kept all the while.
local function hold_leases(swarm, cli, number)
  local lasting
  swarm:work(function() return 500*ms end, function()
    if not lasting or not lasting:alive() then
      lasting = cli:grant(random(2, 6))
      if lasting then lasting:auto(true) end
    end
    local lease = cli:grant(random(2, 6))
    if lease then
      cli:put("leased/" .. number, "x", { lease = lease })
      lease:auto(random(2) == 1)
      sleep(random(0.5, 8.0))
      lease:auto(false)
      if random(2) == 1 then lease:revoke() end
    end
  end)
end

-- Mutual exclusion with a fencing token, as etcd's own recipe does it.
local function hold_locks(swarm, cli)
  swarm:work(function() return random(0.1, 1.0) end, function()
    local lease = cli:grant(random(2, 5))
    local is_election = random(3) == 1
    local election = lease and is_election and cli:elect("office", { lease = lease, within = 10*s })
    local within = choose { 1*s, 10*s, 10*s }
    local lock = lease and not is_election and cli:lock("lock", { lease = lease, within = within })
    -- It tries again, or has it and wants it once more.
    if lease and not is_election and random(3) == 1 and (not lock or cli:unlock(lock)) then
      lock = cli:lock("lock", { lease = lease, within = 10*s })
    end
    if election and random(2) == 1 then cli:proclaim(election, "still here") end
    if random(4) == 1 then cli:elected("office") end
    sleep((election or lock) and random(0.0, 1.0) or 0)
    if election then cli:resign(election) end
    if lock then cli:unlock(lock) end
    if lease then lease:revoke() end
  end)
end

local function follow(swarm, cli)
  swarm:work(function() return 10*ms end, function()
    local careful = random(2) == 1
    local watch = cli:watch("", {
      ["end"] = "\0", fragment = true, progress = true, require_leader = careful, prev_kv = random(2) == 1,
    })
    local last = 0
    local until_ = now() + random(1.0, 10.0)
    while now() < until_ and not swarm.is_over do
      local event, err = watch:next { within = 500*ms }
      if event then
        expect(event.mod_revision >= last, "watch revisions never decrease")
        last = event.mod_revision
      elseif err and err.code ~= "timeout" then
        break -- What it was to go on from is compacted, or its member has no leader.
      end
    end
    watch:cancel()
    if random(5) == 1 then cli:sync() end
  end)
end

-- Without keepalive, a connection whose other end lost its power would be waited for
-- for ever. Some ask more often than etcd's client can, connect sooner, and renew elsewhere.
local function client(swarm)
  local is_quick = random(2) == 1
  local cli = swarm.c:client {
    timeout = 3*s,
    keepalive = { every = 1*s, timeout = 1*s, least = is_quick and 1*s or 10*s },
    reconnect = is_quick and 5*s or 120*s,
    renew = choose { "stream", "turn" },
  }
  swarm.clients[#swarm.clients + 1] = cli
  return cli
end

-- `count` names the option of the seed that says how many clients run it.
local WORKLOADS = {
  { count = "leases", run = hold_leases }, { count = "locks", run = hold_locks }, { count = "watches", run = follow },
  { count = "api_clients", run = api_calls.run },
}

-- Put them all to work; they end once `swarm.is_over`.
function clients.employ(swarm)
  swarm.load = swarm.c:load(swarm.world.work)
  for _, row in ipairs(WORKLOADS) do
    for number = 1, swarm.world[row.count] do spawn(row.run, swarm, client(swarm), number) end
  end
  if swarm.world.api_clients > 0 then api_calls.target_candidates(swarm) end
end

return clients
