-- SPDX-License-Identifier: Apache-2.0
-- Completes a driver that has templates or a protocol, so that all other modules see functions and every field.
local require = ...
local native = require "native"
local check = require "drivers.check"
local tasks = require "drivers.tasks"
local template = require "drivers.template"
local shared = native.shared
local driver = shared.driver
local short_form = {}

local REQUEST_FIELDS = {
  "put", "get", "delete", "get_own", "cas", "put_with_lease", "grant", "renew", "revoke", "lookup",
  "add_member", "remove_member", "members", "leave", "compact",
}

---@type table<string, boolean> by field
shared.is_template = {}

---@param port template.text
---@return fun(m: table): boolean
local function ready_on(port)
  return function(m)
    local number = check.count(check.at("put") .. ": port", template.fill(port, m), 65535)
    if not native.is_listening(number) then tasks.raise("fail", "nothing listens on port " .. number) end
    -- A server may listen before it has joined, and a member that was once ready starts without `join`.
    if driver.join and require("drivers.template_start").is_joining(m) then tasks.sleep(1) end
    return true
  end
end

local function allow_stale_reads()
  for slot, name in ipairs(driver.guarantees or {}) do
    if name == "history" then driver.guarantees[slot] = "store" end
  end
end

---`leader` as a string is a Lua pattern for a line of the log, and `leads` is a literal part of one.
local function take_announcement()
  if driver.leads then shared.announcement = { field = "leads", text = driver.leads } end
  if type(driver.leader) ~= "string" then return end

  check.that(not driver.leads, check.at("leader"), driver.leader, "it or `leads`, not both")
  local is_valid, matches_all = pcall(string.find, " ", driver.leader)
  check.that(is_valid and not matches_all, check.at("leader"), driver.leader, "a Lua pattern for a line of the log")
  shared.announcement, driver.leader = { field = "leader", text = driver.leader }, nil
end

---Maelstrom's protocol is that of the nodes' streams, and Raft that of their messages, so a driver may have both.
local function take_protocols()
  local names = driver.protocol
  if type(names) ~= "table" then names = { names } end
  for slot, name in pairs(names) do
    check.that(math.type(slot) == "integer", check.at("protocol"), slot, "a name, or a list of names")
    check.one_of(check.at("protocol"), name, { "maelstrom", "raft" })
    shared.is_maelstrom = shared.is_maelstrom or name == "maelstrom"
    shared.is_raft = shared.is_raft or name == "raft"
  end
end

---A driver whose leases are functions declares `lease` itself, since it may emulate them.
---@return string[]
local function default_guarantees()
  if not (driver.get or driver.client) then return { "progress" } end

  local guarantees = { "history", "durability", "progress", "failover" }
  if driver.get_own then table.insert(guarantees, "store") end
  if shared.is_template.grant or shared.is_template.put_with_lease then table.insert(guarantees, "lease") end
  return guarantees
end

local function take_setup_request()
  if type(driver.setup) ~= "string" then return end
  local method, target, body = driver.setup:match("^(%u+) (:%d+/%S*) ?(.*)$")
  check.that(method, check.at("setup"), driver.setup, 'a function, or a request such as "PUT :8500/tables/kv {}"')

  function driver.setup(m)
    local response = http(method, "http://" .. m.name .. target, { body = body })
    if response.status >= 300 then fail(("status %d: %s"):format(response.status, response.body)) end
  end
end

---The fields' types have been checked.
function short_form.complete()
  local strings = {}
  for _, name in ipairs(REQUEST_FIELDS) do
    if type(driver[name]) == "string" then table.insert(strings, name) end
  end
  local has_requests = #strings > 0
  take_announcement()
  take_protocols()
  take_setup_request()

  local program = driver.programs and driver.programs[1]
  if type(driver.start) == "string" then program = require("drivers.template_start").install(driver) end
  for _, field in ipairs { "join", "added", "env", "files" } do
    check.that(not driver[field] or shared.is_template.start, driver[field] and check.at(field), driver[field],
      "it only if `start` is a string")
  end

  if has_requests then
    shared.template_client = require "drivers.template_client"
    local port = shared.template_client.install(driver, strings)
    driver.ready = driver.ready or port and ready_on(port)
  end
  for _, field in ipairs { "headers", "replies" } do
    if driver[field] then
      check.that(has_requests, check.at(field), driver[field], "them only if a request is a string")
    end
  end
  if shared.is_maelstrom then
    check.that(not has_requests, check.at("protocol"), "maelstrom", "no templates for `put` and `get` beside it")
    require("drivers.maelstrom").install(driver)
  end

  shared.has_keys = driver.put ~= nil and driver.get ~= nil -- A client program's are of no use to Faultline itself.
  shared.is_short = next(shared.is_template) ~= nil or shared.is_maelstrom == true
  if shared.is_short then
    driver.name = driver.name or (tostring(program):match("(%w[%w_-]*)[^/]*$") or "server"):sub(1, 31)
    driver.guarantees = driver.guarantees or default_guarantees()
  end
  if driver.stale_reads then allow_stale_reads() end
end

return short_form
