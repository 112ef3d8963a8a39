-- Workload for the API calls that c:load does not make, in realistic patterns. The checkers validate the
-- responses.

local invalid = require "workloads.invalid_requests"
local requests = require "workloads.kv_requests"

local api_calls = {}

local keys = requests.keys

-- Attach several keys to a lease, then move one to another lease or detach it.
---@param cli faultline.client
local function leases(cli)
  local lease, other = cli:grant(random(2, 5)), cli:grant(random(2, 5))
  if not lease or not other then return end
  for i = 1, random(2, 4) do cli:put(keys[i], "leased", { lease = lease }) end
  cli:put(keys[1], "passed on", random(2) == 1 and { lease = other } or nil)
  if random(2) == 1 then other:keepalive() end
  if random(2) == 1 then lease:ttl { keys = random(2) == 1 } end
  if random(3) == 1 then lease:revoke() end
end

-- A read-write transaction that can take either branch, followed by a historical read.
---@param cli faultline.client
local function transaction(cli)
  local key, other = choose(keys), choose(keys)
  local value, record = cli:get(key)
  local revision = value and record.mod_revision or 0
  cli:txn {
    compare = { { key, "mod", choose { "=", "<", ">" }, revision }, { other, "version", ">", random(0, 2) - 1 } },
    success = { { "put", key, tostring(revision) }, { "get", key }, { "get", other } },
    failure = { { "get", other }, { "delete", key }, { "get", key } },
  }
  if revision > 1 then cli:get(key, { rev = revision - random(0, 1) }) end
end

local last_keys = { "~a", "~b", "~c" } -- Open-ended ranges from these cover no other keys.

-- Overlapping writes must be rejected in either branch of a transaction.
---@param cli faultline.client
local function overlapping(cli)
  local function write()
    local key = choose(last_keys)
    local to = choose { "~b", "~c", "\0" }
    return choose { { "put", key, "x" }, { "delete", key }, { "delete", key, to }, { "get", key } }
  end
  local nested = { "txn", { success = { write() }, failure = { write() } } }
  cli:txn { success = { write(), write(), random(3) == 1 and nested or nil }, failure = { write(), write() } }
end

-- A write acknowledged by one member must be visible through any other.
---@param cli faultline.client
---@param c faultline.cluster
local function read_after_write(cli, c)
  local key = choose(keys)
  if not cli:put(key, tostring(now())) then return end
  for _, m in ipairs(shuffle(c:members { removed = true })) do
    if m.alive and m.role ~= "learner" then
      c:client { endpoints = m, timeout = 1*s }:get(key)
      return
    end
  end
end

---@param cli faultline.client
---@param c faultline.cluster
local function metadata(cli, c)
  cli:members()
  cli:leases()
  local m = choose(c:members { removed = true })
  c:client { endpoints = m, timeout = 1*s }:status(m)
  if random(4) == 1 then cli:alarms() end
  if random(4) == 1 and cli:disarm() then cli:alarms() end
end

-- The compaction revision itself must stay available to reads and watches.
---@param cli faultline.client
local function compaction_boundary(cli)
  local key = choose(keys)
  cli:put(key, "before")
  local revision = random(2) == 1 and cli:delete(key) or cli:put(key, "at the edge")
  if not revision or not cli:compact(revision) then return end
  cli:get(key, { rev = revision })
  cli:range("errand/", "errand0", { rev = revision })
  local watch = cli:watch("errand/", { ["end"] = "errand0", rev = revision, prev_kv = random(2) == 1 })
  if not watch then return end
  local _ = watch:next { within = 200*ms }
  watch:cancel()
end

-- Maintenance requests that leave the set of voters unchanged.
---@param cli faultline.client
---@param c faultline.cluster
---@param swarm swarm.state
local function maintenance(cli, c, swarm)
  local m, how = choose(c:members { removed = true }), random(6)
  if not m.alive or m.paused or not m.member_id then return end
  if how == 1 and offers("model") then
    c:backup(m)
  elseif how == 2 then
    local before, revision = m.database, m.revision
    -- The store may have grown while the request waited.
    if m:defrag() and before > 256*KiB and m.revision < revision + 20 then
      expect(m.database < 1.5 * before, "defragmentation does not grow the store")
    end
  elseif how == 3 and offers("transfer") then
    c:move_leader(m)
  elseif how == 4 and m.revision > 2 then
    cli:compact(random(m.revision - 1))
  elseif how == 5 and offers("change") and m.id <= swarm.world.cluster.members then
    c:promote(m) -- Already a voter.
  elseif how == 6 and offers("change") and swarm.moves == 0 then
    c:update_member(m) -- The address is unchanged.
  end
end

-- Create one revision larger than a message, which watchers receive in fragments.
---@param cli faultline.client
---@param _ faultline.cluster
---@param swarm swarm.state
local function bulk(cli, _, swarm)
  local most = swarm.world.cluster.max_request
  if most > 32*KiB then return end -- Larger messages cost too much CPU time.
  for i = 1, 8 do cli:put("bulk/" .. i, ("v"):rep(most // 3)) end
  cli:delete("bulk/", "bulk0")
end

---@param cli faultline.client
local function invalid_requests(cli) invalid.make(cli, random(3)) end

local kinds = {
  leases, transaction, requests.make, requests.make, requests.make, requests.make, requests.make,
  overlapping, read_after_write, metadata, compaction_boundary, bulk, maintenance, invalid_requests,
}

-- Issue requests until `swarm.is_over`.
---@param swarm swarm.state
---@param cli faultline.client
function api_calls.run(swarm, cli)
  swarm:work(0.5*s, function() choose(kinds)(cli, swarm.c, swarm) end)
end

-- Independent requests that need no arguments.
local simple_requests = { "leases", "members", "alarms", "disarm" }

-- Send requests to candidates. The role is too brief for random requests to hit it.
---@param swarm swarm.state
function api_calls.target_candidates(swarm)
  local c, is_busy = swarm.c, false
  local function ask(m)
    if is_busy or swarm.is_over then return end
    is_busy = true
    spawn(function()
      local cli, how = c:client { endpoints = m, timeout = 1*s }, random(4)
      for _ = 1, 2 do cli:async(choose(simple_requests)) end
      if how == 1 and m.alive and offers("model") then
        c:backup(m)
      elseif how == 2 and m.alive then
        m:defrag()
      else
        choose(kinds)(cli, c, swarm)
      end
      sleep(1*s)
      is_busy = false
    end)
  end
  at("role:candidate", { every = 1 }, ask)
  at("role:pre-candidate", { every = 1 }, ask)
end

return api_calls
