-- A correct store with every hook. It lives in the driver, behind idle processes, and serves only while its leader
-- reaches a majority over the simulated network. Tests replace parts of it.
local TIMEOUT = 1*s

local driver = {
  name = "quorum", programs = { "./echo" }, ready = 80, poll = 400*ms,
  guarantees = { "history", "durability", "progress", "failover" },
  modes = { "bootstrap", "restore", "force" }, uses_token = true,
}

---@alias quorum.cluster { voters: table, values: table, term: integer, commit: integer, leader: table?, led: number }
---@type table<string, quorum.cluster> by token
local clusters = {}

---@type fun(peers: table[], values: table): quorum.cluster
local function new_cluster(peers, values)
  local voters = {}
  for _, peer in ipairs(peers) do voters[peer.id] = peer end
  return { voters = voters, values = values, term = 0, commit = 1, led = -TIMEOUT }
end

function driver.start(m)
  local token = m.token or ""
  if m.mode == "force" then clusters[token] = new_cluster(m.peers, m.cluster.values) end
  clusters[token] = clusters[token] or new_cluster(m.peers or m.members, json.decode(m.backup or "{}"))
  m.cluster = clusters[token]
  return { "echo" }
end

---@type fun(m: table): boolean
local function reaches_majority(m)
  local balance = 0
  for _, peer in pairs(m.cluster.voters) do
    local is_reached = peer == m or peer.cluster == m.cluster and try(tcp, peer, 80, { timeout = 50*ms })
    balance = balance + (is_reached and 1 or -1)
  end
  return balance > 0 and m.cluster.voters[m.id] ~= nil
end

function driver.status(m)
  local cluster = m.cluster
  m.checked = reaches_majority(m) and now()
  if not m.checked then return {} end
  if now() > cluster.led + TIMEOUT then cluster.leader, cluster.term = m, cluster.term + 1 end
  if cluster.leader == m then cluster.led = now() end
  return { leader = cluster.leader, term = cluster.term, commit = cluster.commit }
end

---@type fun(m: table): table<string, string>
local function values_at(m)
  if m.cluster.leader ~= m or not m.checked then redirect() end
  tcp(m, 80):send(".")
  return m.cluster.values
end

function driver.get(m, key) return values_at(m)[key] end

function driver.put(m, key, value)
  values_at(m)[key], m.cluster.commit = value, m.cluster.commit + 1
  return true
end

function driver.add_member(via, m)
  if not reaches_majority(via) then reject("no quorum") end
  via.cluster.voters[m.id] = m
  return true
end

function driver.remove_member(via, m)
  if not reaches_majority(via) then reject("no quorum") end
  via.cluster.voters[m.id] = nil
  return true
end

function driver.backup(via) return json.encode(via.cluster.values) end

return driver
