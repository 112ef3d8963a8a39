-- Profile: one disk misdirects writes for a while. Records synced afterwards let the member detect the damage at
-- its next start, and the other members keep serving.

local misdirected = { members = { 3, 5 } }

---@return boolean
function misdirected.suits() return offers("model") end

---@param world swarm.config
function misdirected.shape(world) world.cluster.learners, world.cluster.backoff = 0, 1 end

---@param world swarm.config
---@return { within: number }
local function within(world) return { within = 30 * world.cluster.election + 30*s } end

---@param c faultline.cluster
---@param world swarm.config
function misdirected.run(c, world)
  local E = world.cluster.election
  c:network { latency = { E / 2000, E / 400 }, loss = 0, duplicate = 0, reorder = 0, corrupt = 0 }
  c:await_healthy(within(world))
  local load = c:load { clients = 3, rate = 100, mix = { put = 4, get = 2, delete = 1, txn = 1 }, keys = 10 }
  local victim = choose(c:members())
  sleep(random(0.0, 2.0))
  victim:disk { misdirect = random(5, 50) / 1000 }
  sleep(random(0.2, 2.0))
  victim:disk { misdirect = 0 }
  sleep(2*s)
  for _ = 1, random(3) do
    if victim.alive then victim:crash() end
    if victim.exit ~= "crashed" then break end -- The member detected the corruption.
    victim:restart()
    sleep(random() * E)
    local other = choose(c:members())
    if other ~= victim and other.alive and victim.alive then
      other:crash()
      sleep(random(0.0, 3.0) * E)
      other:restart()
    end
    c:await_leader(within(world))
  end
  load:stop()
end

return misdirected
