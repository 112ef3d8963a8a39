-- A MariaDB Galera cluster, in which every member takes writes. State transfers use rsync.
local driver = require "mariadb_driver"

driver.name = "galera"
driver.install = "faultline server --get galera"
driver.mounts = { "/usr/bin", "/usr/sbin" } -- The state transfer is a shell script.
driver.guarantees = { "durability", "store", "isolation" }
driver.isolation = { ["repeatable read"] = "strong-snapshot-isolation" }
driver.cluster = { members = 3, election = 5*s } -- evs.suspect_timeout
driver.several_leaders = true

-- The flush setting is the one that Galera's documentation recommends. A member waits for a primary component
-- however long it takes, where by default it would exit after 30 s.
local SETTINGS = [[
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = "gcache.size=4M; pc.wait_prim_timeout=PT1H"
wsrep_cluster_address = gcomm://%s
wsrep_node_address = %s
wsrep_slave_threads = 4
binlog_format = ROW
innodb_autoinc_lock_mode = 2
innodb_flush_log_at_trx_commit = 0
loose_innodb_snapshot_isolation = ON
]]

local start_alone = driver.start

---@param m table
---@return table command
function driver.start(m)
  local command, peers = start_alone(m), {}
  for i, peer in ipairs(m.members) do peers[i] = peer.address end
  write_file("/etc/mariadb.cnf", read_file("/etc/mariadb.cnf") .. SETTINGS:format(table.concat(peers, ","), m.address))
  if read_file("/data/db/grastate.dat") then -- What the packaged galera_recovery does before each start.
    local position = exec({ command[1], command[2], "--wsrep-recover" }).stderr:match("Recovered position: (%S+)")
    command[#command + 1] = position and "--wsrep-start-position=" .. position
  elseif m.id == 1 and m.incarnation == 1 then
    command[#command + 1] = "--wsrep-new-cluster"
  end
  return command
end

---@param m table
---@return true?
function driver.leader(m) return driver.ready(m) or nil end

return driver
