-- SPDX-License-Identifier: Apache-2.0
-- Two PostgreSQL nodes under Patroni, a client that writes to both, and their invariants.
local common = {}

common.TTL = 20*s -- Of the leader key; Patroni's minimum.

local CONFIGURATION = [[
scope: test
name: $NAME
restapi: { listen: "0.0.0.0:8008", connect_address: "$NAME:8008" }
etcd3: { hosts: "$ETCD" }
watchdog: { mode: "off" }
bootstrap:
  dcs:
    ttl: $TTL
    loop_wait: 2
    retry_timeout: 5
    synchronous_mode: $SYNCHRONOUS
    postgresql: { use_pg_rewind: true }
  initdb: [no-locale, { wal-segsize: "1" }]
  pg_hba: ["host all all all trust", "host replication all all trust"]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "$NAME:5432"
  data_dir: /data/pg
  bin_dir: /usr/lib/postgresql/current/bin
  pgpass: /tmp/pgpass
  parameters: { unix_socket_directories: /tmp, shared_buffers: 4MB, jit: "off" }
  basebackup: { checkpoint: fast }
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
]]

---@param c faultline.cluster
---@param node faultline.application
---@param role string an endpoint of Patroni's REST API
---@return boolean
local function has_role(c, node, role)
  local response = c:http("GET", ("http://%s:8008/%s"):format(node.name, role), { timeout = 1*s })
  return response and response.status == 200
end

---@class patroni.cluster
---@field nodes faultline.application[]
---@field writer faultline.application
---@field committed table<string, string> the host that acknowledged each id
---@field primary faultline.application at the start

---Returns once the standby follows and the primary has committed.
---@param c faultline.cluster
---@param mode "synchronous"|"asynchronous"
---@param command? string[] replaces the nodes' command line
---@return patroni.cluster
function common.start(c, mode, command)
  local nodes, committed, newest, newest_when_sent = {}, {}, 0, {}
  c:await_healthy()
  for i = 1, 2 do
    local settings = { NAME = "a" .. i, ETCD = c:endpoints():gsub("http://", ""), TTL = ("%d"):format(common.TTL),
      SYNCHRONOUS = tostring(mode == "synchronous") }
    nodes[i] = c:app { files = { ["/etc/patroni.yml"] = CONFIGURATION:gsub("%$(%u+)", settings) },
      table.unpack(command or { "patroni", "/etc/patroni.yml" }) }
  end
  local primary
  eventually(function()
    for i, node in ipairs(nodes) do
      if has_role(c, node, mode == "synchronous" and "synchronous" or "replica") then primary = nodes[3 - i] end
    end
    return primary
  end, { within = 90*s, every = 1*s })

  local writer = c:app { "python3", "/app/writer.py", "write", "a1", "a2", fuzz = false }
  writer:on("^sending (%d+)", function(_, id) newest_when_sent[id] = newest end)
  -- Each promotion starts a timeline. An older one must not commit what was sent after a newer one had committed.
  writer:on("^committed (%d+) on (%w+) in timeline (%d+)", function(_, id, host, timeline)
    expect(tonumber(timeline) >= newest_when_sent[id], "there are never two writable primaries")
    committed[id], newest = host, math.max(newest, tonumber(timeline))
  end)
  writer:await("^committed")
  return { nodes = nodes, writer = writer, committed = committed, primary = primary }
end

---Waits for a primary that commits, and counts the acknowledged commits that it lacks.
---@param c faultline.cluster
---@param cluster patroni.cluster
---@return integer
function common.count_lost(c, cluster)
  local host = cluster.writer:await("^committed %d+ on (%w+)", { within = 120*s })
  cluster.writer:crash()
  local reader = c:app { "python3", "/app/writer.py", "list", host, may_exit = true, fuzz = false }
  local present, lost = {}, 0
  for id in reader:await("^rows(.*)"):gmatch("%d+") do present[id] = true end
  for id in pairs(cluster.committed) do
    if not present[id] then lost = lost + 1 end
  end
  return lost
end

return common
