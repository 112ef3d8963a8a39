-- SPDX-License-Identifier: Apache-2.0
-- Replaces the globals of scenarios with those of drivers.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local shared = native.shared

local api = {
  tcp = network.tcp,
  unix = network.unix,
  http = network.http,
  json = { encode = native.json_encode, decode = native.json_decode },
  base64 = {},
  protobuf = {},
}

---@return grpc.reply
function api.grpc(...) return (require("drivers.grpc").call(...)) end

---@type fun(message: protobuf.message): string
function api.protobuf.encode(message) return (require("drivers.protobuf").encode("protobuf.encode", message)) end

---@type fun(bytes: string?): table, table
function api.protobuf.decode(bytes)
  return require("drivers.grpc").decode(check.text("protobuf.decode", bytes or ""))
end

---@type table<string, string> by variable
shared.secrets = {}

---@type fun(name: string): string
function api.secret(name)
  check.that(type(name) == "string" and name:find("^[%a_][%w_]*$"), "secret", name, "an environment variable's name")
  if shared.driver then error("secret: call it at the top of the driver, not inside one of its functions", 0) end
  shared.secrets[name] = native.secret(name)
  return shared.secrets[name]
end

---@param bytes string
---@return string
function api.base64.encode(bytes) return native.base64_encode(check.text("base64.encode", bytes)) end

---@param text string
---@return string
function api.base64.decode(text)
  local digits = check.text("base64.decode", text):gsub("%s", ""):match("^([%w+/]*)=?=?$")
  check.that(digits and #digits % 4 ~= 1, "base64.decode", text, "base64")
  return native.base64_decode(digits .. ("="):rep(-#digits % 4))
end

---@param text string
---@return string
function api.url_encode(text)
  return (check.text("url_encode", text):gsub("[^%w_-]", function(byte) return ("%%%02X"):format(byte:byte()) end))
end

---@param bytes string
---@return string digest of 32 bytes
function api.sha256(bytes) return native.sha256(check.text("sha256", bytes)) end

---RFC 2104
---@param key string
---@param bytes string
---@return string digest of 32 bytes
function api.hmac_sha256(key, bytes)
  key, bytes = check.text("hmac_sha256: key", key), check.text("hmac_sha256", bytes)
  key = ("c64"):pack(#key > 64 and native.sha256(key) or key)
  local function padded(mask) return (key:gsub(".", function(byte) return string.char(byte:byte() ~ mask) end)) end
  return native.sha256(padded(0x5c) .. native.sha256(padded(0x36) .. bytes))
end

---@param bytes string
---@return string
function api.hex(bytes)
  return (check.text("hex", bytes):gsub(".", function(byte) return ("%02x"):format(byte:byte()) end))
end

---@param command table
---@param options? { input: string?, timeout: number? }
---@return { status: integer, stdout: string, stderr: string }
function api.exec(command, options)
  local task = tasks.current("exec")
  options = check.options("exec", options, { "input", "timeout" })
  local timeout = options.timeout and check.duration("exec: timeout", options.timeout)
  local input = check.text("exec: input", options.input or "")
  local handle = tasks.handle(native.execute(check.command("exec", command), input))
  table.insert(task.owned, handle)
  task.has_sent = true
  while not handle.result do tasks.wait(handle, command[1], timeout) end
  return { status = tonumber(handle.result), stdout = handle.pieces[1], stderr = handle.pieces[2] }
end

---@param what string
---@param path any
---@return string
local function absolute(what, path)
  tasks.current(what)
  check.that(type(path) == "string" and path:find("^/"), what, path, "an absolute path on the simulated machine")
  return path
end

---@param what string
---@param path string
---@param bytes? string
local function create(what, path, bytes)
  absolute(what, path)
  local cause = native.create(path, bytes)
  if cause then error(("%s: %s: %s"):format(what, path, cause), 0) end
end

---@param path string
---@param bytes string
function api.write_file(path, bytes) create("write_file", path, check.text("write_file", bytes)) end

---@param path string
function api.make_directory(path) create("make_directory", path) end

---@param path string
---@return string?
function api.read_file(path) return native.read_file(absolute("read_file", path)) end

---@param path string
---@return string[]? names
function api.list_files(path)
  local joined, names = native.list_files(absolute("list_files", path)), {}
  if not joined then return nil end
  for name in joined:gmatch("[^\0]+") do names[#names + 1] = name end
  return names
end

---@param seconds number
function api.sleep(seconds) tasks.sleep(check.duration("sleep", seconds)) end

---@return number
function api.now() return tasks.current("now") and native.now() end

---@param ... any
function api.print(...)
  local parts = table.pack(...)
  for i = 1, parts.n do parts[i] = tostring(parts[i]) end
  tasks.current("print")
  native.log("driver: " .. table.concat(parts, " "))
end

---@param reason? string
function api.fail(reason)
  tasks.current("fail").has_sent = true
  tasks.raise("fail", tostring(reason or "failed"))
end

---@param reason? string
function api.reject(reason) tasks.raise("reject", tostring(reason or "rejected")) end

---@param member? any
function api.redirect(member)
  tasks.current("redirect")
  tasks.raise("redirect", "redirected", member and member ~= "" and network.member_id("redirect", member) or nil)
end

---@param fn function
---@return boolean ok
---@return any ... the results, or the reason
function api.try(fn, ...)
  check.that(type(fn) == "function", "try", fn, "a function")
  local results = table.pack(tasks.try(fn, ...))
  if results[1] then return table.unpack(results, 1, results.n) end
  if (tasks.current("try").deadline or math.huge) <= native.now() then error(results[2]) end
  return false, results[2].reason
end

local kept = [[assert error getmetatable ipairs load math next pairs pcall rawequal rawget rawlen rawset require select
  setmetatable string table tonumber tostring type utf8 xpcall _G random choose shuffle us ms s min hour KiB MiB]]
local globals, names = setmetatable(_ENV, nil), {}
for name in kept:gmatch("%S+") do api[name] = globals[name] end
for name in pairs(globals) do globals[name] = api[name] end
for name, value in pairs(api) do globals[name], names[#names + 1] = value, name end
setmetatable(globals, {
  __index = function(_, name)
    local near = native.nearest(tostring(name), names)
    error(('drivers have no global "%s"%s'):format(name, near and ('; did you mean "%s"?'):format(near) or ""), 0)
  end,
})
