-- hashicorp/raft with raft-boltdb, in the server of main.go. It shows every hook of a driver.
local PORT = 7000

local driver = {
  name = "hashicorp",
  install = "faultline server --get hashicorp",
  programs = { "raftkv" },
  version = { "raftkv", "-version" },
  guarantees = { "history", "durability", "store", "progress", "failover" },
  tolerates = { interrupted_bootstrap = false }, -- See README.md.
  cluster = { election = 2*s }, -- A follower looks for heartbeats every one to two of the library's timeouts.
  ready = PORT,
  modes = { "bootstrap", "restore", "force" },
  uses_token = true,
  claims = {
    "minority.progress", "leader.elected", "leader.no-writes", "leader.uncommitted", "majority.no-writes",
    "majority.recovers", "majority.disaster", "partition.majority-side", "partition.minority-side", "partition.heal",
    "partition.shapes", "bootstrap.all", "bootstrap.anew", "backup.always", "several.at-once",
  },
}

-- A backup is restored into a running cluster. A member that joins waits to be contacted.
local FLAGS = { bootstrap = "-bootstrap", restore = "-bootstrap", force = "-force" }

---@param m table
---@return table command
function driver.start(m)
  local names = {}
  for i, peer in ipairs(m.peers) do names[i] = peer.name end
  return {
    "raftkv", "-name", m.name, "-peers", table.concat(names, ","), "-token", m.token,
    "-timeout", m.election / 2 .. "s", "-snapshot-entries", m.snapshot_entries, FLAGS[m.mode],
  }
end

---@type fun(m: table): driver.socket
function driver.connect(m) return tcp(m, PORT) end

---@param socket driver.socket
---@param request table
---@return any result
local function call(socket, request)
  local reply = json.decode(socket:send(json.encode(request), "\n"):read_line())
  if reply.error == "node is not the leader" then redirect() end
  if reply.error then fail(reply.error) end
  return reply.result
end

---@param m table
function driver.setup(m)
  if m.mode == "restore" then call(driver.connect(m), { op = "restore", value = m.backup }) end
end

---@type fun(m: table): { leader: string, term: string, commit: string }
function driver.status(m) return call(driver.connect(m), { op = "status" }) end

---@type fun(socket: driver.socket, m: table): boolean
function driver.add_member(socket, m) return call(socket, { op = "add", key = m.name }) == nil end

---@type fun(socket: driver.socket, m: table): boolean
function driver.remove_member(socket, m) return call(socket, { op = "remove", key = m.name }) == nil end

---The server of an earlier Faultline sends the requests that it lacks through the log, so its followers refuse them.
---@type fun(m: table): boolean
local function is_outdated(m)
  local socket = driver.connect(m)
  local reply = json.decode(socket:send(json.encode { op = "own" }, "\n"):read_line())
  socket:close()
  return reply.error ~= nil
end

---@type fun(socket: driver.socket, m: table): boolean
function driver.move_leader(socket, m)
  return call(socket, { op = "transfer", key = m.name }) == nil and not is_outdated(m)
end

---@type fun(socket: driver.socket): true
function driver.compact(socket)
  return call(socket, { op = "compact" }) or fail("this download cannot compact; repeat: " .. driver.install)
end

---@type fun(socket: driver.socket): string
function driver.backup(socket) return call(socket, { op = "backup" }) end

---Returns the value that the key had before.
---@type fun(socket: driver.socket, op: string, key: string, value: string?, expected: string?): string?
local function apply(socket, op, key, value, expected)
  local function encode(bytes) return bytes and base64.encode(bytes) end
  local old = call(socket, { op = op, key = encode(key), value = encode(value), expected = encode(expected) })
  return old and base64.decode(old)
end

---@type fun(socket: driver.socket, key: string): string?
function driver.get(socket, key) return apply(socket, "get", key) end

---@type fun(socket: driver.socket, key: string): string?
function driver.get_own(socket, key) return apply(socket, "own", key) end

---@type fun(socket: driver.socket, key: string, value: string?): true
function driver.put(socket, key, value)
  apply(socket, "put", key, value)
  return true
end

---@type fun(socket: driver.socket, key: string): true
function driver.delete(socket, key) return driver.put(socket, key, nil) end

---@type fun(socket: driver.socket, key: string, expected: string?, value: string): boolean
function driver.cas(socket, key, expected, value) return apply(socket, "cas", key, value, expected) == expected end

return driver
