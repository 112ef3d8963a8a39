-- A MariaDB Galera cluster, in which every member takes writes. State transfers use rsync.
local driver = require "mariadb_driver"

driver.name = "galera"
driver.install = "faultline server --get galera"
driver.programs = { "mariadbd", "mariadb", "mariadb-dump", "rm", "sh", "sync" }
driver.mounts = { "/usr/bin", "/usr/sbin" } -- The state transfer is a shell script.
driver.guarantees = { "durability", "store", "isolation" }
driver.isolation = { ["repeatable read"] = "strong-snapshot-isolation" }
driver.cluster = { members = 3, election = 5*s } -- evs.suspect_timeout
driver.several_leaders = true
driver.claims = {
  "minority.disconnect", "leader.uncommitted", "majority.no-writes", "majority.disaster", "partition.minority-side",
  "partition.heal", "partition.shapes", "backup.always",
}
driver.modes = { "bootstrap", "restore", "force" }
driver.uses_token = true
driver.stop_before_remove = true
table.insert(driver.exits.disk_error, "WSREP: fsync() failed on")

local STATE = "/data/db/grastate.dat"
local MAY_JOIN = "/data/may-join"
local SOCKET = "--socket=/tmp/mariadb.sock"

-- The flush setting is the one that Galera's documentation recommends. A member waits for a primary component
-- however long it takes, where by default it would exit after 30 s.
local SETTINGS = [[
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = "gcache.size=4M; pc.wait_prim_timeout=PT1H"
wsrep_cluster_name = %s
wsrep_cluster_address = gcomm://%s
wsrep_node_address = %s
wsrep_node_incoming_address = %s
wsrep_slave_threads = 4
binlog_format = ROW
innodb_autoinc_lock_mode = 2
innodb_flush_log_at_trx_commit = 0
loose_innodb_snapshot_isolation = ON
]]

local start_alone, is_synced, create_tables = driver.start, driver.ready, driver.setup

---@param command string[]
---@param input? string
---@return string output
local function run(command, input)
  local result = exec(command, { input = input })
  return result.status == 0 and result.stdout or fail(result.stderr)
end

---@type fun(m: table): boolean
local function is_cluster_new(m) return (m.mode == "bootstrap" or m.mode == "restore") and not m.cluster_was_ready end

---Whether an operator would start the member with galera_new_cluster.
---@param m table
---@param state string? its grastate.dat
---@return boolean
local function founds_cluster(m, state)
  if m.mode == "force" then return true end
  if is_cluster_new(m) then return m.id == m.peers[1].id end
  -- Galera marks the last member of a primary component, but also a member that has never had any state.
  return state ~= nil and state:find "safe_to_bootstrap: 1" ~= nil and not state:find "uuid:%s+00000000%-0000"
end

---@param m table
---@return table command
function driver.start(m)
  local command, peers = start_alone(m), {}
  for i, peer in ipairs(m.peers) do peers[i] = peer.address end
  local name = hex(sha256(m.token)):sub(1, 16) -- A token can be any text, of any length.
  local settings = SETTINGS:format(name, table.concat(peers, ","), m.address, m.address)
  write_file("/etc/mariadb.cnf", read_file("/etc/mariadb.cnf") .. settings)
  local state = read_file(STATE)
  if state then -- What the packaged galera_recovery does before each start.
    local position = exec({ command[1], command[2], "--wsrep-recover" }).stderr:match("Recovered position: (%S+)")
    command[#command + 1] = position and "--wsrep-start-position=" .. position
  end
  if founds_cluster(m, state) then
    if state then
      write_file(STATE, (state:gsub("safe_to_bootstrap: 0", "safe_to_bootstrap: 1")))
      run { "rm", "-f", "/data/db/gvwstate.dat" }
    end
    command[#command + 1] = "--wsrep-new-cluster"
  elseif is_cluster_new(m) then
    -- The others start once the first member serves. Until then it can found the cluster again without splitting it.
    local script = ('until [ -e %s ]; do sleep 1; done; exec "$@"'):format(MAY_JOIN)
    return { "sh", "-c", script, "sh", table.unpack(command) }
  end
  return command
end

---@param m table
---@return boolean
function driver.ready(m)
  if m.cluster_was_ready and not read_file(MAY_JOIN) then write_file(MAY_JOIN, "") end
  return is_synced(m)
end

---@param m table
---@return true?
function driver.leader(m) return is_synced(m) or nil end

---@param m table
function driver.setup(m)
  if m.mode ~= "restore" then return create_tables() end
  run({ "mariadb", "--no-defaults", SOCKET }, m.backup .. "FLUSH ENGINE LOGS;\n")
end

---@return string statements
function driver.backup()
  return run { "mariadb-dump", "--no-defaults", SOCKET, "--single-transaction", "--skip-add-locks", "-B", "test" }
end

---A member joins by starting and leaves by stopping, so a change only waits for the primary component.
---@param m table
---@return boolean
local function is_in_primary(m)
  local status = run { "mariadb", "--no-defaults", SOCKET, "-e", "SHOW STATUS LIKE 'wsrep%'" }
  if not status:find "wsrep_cluster_status\tPrimary" then fail("not in the primary component") end
  for address in status:match("wsrep_incoming_addresses\t(%S*)"):gmatch "[%d.]+" do
    if address == m.address then return true end
  end
  return false
end

---@type fun(socket: driver.socket, m: table): true
function driver.add_member(_, m) return is_in_primary(m) or fail("it has not joined yet") end

---@type fun(socket: driver.socket, m: table): true
function driver.remove_member(_, m) return not is_in_primary(m) or fail("it has not left yet") end

return driver
