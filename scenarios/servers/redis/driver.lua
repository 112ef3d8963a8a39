-- Redis with Sentinel. Each member runs one of each, and m1 starts as the master.
local REDIS, SENTINEL = 6379, 26379

local driver = {
  name = "redis",
  install = "faultline server --get redis",
  programs = { "redis-server", "redis-cli" },
  version = { "redis-server", "--version" },
  -- Redis does not promise durability at failover. It is declared as a control: Faultline must find the loss.
  guarantees = { "durability", "store", "progress", "failover" },
  claims = { "minority.progress", "leader.elected", "partition.majority-side", "partition.heal" },
  -- After a pause or a clock jump Sentinel does nothing for 30 s, which must fit in 30 election timeouts.
  cluster = { election = 3*s },
  poll = 500*ms,
  -- Valkey 9 prints an unrelated line as it exits, so the system's error is not always in the last one.
  exits = { stop = 0, disk_error = { "Can't persist AOF for fsync error", "Can't recover from AOF write error" } },
}

---@class redis.connection
---@field member table
---@field redis driver.socket
---@field sentinel? driver.socket nil in a deployment

---@param socket driver.socket
---@return any reply
local function read_reply(socket)
  local kind, text = socket:read_line():match("^(.)(.*)")
  if kind == "-" then
    if text:find("^READONLY") or text:find("^LOADING") or text:find("^NOREPLICAS") then reject(text) end
    fail(text)
  end
  if kind == "+" then return text end
  local number = tonumber(text)
  if kind == ":" then return number end
  if number < 0 then return nil end
  if kind == "$" then return socket:read(number + 2):sub(1, -3) end
  local items = {}
  for i = 1, number do items[i] = read_reply(socket) end
  return items
end

---@param socket driver.socket
---@param ... string
---@return any reply
local function call(socket, ...)
  local request = "*" .. select("#", ...) .. "\r\n"
  for _, word in ipairs { ... } do request = request .. "$" .. #word .. "\r\n" .. word .. "\r\n" end
  return read_reply(socket:send(request))
end

---@param sentinel driver.socket
---@return string address
local function master(sentinel) return call(sentinel, "SENTINEL", "get-master-addr-by-name", "main")[1] end

---Both programs rewrite their configuration at a failover, so it is written only once.
---@param m table
---@return table redis
---@return table sentinel
function driver.start(m)
  local first, election = m.members[1].address, math.floor(m.election / ms)
  if not read_file("/data/redis.conf") then
    write_file("/data/redis.conf", table.concat({
      "protected-mode no", "appendonly yes", "appendfsync always", "repl-diskless-sync-delay 0",
      m.id > 1 and ("replicaof %s %d"):format(first, REDIS) or "",
    }, "\n"))
    write_file("/data/sentinel.conf", table.concat({
      ("sentinel monitor main %s %d %d"):format(first, REDIS, #m.members // 2 + 1),
      "sentinel down-after-milliseconds main " .. election // 2,
      "sentinel failover-timeout main " .. 2 * election,
    }, "\n"))
  end
  local server = driver.programs[1]
  return { server, "/data/redis.conf" }, { server, "/data/sentinel.conf", "--sentinel" }
end

local INCLUDE_DEPTH_MAX = 8

---@param process driver.process
---@param path? string
---@param found table<string, string>
---@param depth integer
local function read_configuration(process, path, found, depth)
  for line in (path and process.read_file(path) or ""):gmatch "[^\r\n]+" do
    local name, value = line:match "^%s*([%w-]+)%s+[\"']?(.-)[\"']?%s*$"
    if name and name:lower() == "include" and depth < INCLUDE_DEPTH_MAX then
      read_configuration(process, value, found, depth + 1)
    elseif name then
      found[name:lower()] = value
    end
  end
end

---The directives of the configuration file, and then those of the command line.
---@param process driver.process
---@return table<string, string>
local function read_directives(process)
  local words, found = process.arguments, {}
  read_configuration(process, words[2], found, 0)
  for i, word in ipairs(words) do
    local name, value = word:match "^%-%-?(%a[%w-]*)%s*(.*)"
    if name then found[name:lower()] = value ~= "" and value or words[i + 1] or "" end
  end
  return found
end

---In a Compose file, Sentinels are services of their own and no members.
---@param process driver.process
---@return table? settings
function driver.attach(process)
  if process.arguments[1]:match "[^/]*$" ~= driver.programs[1] then return nil end
  local found, hazards = read_directives(process), {}
  if found.sentinel or found.version or found.v then return nil end
  local has_log = found.appendonly == "yes"
  if not has_log then
    hazards.restart = "it restarted without appendonly yes, and so with at most its last snapshot"
  elseif found.appendfsync ~= "always" then
    hazards.power_loss = "it lost power without appendfsync always, which acknowledged writes need"
  end
  local has_tls = found.port == "0"
  return { port = tonumber(found[has_tls and "tls-port" or "port"]) or REDIS, tls = has_tls,
           data = has_log and (found.dir or ".") or nil, hazards = hazards }
end

---@param m table
---@return driver.socket
local function open(m)
  if not m.settings then return tcp(m, REDIS) end
  local socket = tcp(m, m.settings.port, { tls = m.settings.tls })
  if m.password then call(socket, "AUTH", m.user or "default", m.password) end
  return socket
end

---@param m table
---@param redis driver.socket
---@return string|false address or name of the master that it is or follows
local function followed_by(m, redis)
  local role = call(redis, "ROLE")
  return role[1] == "master" and m.address or role[4] == "connected" and role[2]
end

---A Sentinel can fail over only after it has discovered the other members.
---@param m table
---@return boolean
function driver.ready(m)
  call(open(m), "PING")
  if m.settings then return true end
  local replicas, sentinels = call(tcp(m, SENTINEL), "INFO", "sentinel"):match("slaves=(%d+),sentinels=(%d+)")
  return tonumber(replicas) >= #m.members - 1 and tonumber(sentinels) >= #m.members
end

---@param m table
---@return string? address if the member's Redis and Sentinel agree on it
function driver.leader(m)
  local followed = followed_by(m, open(m))
  if m.settings then return followed or nil end
  local address = master(tcp(m, SENTINEL))
  return followed == address and address or nil
end

---@param m table
---@return redis.connection
function driver.connect(m)
  return { member = m, redis = open(m), sentinel = not m.settings and tcp(m, SENTINEL) or nil }
end

---Asks Sentinel before every write, which is more careful than its client guidelines require.
---@param connection redis.connection
---@param ... string
---@return any reply
local function write(connection, ...)
  local address = connection.sentinel and master(connection.sentinel)
    or followed_by(connection.member, connection.redis) or reject("no master")
  if address ~= connection.member.address then redirect(address) end
  return call(connection.redis, ...)
end

---Reads are local, so that the final reads compare the replicas.
---@param connection redis.connection
---@param key string
---@return string?
function driver.get(connection, key) return call(connection.redis, "GET", key) end
driver.get_own = driver.get

---@param connection redis.connection
---@param key string
---@param value string
---@return true
function driver.put(connection, key, value) return write(connection, "SET", key, value) == "OK" end

---@param connection redis.connection
---@param key string
---@return true
function driver.delete(connection, key) return write(connection, "DEL", key) >= 0 end

---@param connection redis.connection
---@return true
function driver.compact(connection) return call(connection.redis, "BGREWRITEAOF") ~= nil end

local SWAP = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('SET', KEYS[1], ARGV[2]) end"

---@param connection redis.connection
---@param key string
---@param expected string?
---@param value string
---@return boolean
function driver.cas(connection, key, expected, value)
  if not expected then return write(connection, "SET", key, value, "NX") == "OK" end
  return write(connection, "EVAL", SWAP, "1", key, expected, value) == "OK"
end

return driver
