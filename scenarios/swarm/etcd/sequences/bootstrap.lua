-- An operator's mistakes in a bootstrap, against which etcd has guards. Each ends with a healthy cluster of the same
-- machines, which all must still be members.

local features = require "etcd.features"
local kit = require "toolkit"

local KEY, PATIENCE = "bootstrap", 60*s

---@type table<string, swarm.server_sequence>
local all = {}

local token_count = 0

---@return string
local function new_token()
  token_count = token_count + 1
  return "again" .. token_count
end

-- Members that came from a discovery service or from an addition start with other flags.
---@type fun(swarm: swarm.state): boolean
local function has_only_founders(swarm)
  return #swarm.c == swarm.world.cluster.members and swarm.world.cluster.start ~= "none"
end

-- The member has lost its votes and its log, so it must not return under its old id.
all.wiped_member = {
  state = "a wiped member was refused under its old id", voters = 3, applies = has_only_founders,
  run = function(on)
    local m = on.followers[1]
    on.c:declare { intends = { "refused_start" } }
    m:crash()
    local image = m:image()
    m:wipe()
    m:restart()

    expect(kit.await(PATIENCE, function() return not m.alive end), "a member without its data does not start")
    expect(m.exit:find "bootstrapped", "a member without its data is refused before it takes part")
    m:restart { image = image }
    return true
  end,
}

-- One member of the old cluster survives, and runs beside the new one.
all.new_token = {
  state = "a cluster with a new token formed beside an old member", voters = 3, loses_data = true,
  applies = function(swarm) -- In older versions, a check for corruption also believes a member of another cluster.
    return has_only_founders(swarm) and not (swarm.world.cluster.corrupt_check and features.VERSION < 3005010)
  end,
  run = function(on)
    local c, old, old_id = on.c, on.leader, on.leader.cluster_id
    local has_written = on:patient_client(old):put(KEY, unique_value())
    c:declare { tolerance = "lossy", intends = { "several_clusters" } }
    old:crash()
    kit.wipe(on.followers)
    c:bootstrap { token = new_token(), only = on.followers }
    local leader = c:await_leader { within = PATIENCE }

    old:restart { initial_corrupt_check = false }
    sleep(6 * E)
    expect(leader.cluster_id ~= old_id, "a new token gives a new cluster")
    local value = on:patient_client(leader):get(KEY)
    expect(not value, "a new cluster has no old key")

    local has_met = old.alive
    kit.wipe { old }
    c:start(old)
    return has_written and has_met and value == nil
  end,
}

-- No two members have the same token and the same peers.
all.mismatched_bootstrap = {
  state = "members with different tokens and peers formed no cluster", voters = 3, loses_data = true,
  applies = function(swarm) return has_only_founders(swarm) and #swarm.c == 3 end,
  run = function(on)
    local c = on.c
    c:declare { tolerance = "lossy", intends = { "several_clusters", "refused_start" } }
    kit.wipe(c:members())
    c:bootstrap { token = new_token(), member = { [2] = { token = new_token() }, [3] = { peers = { 1, 3 } } } }
    expect(not c:client { timeout = 3*s + 4 * E }:put(KEY, unique_value()), "members that disagree form no cluster")

    local ids = {}
    for _, m in ipairs(c:members()) do
      expect(not (m.cluster_id and kit.has(ids, m.cluster_id)), "the token and the peers decide the cluster's id")
      table.insert(ids, m.cluster_id)
    end
    kit.wipe(c:members())
    c:bootstrap { token = new_token() }
    return #ids == #c
  end,
}

return all
