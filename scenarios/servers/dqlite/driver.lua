-- dqlite, through the HTTP key-value demo of go-dqlite. Every member forwards its queries to the leader.
local API, DATABASE = 8001, 9001

local driver = {
  name = "dqlite",
  setup = "faultline server --get dqlite",
  programs = { "dqlite-demo" },
  optional_calls = { "io_uring_setup" }, -- libuv falls back to threads.
  guarantees = { "history", "durability", "progress", "failover" },
  cluster = { election = 3*s },
  ready = API,
}

---@param m table
---@return table command
function driver.start(m)
  local command = { "dqlite-demo", "--api", m.address .. ":" .. API, "--db", m.address .. ":" .. DATABASE,
    "--dir", "/data", "-v" }
  if m.id > 1 then table.insert(command, ("--join=%s:%d"):format(m.members[1].address, DATABASE)) end
  return command
end

---Sends the wire protocol's version, and then its request for the leader.
---@param m table
---@return string? address
function driver.leader(m)
  local socket = tcp(m, DATABASE):send(string.pack("<I8 I4BBI2 I8", 1, 1, 0, 0, 0, 0))
  local words, kind = string.unpack("<I4B", socket:read(8))
  if kind ~= 1 then return nil end
  local _, address = string.unpack("<I8z", socket:read(8 * words))
  return address
end

---Older versions of the demo report an error only in the body, with status 200.
---@param m table
---@param method string
---@param key string
---@param body string?
---@return string? reply nil if the key is absent
local function call(m, method, key, body)
  local response = http(method, ("http://%s:%d/k%s"):format(m.name, API, url_encode(key)), { body = body })
  local reply = response.body:gsub("\n$", "")
  if response.status < 300 and not reply:find("^Error: ") then return reply end
  if method ~= "GET" or not reply:find("no rows in result set") then fail(reply) end
end

---@param m table
---@param key string
---@return string?
function driver.get(m, key) return call(m, "GET", key) end

---@param m table
---@param key string
---@param value string
---@return true
function driver.put(m, key, value) return call(m, "PUT", key, value) ~= nil end

return driver
