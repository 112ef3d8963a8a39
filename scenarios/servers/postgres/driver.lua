-- PostgreSQL with synchronous replication. m1 is the primary, and nothing promotes a standby.
local PORT, DATA = 5432, "/data/pg"

local driver = {
  name = "postgres",
  setup = "faultline server --get postgres",
  programs = { "postgres", "initdb", "pg_basebackup", "psql", "sh", "rm", "mv", "sync", "locale" },
  version = { "postgres", "--version" },
  guarantees = { "durability", "store", "progress" },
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
  local command = { "postgres", "-D", DATA, "-h", "0.0.0.0", "-k", "/tmp" }
  local timeout = ("%dms"):format(math.floor(5 * m.election / ms))
  for _, setting in ipairs {
    "hba_file=/etc/hba.conf", "shared_buffers=8MB", "wal_keep_size=128MB",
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
local function results(socket)
  local value, problem
  repeat
    local kind, length = string.unpack(">c1I4", socket:read(5))
    local body = length > 4 and socket:read(length - 4) or ""
    if kind == "D" then value = string.unpack(">s4", body, 3) end
    if kind == "E" then problem = body:gsub("%z", " ") end
    if problem and (problem:find(" VFATAL ") or problem:find(" VPANIC ")) then fail(problem) end
  until kind == "Z"
  if problem and problem:find(" C25006 ") then redirect("m1") end -- read_only_sql_transaction
  if problem then fail(problem) end
  return value
end

---@param socket driver.socket
---@param text string with %s for each literal
---@param ... string
---@return string? value
local function query(socket, text, ...)
  local literals = {}
  for i, literal in ipairs { ... } do literals[i] = "'" .. literal:gsub("'", "''") .. "'" end
  text = text:format(table.unpack(literals))
  return results(socket:send(string.pack(">c1I4z", "Q", #text + 5, text)))
end

---@param m table
---@return driver.socket
function driver.connect(m)
  local startup = string.pack(">I4zzz", 3 << 16, "user", "postgres", "")
  local socket = tcp(m, PORT):send(string.pack(">I4", #startup + 4), startup)
  results(socket)
  return socket
end

---The standbys copy the primary only once it runs, so the table must not wait for them.
---@param m table
---@return string?
function driver.ready(m)
  local socket = driver.connect(m)
  if m.id == 1 then
    query(socket, "SET synchronous_commit = local; CREATE TABLE IF NOT EXISTS kv (k text PRIMARY KEY, v text)")
  end
  return query(socket, "SELECT count(*) FROM kv")
end

---@return string
function driver.leader() return "m1" end

---Reads are local, so that the final reads compare the replicas.
---@param socket driver.socket
---@param key string
---@return string?
function driver.get(socket, key) return query(socket, "SELECT v FROM kv WHERE k = %s", key) end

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

return driver
