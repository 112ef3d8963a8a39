-- NATS JetStream's key-value store: one bucket on disk, replicated on up to five members.
local CLIENTS, ROUTES = 4222, 6222
local WRONG_SEQUENCE = 10071

local driver = {
  name = "nats",
  setup = "faultline server --get nats",
  programs = { "nats-server" },
  version = { "nats-server", "--version" },
  -- No "history": any replica may answer a direct get, so reads may be stale.
  guarantees = { "durability", "store", "progress", "failover" },
  -- By default JetStream acknowledges a write before it syncs.
  tolerates = { power_loss = false },
  cluster = { election = 4*s }, -- Fixed in the server.
  poll = 500*ms,
}

---@class nats.connection
---@field socket driver.socket
---@field inbox string

local serial = 0
local has_bucket = false -- Creating it again would hide its loss.

---@param m table
---@return table command
function driver.start(m)
  local command = { "nats-server", "--jetstream", "--store_dir", "/data", "--name", m.name }
  if #m.members == 1 then return command end
  local routes = {}
  for i, peer in ipairs(m.members) do routes[i] = ("nats://%s:%d"):format(peer.address, ROUTES) end
  local cluster = { "--cluster_name", "main", "--cluster", routes[m.id], "--routes", table.concat(routes, ",") }
  return table.move(cluster, 1, #cluster, #command + 1, command)
end

---A request that finds no leader gets no reply, hence the timeout.
---@param m table
---@return nats.connection
function driver.connect(m)
  serial = serial + 1
  local inbox = "_INBOX." .. serial
  local socket = tcp(m, CLIENTS, { timeout = 2*s })
  socket:read_line()
  local options = json.encode { verbose = false, headers = true, no_responders = true, protocol = 1 }
  return { socket = socket:send("CONNECT ", options, "\r\nSUB ", inbox, ".* 1\r\n"), inbox = inbox }
end

---@param connection nats.connection
---@param subject string
---@param body string
---@param header? string
---@return string body
---@return string headers
local function request(connection, subject, body, header)
  serial = serial + 1
  local socket, reply = connection.socket, connection.inbox .. "." .. serial
  local head = header and "NATS/1.0\r\n" .. header .. "\r\n\r\n" or ""
  socket:send(header and "HPUB " or "PUB ", subject, " ", reply, " ", header and #head .. " " or "", #head + #body,
    "\r\n", head, body, "\r\n")
  while true do
    local line = socket:read_line()
    local to, size = line:match("^H?MSG (%S+) .- (%d+)$")
    if line == "PING" then socket:send("PONG\r\n") end
    if line:find("^%-ERR") then fail(line) end
    local message = to and socket:read(size + 2)
    if to == reply then
      local split = tonumber(line:match("^HMSG .* (%d+) %d+$") or 0)
      if split > 0 and message:find("^NATS/1.0 503") then reject("no responders") end
      return message:sub(split + 1, -3), message:sub(1, split)
    end
  end
end

---@param m table
---@return boolean
function driver.ready(m)
  local connection = driver.connect(m)
  if not has_bucket and m.id == math.floor(now() / (10*s)) % #m.members + 1 then -- Members take turns.
    local reply = json.decode((request(connection, "$JS.API.STREAM.CREATE.KV_main", json.encode {
      name = "KV_main", subjects = { "$KV.main.>" }, num_replicas = math.min(#m.members, 5), storage = "file",
      max_msgs_per_subject = 1, discard = "new", allow_direct = true, allow_rollup_hdrs = true, deny_delete = true,
    })))
    if reply.error then fail(reply.error.description) end
    has_bucket = true
  end
  return has_bucket
end

---@param m table
---@return string? name of the stream's leader, once the member has caught up with it
function driver.leader(m)
  local info = json.decode((request(driver.connect(m), "$JS.API.STREAM.INFO.KV_main", "")))
  if info.error then fail(info.error.description) end
  for _, replica in ipairs(info.cluster and info.cluster.replicas or {}) do
    if replica.name == m.name and not replica.current then fail("the replica is not current") end
  end
  return #m.members == 1 and m.name or info.cluster and info.cluster.leader
end

---@param key string
---@return string
local function subject_of(key) return "$KV.main." .. url_encode(key):gsub("%%", "=") end

---@param connection nats.connection
---@param key string
---@return string? value
---@return string sequence
local function read(connection, key)
  local value, headers = request(connection, "$JS.API.DIRECT.GET.KV_main." .. subject_of(key), "")
  if headers:find("^NATS/1.0 404") then return nil, "0" end
  local sequence = headers:match("\nNats%-Sequence: (%d+)") or fail(headers)
  return not headers:find("KV%-Operation: DEL") and value or nil, sequence
end

---@param connection nats.connection
---@param key string
---@param value string
---@param header? string
---@return boolean stored
local function publish(connection, key, value, header)
  local ack = json.decode((request(connection, subject_of(key), value, header)))
  if ack.error and ack.error.err_code ~= WRONG_SEQUENCE then fail(ack.error.description) end
  return not ack.error
end

---@param connection nats.connection
---@param key string
---@return string?
function driver.get(connection, key) return (read(connection, key)) end

---@param connection nats.connection
---@param key string
---@param value string
---@return true
function driver.put(connection, key, value) return publish(connection, key, value) end

---@param connection nats.connection
---@param key string
---@return true
function driver.delete(connection, key) return publish(connection, key, "", "KV-Operation: DEL") end

---@param connection nats.connection
---@param key string
---@param expected string?
---@param value string
---@return boolean
function driver.cas(connection, key, expected, value)
  local found, sequence = read(connection, key)
  return found == expected and publish(connection, key, value, "Nats-Expected-Last-Subject-Sequence: " .. sequence)
end

return driver
