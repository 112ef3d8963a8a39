-- A Faultline driver. It runs the example server beside it: replace that with yours.
--   faultline server FILE           tests the driver
--   faultline fuzz --server FILE    tests the server
-- scenarios/manual/driver-reference.md describes every field and function.
local PORT = 8080

local driver = {
  name = "example",
  -- The server, then every other program that it or this driver starts. "./" is this file's folder.
  programs = { "./example-server.py" },
  -- Only these are checked. The others are "store", "lease" and "failover".
  guarantees = { "history", "durability", "progress" },
  cluster = { members = 1 },
  -- A port that listens once the member serves, or a function(m) that returns true.
  ready = PORT,
}

---Runs before each start. /data is the simulated disk, and write_file creates configuration files.
---@param m { id: integer, name: string, address: string, members: table[] }
---@return table command
function driver.start(m)
  return { "example-server.py", PORT, "/data" }
end

---@param m table
---@return any leader true if m leads, else the leader's name or address, false if it is unnamed, or nil without one
function driver.leader(m)
  return true
end

---@param m table
---@param method string
---@param key string
---@param options? table
---@return { status: integer, body: string }
local function request(m, method, key, options)
  local response = http(method, ("http://%s:%d/%s"):format(m.name, PORT, url_encode(key)), options)
  -- fail: it may still take effect. reject: it never will. redirect: another member must do it.
  if response.status >= 500 then fail(response.body) end
  return response
end

---@param m table
---@param key string
---@return string? value
function driver.get(m, key)
  local response = request(m, "GET", key)
  return response.status == 200 and response.body or nil
end

---@param m table
---@param key string
---@param value string
---@return true
function driver.put(m, key, value)
  return request(m, "PUT", key, { body = value }).status == 200
end

---Optional.
---@param m table
---@param key string
---@return true
function driver.delete(m, key)
  return request(m, "DELETE", key).status == 200
end

---Optional.
---@param m table
---@param key string
---@param expected string? nil if the key must be absent
---@param value string
---@return boolean swapped
function driver.cas(m, key, expected, value)
  local headers = { Expected = expected and base64.encode(expected) or "-" }
  return request(m, "PUT", key, { body = value, headers = headers }).status == 200
end

return driver
