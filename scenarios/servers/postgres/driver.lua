-- PostgreSQL with synchronous replication. m1 is the primary, and nothing promotes a standby.
local PORT, DATA = 5432, "/data/pg"

local driver = {
  name = "postgres",
  install = "faultline server --get postgres",
  programs = { "postgres", "initdb", "pg_basebackup", "psql", "sh", "rm", "mv", "sync", "locale" },
  version = { "postgres", "--version" },
  guarantees = { "durability", "store", "progress", "isolation", "log" },
  -- The manual's chapter "Transaction Isolation" describes each level.
  isolation = {
    serializable = "serializable", ["repeatable read"] = "snapshot-isolation", ["read committed"] = "read-committed",
  },
  claims = {
    "minority.progress", "majority.no-writes", "majority.recovers", "partition.majority-side", "partition.heal",
    "partition.shapes", "several.at-once", "disk.slow-follower",
  },
  exits = { stop = 0, disk_error = { "PANIC: * Input/output error", "FATAL: * Input/output error" } },
  cluster = { election = 2*s },
  poll = 500*ms,
}

---@param command table
local function run(command)
  local result = exec(command)
  if result.status ~= 0 then fail(result.stderr) end
end

---A crash must not leave half a directory, so it is built under another name.
---@param m table
local function create_directory(m)
  run { "rm", "-rf", "/data/new" }
  if m.id == 1 then
    run { "initdb", "-D", "/data/new", "-U", "postgres", "--no-locale", "--no-sync", "--wal-segsize=1" }
  else
    local source = "host=m1 user=postgres connect_timeout=2 application_name=" .. m.name
    while exec({ "pg_basebackup", "-d", source, "-D", "/data/new", "-R", "-c", "fast", "--no-sync" }).status ~= 0 do
      sleep(500*ms)
    end
  end
  run { "sync" }
  run { "mv", "/data/new", DATA }
  run { "sync" }
end

---@param m table
---@return table command
function driver.start(m)
  write_file("/etc/hba.conf", "host all all all trust\nhost replication all all trust\n")
  if not read_file(DATA .. "/PG_VERSION") then create_directory(m) end
  -- A power loss can leave the lock file without a process id. Debian's pg_ctlcluster removes such a file too.
  if not (read_file(DATA .. "/postmaster.pid") or "1"):find("^%d") then run { "rm", DATA .. "/postmaster.pid" } end
  local command = { "postgres", "-D", DATA, "-h", "0.0.0.0", "-k", "/tmp" }
  local timeout = ("%dms"):format(math.floor(5 * m.election / ms))
  for _, setting in ipairs {
    "hba_file=/etc/hba.conf", "shared_buffers=8MB", "deadlock_timeout=20ms", "log_min_error_statement=fatal",
    tonumber(read_file(DATA .. "/PG_VERSION")) < 13 and "wal_keep_segments=128" or "wal_keep_size=128MB",
    "wal_sender_timeout=" .. timeout, "wal_receiver_timeout=" .. timeout,
    "synchronous_standby_names=" .. (#m.members > 1 and ("ANY %d (*)"):format(#m.members // 2) or ""),
  } do
    table.move({ "-c", setting }, 1, 2, #command + 1, command)
  end
  return command
end

---Reads messages until the server is ready for the next query.
---@param socket driver.socket
---@return string? value the first column of the last row
---@return string? problem
local function results(socket)
  local value, problem
  repeat
    local kind, length = string.unpack(">c1I4", socket:read(5))
    local body = length > 4 and socket:read(length - 4) or ""
    if kind == "D" then value = body:sub(3, 6) ~= "\255\255\255\255" and string.unpack(">s4", body, 3) or nil end
    if kind == "E" then problem = body:match("%zC(%w+)") .. " " .. body:match("%zM(%Z*)") end
    if kind == "E" and not body:find("%zVERROR%z") then fail(problem) end
  until kind == "Z"
  return value, problem
end

---@param socket driver.socket
---@param text string with %s for each literal
---@param ... string|integer
---@return string? value
---@return string? problem its SQLSTATE, then the message
local function attempt(socket, text, ...)
  local literals = {}
  for i, literal in ipairs { ... } do literals[i] = "'" .. tostring(literal):gsub("'", "''") .. "'" end
  text = text:format(table.unpack(literals))
  return results(socket:send(string.pack(">c1I4z", "Q", #text + 5, text)))
end

---@param socket driver.socket
---@param text string
---@param ... string|integer
---@return string? value
local function query(socket, text, ...)
  local value, problem = attempt(socket, text, ...)
  if problem and problem:find("^25006") then redirect("m1") end -- read_only_sql_transaction
  return problem and fail(problem) or value
end

---@param m table
---@return driver.socket
function driver.connect(m)
  local startup = string.pack(">I4zzz", 3 << 16, "user", "postgres", "")
  local socket = tcp(m, PORT):send(string.pack(">I4", #startup + 4), startup)
  results(socket)
  return socket
end

---The standbys copy the primary only once it runs, so the tables must not wait for them.
function driver.setup()
  query(driver.connect("m1"), [[SET synchronous_commit = local;
    CREATE TABLE IF NOT EXISTS kv (k text PRIMARY KEY, v text);
    CREATE TABLE IF NOT EXISTS lists (k int PRIMARY KEY, v text);
    CREATE TABLE IF NOT EXISTS sets (k int, v int);
    CREATE TABLE IF NOT EXISTS queues (id serial PRIMARY KEY, k int, v int)]])
end

---@param m table
---@return string?
function driver.ready(m) return query(driver.connect(m), "SELECT 1") end

---@return string
function driver.leader() return "m1" end

---@param socket driver.socket
---@return true
function driver.compact(socket) return query(socket, "CHECKPOINT") == nil end

---Reads are local, so that the final reads compare the replicas.
---@param socket driver.socket
---@param key string
---@return string?
function driver.get(socket, key) return query(socket, "SELECT v FROM kv WHERE k = %s", key) end
driver.get_own = driver.get

---@param socket driver.socket
---@param key string
---@param value string
---@return true
function driver.put(socket, key, value)
  query(socket, "INSERT INTO kv VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = excluded.v", key, value)
  return true
end

---@param socket driver.socket
---@param key string
---@return true
function driver.delete(socket, key)
  query(socket, "DELETE FROM kv WHERE k = %s", key)
  return true
end

---@param socket driver.socket
---@param key string
---@param expected string?
---@param value string
---@return boolean
function driver.cas(socket, key, expected, value)
  if not expected then
    return query(socket, "INSERT INTO kv VALUES (%s, %s) ON CONFLICT DO NOTHING RETURNING k", key, value) ~= nil
  end
  return query(socket, "UPDATE kv SET v = %s WHERE k = %s AND v = %s RETURNING k", value, key, expected) ~= nil
end

---@param text string? "1,2,3"
---@return string[]
local function elements(text)
  local list = {}
  for element in (text or ""):gmatch("[^,]+") do list[#list + 1] = element end
  return list
end

local READ = "SELECT v FROM lists WHERE k = %s"
local APPEND = "INSERT INTO lists AS t VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = t.v || ',' || excluded.v"

---Transactions run on the primary. Only the final reads ask the standbys, which cannot be serializable.
---@param socket driver.socket
---@param ops table[]
---@param level string
---@param is_final boolean
---@return string[][]
function driver.transact(socket, ops, level, is_final)
  if socket.host ~= "m1" and not is_final then redirect("m1") end
  query(socket, "BEGIN ISOLATION LEVEL " .. (is_final and "repeatable read" or level))
  local reads = {}
  for _, op in ipairs(ops) do
    local value, problem = attempt(socket, op[1] == "read" and READ or APPEND, op[2], op[3])
    if problem then
      query(socket, "ROLLBACK")
      reject(problem)
    end
    reads[#reads + 1] = op[1] == "read" and elements(value) or nil
    if op.pause > 0 then sleep(op.pause) end
  end
  local _, problem = attempt(socket, "COMMIT")
  if problem and problem:find("^40001") then reject(problem) end -- serialization_failure
  return problem and fail(problem) or reads
end

---@param socket driver.socket
---@param key integer
---@param value integer
---@return true
function driver.add(socket, key, value)
  query(socket, "INSERT INTO sets VALUES (%s, %s)", key, value)
  return true
end

---@param socket driver.socket
---@param key integer
---@return string[]
function driver.read_set(socket, key)
  return elements(query(socket, "SELECT string_agg(v::text, ',') FROM sets WHERE k = %s", key))
end

---@param socket driver.socket
---@param key integer
---@param value integer
---@return true
function driver.enqueue(socket, key, value)
  query(socket, "INSERT INTO queues (k, v) VALUES (%s, %s)", key, value)
  return true
end

---@param socket driver.socket
---@param key integer
---@return string?
function driver.dequeue(socket, key)
  return query(socket, [[DELETE FROM queues WHERE id =
    (SELECT id FROM queues WHERE k = %s ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING v]], key)
end

return driver
