-- ZooKeeper, over its binary protocol. A key is a znode that is never removed, so its version never repeats. It holds
-- "=VALUE", nothing if the key is deleted, or the path of an ephemeral znode with the value. A lease is a session.
local PORT = 2181
local CREATE, GET, SET, RECONFIG, CLOSE = 1, 4, 5, 16, -11
local NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
local OPEN_ACL = (">i4i4s4s4"):pack(1, 31, "world", "anyone")
local PERSISTENT, EPHEMERAL_SEQUENTIAL = 0, 3
local JAR = "/usr/share/java/zookeeper.jar"
local FILES = "/data/version-2/"
local CONFIGURATION = "/data/conf/zoo.cfg" -- The server stores the membership beside it, so it is durable state.

local driver = {
  name = "zookeeper",
  install = "faultline server --get zookeeper",
  programs = { "java", "rm", "sync" },
  mounts = { JAR },
  version = { "java", "-XX:-UsePerfData", "-cp", JAR, "org.apache.zookeeper.version.VersionInfoMain" },
  guarantees = { "history", "durability", "store", "lease", "progress", "failover" },
  claims = {
    "minority.progress", "minority.disconnect", "leader.elected", "leader.no-writes", "leader.uncommitted",
    "leader.lease-kept", "majority.no-writes", "majority.recovers", "partition.majority-side",
    "partition.minority-side", "partition.heal", "partition.shapes", "bootstrap.all", "several.at-once",
  },
  modes = { "bootstrap", "restore", "force" },
  exits = { stop = 0, bad_data = "has invalid magic number" },
  cluster = { election = 2*s, ordered_names = true }, -- It never syncs a folder; see README.md.
  poll = 500*ms,
}

---@alias zookeeper.session { ttl: integer, id: integer?, password: string?, busy_until: number? }
---@alias zookeeper.connection { member: table, socket: driver.socket }

---@type fun(m: table, role: string): string
local function server_line(m, role) return ("server.%d=%s:2888:3888:%s;%d"):format(m.id, m.address, role, PORT) end

---Replaces the stored membership with `m.peers`.
---@param m table
---@param own_role string
local function configure(m, own_role)
  local lines = {
    "dataDir=/data", "admin.enableServer=false", "minSessionTimeout=1000", "maxSessionTimeout=3600000",
    "tickTime=" .. math.floor(m.election / 4 / ms), "syncLimit=4", "initLimit=10", "preAllocSize=64",
    "snapCount=" .. m.snapshot_entries, "reconfigEnabled=true", "standaloneEnabled=false", "skipACL=yes",
  }
  for _, peer in ipairs(m.peers) do
    lines[#lines + 1] = server_line(peer, peer.id == m.id and own_role or "participant")
  end
  if list_files("/data/conf") then
    exec { "rm", "-r", "/data/conf" }
    exec { "sync" }
  end
  write_file(CONFIGURATION, table.concat(lines, "\n"))
end

---A joiner adopts the leader's membership, which lacks it until it is added. It cannot restart with that.
---@param m table
---@return boolean
local function is_unlisted(m)
  local path = (read_file(CONFIGURATION) or ""):match "dynamicConfigFile=(%S+)"
  local membership = path and read_file(path)
  return membership ~= nil and not membership:find(("server.%d="):format(m.id), 1, true)
end

---@param backup string
local function restore(backup)
  local offset = 1
  while offset <= #backup do
    local name, bytes
    name, bytes, offset = ("s4s4"):unpack(backup, offset)
    write_file(FILES .. name, bytes)
  end
end

---@param m table
---@return table command
function driver.start(m)
  if not read_file("/data/myid") then
    if m.mode == "restore" then restore(m.backup) end
    write_file("/data/myid", m.id)
    m.is_synced, m.has_joined = false, m.mode == "join"
  end
  if m.mode == "force" then
    configure(m, "participant")
  elseif not read_file(CONFIGURATION) then
    configure(m, m.has_joined and "observer" or "participant") -- Joiners must not form a quorum of their own.
  elseif is_unlisted(m) then
    configure(m, "observer")
  end
  return {
    "java", "-Xmx128m", "-XX:-UsePerfData", "-XX:TieredStopAtLevel=1", "-Dzookeeper.jmx.log4j.disable=true",
    "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote", -- It takes a quarter of a short run.
    "-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error",
    "-cp", JAR .. ":/usr/share/java/slf4j-simple.jar",
    "org.apache.zookeeper.server.quorum.QuorumPeerMain", CONFIGURATION,
  }
end

---@param process driver.process
---@return table? settings
function driver.attach(process)
  local line = table.concat(process.arguments, " ")
  local path = line:match "^%S*java .*%.QuorumPeerMain (%S+)$" or line:match "^%S*java .*%.ZooKeeperServerMain (%S+)$"
  if not path then return nil end
  local text, found = "\n" .. (process.read_file(path) or ""), {}
  for name, value in text:gmatch "\n%s*([%w.]+)[ \t]*=[ \t]*(%S+)" do found[name] = value end
  local id = (process.read_file((found.dataDir or ".") .. "/myid") or ""):match "%d+" or ""
  local port = found.clientPort or (found["server." .. id] or ""):match ";.-(%d+)$"
  local is_unsynced = found.forceSync == "no" or line:find("-Dzookeeper.forceSync=no", 1, true)
  return {
    port = tonumber(port) or PORT,
    data = (found.dataLogDir or found.dataDir or ".") .. "/version-2",
    election = (tonumber(found.tickTime) or 3000) * (tonumber(found.syncLimit) or 1) * ms,
    hazards = { power_loss = is_unsynced and "it lost power with forceSync=no" or nil },
  }
end

---@type fun(m: table): driver.socket
local function open(m) return tcp(m, m.settings and m.settings.port or PORT) end

---The term is the epoch. A follower's last zxid can still have an earlier one, so only the leader reports it.
---@param m table
---@return { leader: boolean, term: integer?, commit: integer? }? status nil during an election
function driver.status(m)
  local zxid, mode = open(m):send("srvr"):read_all():match "Zxid: 0x(%x+)%s+Mode: (%a+)"
  if not mode then return nil end
  zxid = tonumber(zxid, 16)
  local commit = zxid & 0xffffffff > 0 and zxid or nil -- The first zxid of an epoch belongs to no transaction.
  if mode == "leader" then return { leader = true, term = zxid >> 32, commit = commit } end
  return { leader = mode == "standalone", commit = commit }
end

---Syncs the first snapshot, whose loss would otherwise end most runs with a power loss: see README.md.
---@param m table
---@return boolean
function driver.ready(m)
  if not driver.status(m) then return false end
  m.is_synced = m.is_synced or exec { "sync" }.status == 0
  return m.is_synced
end

---@param socket driver.socket
---@param packet string
---@return string reply
local function exchange(socket, packet)
  return socket:read(((">i4"):unpack(socket:send((">s4"):pack(packet)):read(4))))
end

---@param socket driver.socket
---@param operation integer
---@param format string of the remaining arguments
---@return string? reply nil if a precondition failed
local function call(socket, operation, format, ...)
  local reply = exchange(socket, (">i4i4" .. format):pack(1, operation, ...))
  local code = (">i4"):unpack(reply, 13)
  if code == NO_NODE or code == BAD_VERSION or code == NODE_EXISTS then return nil end
  return code == 0 and reply:sub(17) or fail("error " .. code)
end

---Opens or resumes a session. The leader validates a resumption, which restarts the timeout.
---@param m table
---@param session zookeeper.session
---@return driver.socket? socket nil if the session has expired
local function attach(m, session)
  while (session.busy_until or 0) > now() do sleep(10*ms) end -- A second connection would close the first.
  session.busy_until = now() + 100*ms
  local socket = open(m)
  local hello = (">i4i8i4i8s4B"):pack(0, 0, session.ttl * 1000, session.id or 0, session.password or "", 0)
  local timeout, id, password = (">i4i8s4"):unpack(exchange(socket, hello), 5)
  if timeout <= 0 then return nil end
  session.ttl, session.id, session.password = timeout // 1000, id, password
  return socket
end

---@param m table
---@return zookeeper.connection
function driver.connect(m) return { member = m, socket = attach(m, { ttl = 60 }) or fail("no session") } end

---@type fun(key: string): string
local function path_of(key) return "/key-" .. url_encode(key) end

---@type fun(socket: driver.socket, path: string, data: string, mode: integer): string?
local function create(socket, path, data, mode)
  return call(socket, CREATE, "s4s4c" .. #OPEN_ACL .. "i4", path, data, OPEN_ACL, mode)
end

---@type fun(socket: driver.socket, path: string, data: string, version: integer?): string?
local function set(socket, path, data, version) return call(socket, SET, "s4s4i4", path, data, version or -1) end

---@type fun(socket: driver.socket, path: string, data: string): true
local function store(socket, path, data)
  repeat until set(socket, path, data) or create(socket, path, data, PERSISTENT)
  return true
end

---@type fun(socket: driver.socket, path: string): string?, integer? the value and the znode's version
local function read(socket, path)
  local reply = call(socket, GET, "s4B", path, 0)
  if not reply then return nil end
  local data, _, version = (">s4c32i4"):unpack(reply)
  return data:find("^/") and read(socket, data) or data:match("^=(.*)"), version
end

---A read is linearizable only after a write of the same session: sync() does not involve a quorum.
---@type fun(connection: zookeeper.connection, key: string): string?
function driver.get(connection, key)
  set(connection.socket, "/", "")
  return (read(connection.socket, path_of(key)))
end

---@type fun(connection: zookeeper.connection, key: string): string?
function driver.get_own(connection, key) return (read(connection.socket, path_of(key))) end

---@type fun(connection: zookeeper.connection, key: string, value: string, lease: zookeeper.session?): true
function driver.put(connection, key, value, lease)
  if not lease then return store(connection.socket, path_of(key), "=" .. value) end
  local socket = attach(connection.member, lease) or reject("lease not found")
  local reply = create(socket, "/leased-", "=" .. value, EPHEMERAL_SEQUENTIAL) or fail("no ephemeral znode")
  return store(connection.socket, path_of(key), ((">s4"):unpack(reply)))
end

---@type fun(connection: zookeeper.connection, key: string): true
function driver.delete(connection, key) return store(connection.socket, path_of(key), "") end

---@type fun(connection: zookeeper.connection, key: string, expected: string?, value: string): boolean
function driver.cas(connection, key, expected, value)
  local socket, path = connection.socket, path_of(key)
  set(socket, "/", "")
  -- A write of the same value changes the version too, so only a read may end the swap with a mismatch.
  while true do
    local found, version = read(socket, path)
    if found ~= expected then return false end
    if version and set(socket, path, "=" .. value, version) then return true end
    if not version and create(socket, path, "=" .. value, PERSISTENT) then return true end
  end
end

---@type fun(connection: zookeeper.connection, ttl: integer): zookeeper.session, integer
function driver.grant(connection, ttl)
  local session = { ttl = math.min(ttl, 3600) }
  return attach(connection.member, session) and session or fail("no session"), session.ttl
end

---@type fun(connection: zookeeper.connection, lease: zookeeper.session): boolean
function driver.renew(connection, lease) return attach(connection.member, lease) ~= nil end

---@type fun(connection: zookeeper.connection, lease: zookeeper.session): true
function driver.revoke(connection, lease)
  return call(attach(connection.member, lease) or reject("lease not found"), CLOSE, "") ~= nil
end

---An incremental `reconfig`, which succeeds also if it changes nothing.
---@type fun(connection: zookeeper.connection, joining: string, leaving: string): true
local function reconfigure(connection, joining, leaving)
  local absent, any_version = -1, -1
  return call(connection.socket, RECONFIG, "s4s4i4i8", joining, leaving, absent, any_version) and true
    or fail("reconfig was refused")
end

---@type fun(connection: zookeeper.connection, m: table): true
function driver.add_member(connection, m) return reconfigure(connection, server_line(m, "participant"), "") end

---@type fun(connection: zookeeper.connection, m: table): true
function driver.remove_member(connection, m) return reconfigure(connection, "", tostring(m.id)) end

---Copies the snapshots and transaction logs at one instant, as a snapshot of the file system would.
---@return string backup names and contents
function driver.backup()
  local files = {}
  for _, name in ipairs(list_files(FILES)) do
    if name:find "^snapshot%." or name:find "^log%." then
      files[#files + 1] = ("s4s4"):pack(name, read_file(FILES .. name))
    end
  end
  return table.concat(files)
end

return driver
