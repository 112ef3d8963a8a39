-- NATS JetStream: a key-value bucket and a stream of logs, both on disk and replicated on up to five members.
local CLIENTS, ROUTES = 4222, 6222
local WRONG_SEQUENCE, NO_STREAM = 10071, 10059

local driver = {
  name = "nats",
  install = "faultline server --get nats",
  programs = { "nats-server" },
  version = { "nats-server", "--version" },
  -- No "history": any replica may answer a direct get, so reads may be stale.
  guarantees = { "durability", "store", "progress", "failover", "log" },
  tolerates = { file_damage = true },
  data_files = "/streams/logs/msgs/",
  exits = { stop = 1, bad_data = "[FTL] Can't start JetStream: * corrupt" },
  cluster = { election = 4*s }, -- Fixed in the server.
  ready = CLIENTS,
  poll = 500*ms,
}

---@class nats.connection
---@field socket driver.socket
---@field inbox string

local serial = 0

---@param m table
---@return table command
function driver.start(m)
  write_file("/etc/sync.conf", "jetstream { sync_interval: always }\n") -- For --server-args="-c /etc/sync.conf".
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

---Sends all bodies at once. Only the first reply to each counts.
---@param connection nats.connection
---@param subject string
---@param bodies string[]
---@param header? string
---@return { body: string, headers: string }[]
local function requests(connection, subject, bodies, header)
  local socket, first, parts, replies, missing = connection.socket, serial, {}, {}, #bodies
  local head = header and "NATS/1.0\r\n" .. header .. "\r\n\r\n" or ""
  for i, body in ipairs(bodies) do
    parts[i] = ("%s %s %s.%d %s%d\r\n%s%s\r\n"):format(header and "HPUB" or "PUB", subject, connection.inbox,
      first + i, header and #head .. " " or "", #head + #body, head, body)
  end
  serial = serial + #bodies
  socket:send(table.concat(parts))
  while missing > 0 do
    local line = socket:read_line()
    local number, size = line:match("^H?MSG %S+%.(%d+) .- (%d+)$")
    if line == "PING" then socket:send("PONG\r\n") end
    if line:find("^%-ERR") then fail(line) end
    local message = number and socket:read(size + 2)
    local slot = number and math.tointeger(number - first)
    if bodies[slot] and not replies[slot] then
      local split = tonumber(line:match("^HMSG .* (%d+) %d+$") or 0)
      if split > 0 and message:find("^NATS/1.0 503") then reject("no responders") end
      replies[slot], missing = { body = message:sub(split + 1, -3), headers = message:sub(1, split) }, missing - 1
    end
  end
  return replies
end

---@param connection nats.connection
---@param subject string
---@param body string
---@param header? string
---@return string body
---@return string headers
local function request(connection, subject, body, header)
  local reply = requests(connection, subject, { body }, header)[1]
  return reply.body, reply.headers
end

---@param connection nats.connection
---@param subject string
---@param body? table|string
---@return table
local function call(connection, subject, body)
  local reply = json.decode((request(connection, subject, type(body) == "table" and json.encode(body) or body or "")))
  return reply.error and fail(reply.error.description) or reply
end

---It runs only once, because creating a stream again would hide its loss.
---@param m table
function driver.setup(m)
  local connection, replicas = driver.connect(m), math.min(#m.members, 5)
  call(connection, "$JS.API.STREAM.CREATE.KV_main", {
    name = "KV_main", subjects = { "$KV.main.>" }, num_replicas = replicas, storage = "file",
    max_msgs_per_subject = 1, discard = "new", allow_direct = true, allow_rollup_hdrs = true, deny_delete = true,
  })
  call(connection, "$JS.API.STREAM.CREATE.logs",
    { name = "logs", subjects = { "log.>" }, num_replicas = replicas, storage = "file", discard = "new" })
end

---@param m table
---@return string? name of the bucket's leader, once the member has caught up with it
function driver.leader(m)
  local info = call(driver.connect(m), "$JS.API.STREAM.INFO.KV_main")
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

---@param connection nats.connection
---@param key integer
---@param value integer
---@return integer offset
function driver.append(connection, key, value) return call(connection, "log." .. key, tostring(value)).seq end

---@param connection nats.connection
---@return string? leader
---@return integer last the highest offset
local function log_state(connection)
  local info = json.decode((request(connection, "$JS.API.STREAM.INFO.logs", "")))
  if info.error and info.error.err_code == NO_STREAM then return nil, 0 end
  if info.error then fail(info.error.description) end
  return info.cluster and (info.cluster.leader or fail("no leader")), info.state.last_seq
end

---Only the leader answers reads, so leadership moves on until it reaches the member.
---@param m table
function driver.serve_from(m)
  local connection = driver.connect(m)
  for _ = 1, #m.members > 1 and 20 or 0 do
    local is_known, leader = try(log_state, connection)
    if is_known and (leader == m.name or not leader) then return end
    if is_known then try(call, connection, "$JS.API.STREAM.LEADER.STEPDOWN.logs") end
    sleep(1*s)
  end
end

---During faults a former leader may answer some of the requests, so a gap then only ends the read.
---@param connection nats.connection
---@param key integer
---@param from integer
---@param is_final boolean
---@return table[] entries
---@return string? member that served them
function driver.read_log(connection, key, from, is_final)
  local leader, last = log_state(connection)
  local bodies, entries = {}, {}
  for offset = math.max(from, 1), last do bodies[#bodies + 1] = json.encode { seq = offset } end
  for _, reply in ipairs(#bodies > 0 and requests(connection, "$JS.API.STREAM.MSG.GET.logs", bodies) or {}) do
    local found = json.decode(reply.body)
    if found.error and found.error.code ~= 404 then fail(found.error.description) end
    if found.error and not is_final then break end
    if found.message and found.message.subject == "log." .. key then
      entries[#entries + 1] = { found.message.seq, base64.decode(found.message.data or "") }
    end
  end
  if log_state(connection) ~= leader then fail("the leader changed") end
  return entries, leader
end

return driver
