-- One MariaDB server with InnoDB. The Galera driver builds on this one.
local PORT = 3306

local driver = {
  name = "mariadb",
  install = "faultline server --get mariadb",
  programs = { "mariadbd", "rm", "sync" },
  version = { "mariadbd", "--version" },
  guarantees = { "history", "durability", "progress", "isolation" },
  isolation = {
    serializable = "serializable", ["repeatable read"] = "snapshot-isolation", ["read committed"] = "read-committed",
  },
  claims = { "several.at-once" },
  exits = { stop = 0, disk_error = { "InnoDB: fdatasync() returned 5", "InnoDB: fsync() returned 5" } },
  cluster = { members = 1, election = 2*s },
  poll = 500*ms,
}

-- Without grant tables, an empty directory needs no installation. The server's own stack trace would run addr2line.
local SETTINGS = [[
[mariadbd]
datadir = /data/db
socket = /tmp/mariadb.sock
pid_file = /tmp/mariadb.pid
skip_grant_tables
skip_name_resolve
skip_stack_trace
innodb_stats_persistent = 0
innodb_buffer_pool_size = 16M
innodb_log_file_size = 4M
innodb_undo_tablespaces = 0
innodb_lock_wait_timeout = 1
aria_pagecache_buffer_size = 1M
key_buffer_size = 1M
]]

---As in an installation, a separate run creates InnoDB's files and shuts down cleanly.
---@return table command
function driver.start()
  local command = { "mariadbd", "--defaults-file=/etc/mariadb.cnf" }
  write_file("/etc/mariadb.cnf", SETTINGS)
  if not read_file("/data/installed") then
    exec { "rm", "-rf", "/data/db" }
    make_directory("/data/db/mysql")
    local result = exec { command[1], command[2], "--bootstrap" }
    if result.status ~= 0 or exec({ "sync" }).status ~= 0 then fail(result.stderr) end
    write_file("/data/installed", "")
  end
  return command
end

---@param socket driver.socket
---@return string
local function packet(socket)
  local length = string.unpack("<I3", socket:read(4))
  return length > 0 and socket:read(length) or ""
end

---@param body string an error packet
---@return string problem its number, then the message
local function problem_of(body) return string.unpack("<I2", body, 2) .. " " .. body:sub(4):gsub("^#.....", "") end

---@param socket driver.socket
---@return driver.socket
local function log_in(socket)
  local greeting = packet(socket)
  if greeting:byte() == 255 then fail(problem_of(greeting)) end
  local login = string.pack("<I4I4Bc23zBz", 0x88201, 1 << 24, 8, "", "root", 0, "mysql_native_password")
  local reply = packet(socket:send(string.pack("<I3B", #login, 1), login))
  if reply:byte() == 254 then reply = packet(socket:send("\0\0\0\3")) end -- Another method, same empty password.
  return reply:byte() == 0 and socket or fail(problem_of(reply))
end

local LONG_STRINGS = { [252] = "<xs2", [253] = "<xs3" } -- By their first byte; 251 is NULL.

---@param socket driver.socket
---@param text string with %s for each literal
---@param ... string|integer
---@return string? value the first column of the last row
---@return string? problem
local function attempt(socket, text, ...)
  local literals = {}
  for i, literal in ipairs { ... } do literals[i] = "'" .. tostring(literal):gsub("['\\]", "%0%0") .. "'" end
  text = text:format(table.unpack(literals))
  local body, ends, value = packet(socket:send(string.pack("<I3BB", #text + 1, 0, 3), text)), 0, nil
  if body:byte() == 0 then return nil end
  while ends < 2 do
    if body:byte() == 255 then return nil, problem_of(body) end
    body = packet(socket)
    if body:byte() == 254 and #body < 9 then
      ends = ends + 1
    elseif ends == 1 and body:byte() ~= 255 then
      value = body:byte() ~= 251 and string.unpack(LONG_STRINGS[body:byte()] or "s1", body) or nil
    end
  end
  return value
end

---@param socket driver.socket
---@param text string
---@param ... string|integer
---@return string? value
local function query(socket, text, ...)
  local value, problem = attempt(socket, text, ...)
  return problem and fail(problem) or value
end

---@param m table
---@return driver.socket
function driver.connect(m) return log_in(tcp(m, PORT)) end

---@return driver.socket
local function connect_locally() return log_in(unix("/tmp/mariadb.sock")) end

---A member of a Galera cluster must also be in sync with it.
---@param m table
---@return boolean
function driver.ready(m)
  return query(connect_locally(), #m.members == 1 and "SELECT 'Synced'" or
    "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'wsrep_local_state_comment'")
    == "Synced"
end

function driver.setup()
  local socket = connect_locally()
  query(socket, "CREATE DATABASE IF NOT EXISTS test")
  query(socket, "CREATE TABLE IF NOT EXISTS test.kv (k varbinary(100) PRIMARY KEY, v blob)")
  query(socket, "CREATE TABLE IF NOT EXISTS test.lists (k int PRIMARY KEY, v text)")
end

---@param socket driver.socket
---@param key string
---@return string?
function driver.get(socket, key) return query(socket, "SELECT v FROM test.kv WHERE k = %s", key) end

---@param socket driver.socket
---@param key string
---@param value string
---@return true
function driver.put(socket, key, value)
  query(socket, "INSERT INTO test.kv VALUES (%s, %s) ON DUPLICATE KEY UPDATE v = VALUES(v)", key, value)
  return true
end

local READ = "SELECT v FROM test.lists WHERE k = %s"
local APPEND = "INSERT INTO test.lists VALUES (%s, %s) ON DUPLICATE KEY UPDATE v = CONCAT(v, ',', VALUES(v))"

---@param socket driver.socket
---@param ops table[]
---@param level string
---@return string[][]
function driver.transact(socket, ops, level)
  -- The default needs no statement, whose round trip would let a replica catch up.
  if level ~= "repeatable read" then query(socket, "SET TRANSACTION ISOLATION LEVEL " .. level) end
  query(socket, "BEGIN")
  local reads = {}
  for _, op in ipairs(ops) do
    local value, problem = attempt(socket, op[1] == "read" and READ or APPEND, op[2], op[3])
    if problem then
      attempt(socket, "ROLLBACK")
      reject(problem)
    end
    if op[1] == "read" then
      reads[#reads + 1] = {}
      for element in (value or ""):gmatch("[^,]+") do table.insert(reads[#reads], element) end
    end
    if op.pause > 0 then sleep(op.pause) end
  end
  local _, problem = attempt(socket, "COMMIT")
  if problem and problem:find("^1213 ") then reject(problem) end -- A deadlock, or a failed certification.
  return problem and fail(problem) or reads
end

return driver
