-- dqlite, through the HTTP key-value demo of go-dqlite. Every member forwards its queries to the leader.
local API, DATABASE = 8001, 9001

local driver = {
  name = "dqlite",
  setup = "faultline server --get dqlite",
  programs = { "dqlite-demo" },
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

---The demo answers 200 whatever happens, with one line.
---@param m table
---@param method string
---@param key string
---@param body string?
---@return string
local function call(m, method, key, body)
  local response = http(method, ("http://%s:%d/k%s"):format(m.name, API, url_encode(key)), { body = body })
  return response.status == 200 and response.body:match("^(.*)\n$") or fail(response.body)
end

---@param m table
---@param key string
---@return string?
function driver.get(m, key)
  local reply = call(m, "GET", key)
  if reply:find("^Error: .*no rows in result set") then return nil end
  if reply:find("^Error: ") then fail(reply) end
  return reply
end

---@param m table
---@param key string
---@param value string
---@return true
function driver.put(m, key, value)
  local reply = call(m, "PUT", key, value)
  return reply == "done" or fail(reply)
end

return driver
