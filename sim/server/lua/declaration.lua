-- SPDX-License-Identifier: Apache-2.0
-- Checks the table that a driver file returns, and registers what it declares. Runs once per command.
local shared = ...
local native, check, driver = shared.native, shared.check, shared.driver

local FIELDS = {
  name = "string", programs = "table", mounts = "table", version = "table", guarantees = "table", tolerates = "table",
  cluster = "table", poll = "number", optional_calls = "table", setup = "string",
  tls = "boolean", image = "string", exits = "table",
  start = "function", ready = "function or number", leader = "function", connect = "function",
  get = "function", put = "function", delete = "function", cas = "function",
  grant = "function", renew = "function", revoke = "function",
}
local GUARANTEES = { "history", "durability", "store", "lease", "progress", "failover" }
local FAULTS = { "power_loss", "clock_jumps" }
local DAMAGE = { "disk_error", "bad_data", "lost_data" } -- In the order of enum sim_damage_kind.
local MEMBERS_MAX = 16

---Tables record no lines, so this looks for the field in the text.
---@param key any
---@return string
local function at(key)
  if type(driver[key]) == "function" then return ("%s: %s"):format(native.place(driver[key]), key) end
  local code = shared.text:gsub("%f[%S]%-%- [^\n]*", "")
  local offset = code:find("%f[%w_]" .. tostring(key):gsub("%p", "%%%0") .. "%s*=") or 1
  return ("%s:%d: %s"):format(shared.path, select(2, code:sub(1, offset):gsub("\n", "")) + 1, key)
end

---@param key string
---@return string[]
local function list(key)
  for index, value in pairs(driver[key] or {}) do
    check.that(math.type(index) == "integer" and type(value) == "string", at(key), value, "a list of strings")
  end
  return driver[key] or {}
end

---@param key string
---@param path string
local function missing(key, path)
  local remedy = driver.setup and "Set it up with: " .. driver.setup
    or 'Install it, or give its path; "./NAME" is relative to the driver'
  error(('%s: cannot find "%s". %s'):format(at(key), path, remedy), 0)
end

local function check_fields()
  check.that(type(driver) == "table", shared.path .. ":1", driver, "the file to return the driver's table")
  local names = {}
  for name in pairs(FIELDS) do names[#names + 1] = name end
  for key, value in pairs(driver) do
    check.one_of(at(key) .. ": unknown field", key, names)
    check.that(FIELDS[key]:find(type(value)), at(key), value, "a " .. FIELDS[key])
  end
  local has_leases = driver.grant or driver.renew or driver.revoke
  local required = "name programs guarantees start ready get put" .. (has_leases and " grant renew revoke" or "")
  for key in required:gmatch("%S+") do
    check.that(driver[key], shared.path .. ":1: " .. key, nil, "a " .. FIELDS[key])
  end
  check.that(driver.name:find("^%w[%w._-]*$") and #driver.name < 32, at("name"), driver.name,
    "1 to 31 letters, digits or ._-")
  check.that(list("programs")[1], at("programs"), nil, "at least the server's program")
  check.that((driver.poll or 1) >= 0.001, at("poll"), driver.poll, "at least 1 ms")
  if type(driver.ready) == "number" then check.count(at("ready"), driver.ready, 65535) end
end

local function declare()
  for _, name in ipairs(list("guarantees")) do
    check.one_of(at("guarantees"), name, GUARANTEES)
    check.that(name ~= "lease" or driver.grant, at("guarantees"), name, "it only with grant, renew and revoke")
    native.declare(name)
  end
  local tolerates = check.options(at("tolerates"), driver.tolerates, FAULTS)
  for _, name in ipairs(FAULTS) do
    check.that(type(tolerates[name] or false) == "boolean", at("tolerates"), tolerates[name], "true or false")
    if tolerates[name] ~= false then native.declare(name) end
  end
  for name in pairs { delete = driver.delete, cas = driver.cas, leases = driver.grant, tls = driver.tls or nil } do
    native.declare(name)
  end
  for _, name in ipairs(list("optional_calls")) do native.add_optional_call(name) end
end

local function declare_exits()
  local exits = check.options(at("exits"), driver.exits, DAMAGE)
  for kind, name in ipairs(DAMAGE) do
    local messages = type(exits[name]) == "table" and exits[name] or { exits[name] }
    for index, message in pairs(messages) do
      check.that(math.type(index) == "integer" and type(message) == "string" and message:find("[^* ]"),
        at("exits") .. "." .. name, message, "a part of a message, or a list of them")
      native.add_exit_message(kind - 1, message)
    end
  end
end

local function add_mounts()
  for key, from in pairs(driver.mounts or {}) do
    local to = math.type(key) == "integer" and from or key
    check.that(type(from) == "string" and type(to) == "string" and to:find("^/"), at("mounts"), to,
      '"/PATH" or ["/PATH"] = "PATH ON THE HOST"')
    check.that(not (to .. "/"):find("^/data/"), at("mounts"), to, "a path outside /data, the simulated disk")
    if not native.add_mount(to:match("^(/.-)/*$"), from) then missing("mounts", from) end
  end
end

local added = {}

---Naming a script names its interpreter too.
---@param path string
local function add_program(path)
  local name = path:match("[^/]*$")
  if added[path] then return end
  added[path] = true
  check.that(#name > 0 and #name < 64, at("programs"), path, "a file name of 1 to 63 bytes")
  local head, cause = native.add_program(name, path)
  if cause then error(at("programs") .. ": " .. cause, 0) end
  if not head then missing("programs", path) end
  local interpreter, rest = head:match("^#![ \t]*(%S+)([^\n]*)")
  if not interpreter then return end
  check.that(not rest:find("\r"), at("programs"), path, "a script with Unix line ends")
  add_program(interpreter)
  if interpreter:find("/env$") then add_program(rest:match("%s([^%s-]%S*)") or interpreter) end
end

check_fields()
declare()
declare_exits()
local cluster = check.options(at("cluster"), driver.cluster, { "members", "election" })
local members = check.count(at("cluster") .. ".members", cluster.members or 3, MEMBERS_MAX)
local election = check.duration(at("cluster") .. ".election", cluster.election or 1)
check.that(election >= 0.2, at("cluster") .. ".election", election, "at least 200 ms")
if members > 1 then native.declare("replication") end
local from_user = native.begin(driver.name, driver.programs[1]:match("[^/]*$"), driver.image, at("image"))
add_mounts()
for _, path in ipairs(driver.programs) do add_program(path) end
for _, name in ipairs(from_user) do add_program(name) end
local unusable = native.place_programs()
if unusable then error(at("programs") .. ": " .. unusable, 0) end
local output = driver.version and native.probe(check.command(at("version"), driver.version)) or ""
native.finish(output:match("%d+%.[%d.]*%d") or "", members, election)
