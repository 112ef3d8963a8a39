-- Profile: one disk misdirects writes for a while. Records synced afterwards let the member detect the damage at
-- its next start, and the other members keep serving.

local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.profile>

all.misdirected_writes = {
  members = { 3, 5 }, needs = "model",
  shape = function(world) world.cluster.learners, world.cluster.backoff = 0, 1 end,
}

function all.misdirected_writes.run(c, world)
  setup.await_calm(c)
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
    c:await_leader(setup.patience())
  end
  load:stop()
end

return all
