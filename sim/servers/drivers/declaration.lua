-- SPDX-License-Identifier: Apache-2.0
-- Checks the table that a driver file returns, and registers what it declares. Runs once per command.
local require = ...
local native = require "native"
local check = require "drivers.check"
local operations = require "drivers.operations"
local program = require "drivers.program"
local short_form = require "drivers.short_form"
local shared = native.shared
local driver = shared.driver

local FIELDS = {
  name = "string", programs = "table", mounts = "table", version = "table", guarantees = "table", tolerates = "table",
  cluster = "table", poll = "number", optional_calls = "table", setup = "function or string",
  install = "string", data_files = "string",
  roles = "table", serves = "table", several_leaders = "boolean", client = "table",
  isolation = "table", delivery = "table", operations = "table",
  tls = "boolean", client_certificate = "boolean", image = "string", exits = "table",
  start = "function or string", ready = "function or number", leader = "function or string", connect = "function",
  get = "function or string", put = "function or string", delete = "function or string", cas = "function or string",
  grant = "function or string", renew = "function or string", revoke = "function or string",
  transact = "function", append = "function", read_log = "function", add = "function", read_set = "function",
  enqueue = "function", dequeue = "function", serve_from = "function", attach = "function",
}
-- Unlike the names above, these remain free for a driver's own operations.
local HOOKS = {
  add_member = "function or string", remove_member = "function or string", members = "function or string",
  leave = "function or string", compact = "function or string",
  added = "string", backup = "function", status = "function", modes = "table",
  uses_token = "boolean", add_before_start = "boolean", stop_before_remove = "boolean", claims = "table",
  log_status = "function", get_own = "function or string", move_leader = "function",
  election = "number", stale_reads = "boolean", leads = "string", join = "string", protocol = "string or table",
  env = "table", files = "table", headers = "table", replies = "table", quorums = "string",
  lease_grace = "number", min_ttl = "number", put_with_lease = "string", lookup = "string",
  sticky_leases = "boolean", ttl_factor = "number",
}
-- The functions that each capability needs.
local NEEDS = {
  registers = { "get", "put" }, delete = { "delete" }, cas = { "cas" }, leases = { "grant", "renew", "revoke" },
  transactions = { "transact" }, logs = { "append", "read_log" }, sets = { "add", "read_set" },
  queues = { "enqueue", "dequeue" },
}
local GUARANTEES = {
  "history", "durability", "store", "lease", "progress", "failover", "isolation", "log",
  "synced_writes", "synced_renames", "stable_leader",
}
local LEASE_GRACE_MAX, MIN_TTL_MAX, TTL_FACTOR_MAX = 30, 120, 4
local FAULTS = { "crash", "power_loss", "clock_jumps", "file_damage", "interrupted_bootstrap", "disk_errors" }
local DAMAGE = { "disk_error", "bad_data", "lost_data" } -- In the order of enum sim_damage_kind.
local MEMBERS_MAX = 16

local place_of, at = check.place_of, check.at

-- What runs need to know beyond the file. The first boot adds to it.
shared.learned = {
  paths = {}, stored = {}, found = {}, absent = {}, own_found = {}, own_absent = {}, deleted = {}, missing = {},
  refused = {}, swapped = {}, differs = {}, granted = {}, attached = {}, attach_ended = {}, renewed = {},
  renew_ended = {}, revoked = {}, revoke_ended = {}, held = {}, lookup_ended = {}, changed = {},
}

---@param key string
---@return string[]
local function list(key)
  for index, value in pairs(driver[key] or {}) do
    check.that(math.type(index) == "integer" and type(value) == "string", at(key), value, "a list of strings")
  end
  return driver[key] or {}
end

local is_from_service = false -- The programs come from a member's image, which need not have those for `start`.

---@param key string
---@param path string
local function missing(key, path)
  if is_from_service then return end
  if shared.is_template.start and key == "programs" and path == driver.programs[1] then key = "start" end
  local remedy = driver.install and "Set it up with: " .. driver.install
    or 'Install it, or give its path; "./NAME" is relative to the driver'
  error(('%s: cannot find "%s". %s'):format(at(key), path, remedy), 0)
end

local function check_fields()
  check.that(type(driver) == "table", shared.path .. ":1", driver, "the file to return the driver's table")
  local names = {}
  for name in pairs(FIELDS) do names[#names + 1] = name end
  for name in pairs(HOOKS) do names[#names + 1] = name end
  for key, value in pairs(driver) do
    check.one_of(at(key) .. ": unknown field", key, names)
    local kind = FIELDS[key] or HOOKS[key]
    check.that(kind:find(type(value)), at(key), value, "a " .. kind)
  end
  short_form.complete()
  check.that(driver.start or driver.programs, shared.path .. ":1: start", nil, "the command that starts a member")
  for key in ("name programs guarantees start ready"):gmatch("%S+") do
    check.that(driver[key], shared.path .. ":1: " .. key, nil, "a " .. FIELDS[key])
  end
  check.that(driver.name:find("^%w[%w._-]*$") and #driver.name < 32, at("name"), driver.name,
    "1 to 31 letters, digits or ._-")
  check.that(list("programs")[1], at("programs"), nil, "at least the server's program")
  check.that((driver.leads or "."):find("%S"), at("leads"), driver.leads, "words that only a new leader prints")
  check.that((driver.poll or 1) >= 0.001, at("poll"), driver.poll, "at least 1 ms")
  local factor = driver.ttl_factor or 1
  check.that(factor >= 1 and factor <= TTL_FACTOR_MAX, at("ttl_factor"), factor, "1 to " .. TTL_FACTOR_MAX)
  if driver.min_ttl then check.count(at("min_ttl"), driver.min_ttl, MIN_TTL_MAX) end
  if type(driver.ready) == "number" then check.count(at("ready"), driver.ready, 65535) end
end

---@param name string
---@return boolean
local function has(name) return driver[name] ~= nil or program.performs(name) end

local function declare_operations()
  local own = driver.client and driver.client.operations
  check.that(not driver.client or type(own) == "table" and #own > 0, at("client") .. ".operations", own,
    'what the program performs, such as { "get", "put" }')
  if driver.client then program.command(at("client")) end
  local has_any, has_custom = false, next(driver.operations or {}) ~= nil
  for _, name in ipairs(own or {}) do
    check.that(type(name) == "string", at("client") .. ".operations", name, "a list of names")
    has_custom = has_custom or not FIELDS[name]
  end
  for name, fn in pairs(driver.operations or {}) do
    check.that(type(name) == "string" and not FIELDS[name] and not operations.functions[name],
      at("operations"), name, "a name that is not one of a driver's fields")
    check.that(type(fn) == "function", at("operations") .. "." .. name, fn, "a function")
  end
  for capability, names in pairs(NEEDS) do
    local is_offered = false
    for _, name in ipairs(names) do is_offered = is_offered or has(name) end
    for _, name in ipairs(is_offered and names or {}) do
      check.that(has(name), shared.path .. ":1: " .. name, nil, "a " .. FIELDS[name])
    end
    if is_offered then native.declare(capability) end
    has_any = has_any or is_offered
  end
  if has_custom then native.declare("operations") end
  local needs_registers = not (has_any or has_custom or driver.remove_member or driver.members)
    or has("delete") or has("cas") or has("grant")
  check.that(has("get") or not needs_registers, shared.path .. ":1: get", nil, "a " .. FIELDS.get)
end

local function declare_rules()
  local levels = {}
  check.that(not has("transact") or next(driver.isolation or {}), at("isolation"), driver.isolation,
    'each level of transact with its consistency model, such as { serializable = "serializable" }')
  for level, model in pairs(driver.isolation or {}) do
    check.that(type(level) == "string", at("isolation"), model, "{ LEVEL = MODEL }")
    levels[level] = native.level(at("isolation"), model)
  end
  local delivery = check.options(at("delivery"), driver.delivery, { "at_least_once", "fifo" })
  for _, value in pairs(delivery) do check.that(type(value) == "boolean", at("delivery"), value, "true or false") end
  check.that((driver.data_files or "/"):find("/"), at("data_files"), driver.data_files, "part of a path, with a slash")
  native.set_rules(native.json_encode { isolation = levels, at_least_once = delivery.at_least_once,
    fifo = delivery.fifo, data_files = driver.data_files })
end

local function declare_roles()
  local roles, serving = list("roles"), {}
  check.that(not driver.roles or #roles > 0, at("roles"), roles, "the role of each member")
  check.that(not driver.serves or #roles > 0 and #list("serves") > 0, at("serves"), driver.serves, "some of `roles`")
  for _, name in ipairs(list("serves")) do check.one_of(at("serves"), name, roles) end
  for id, role in ipairs(roles) do
    serving[id] = not driver.serves
    for _, name in ipairs(list("serves")) do serving[id] = serving[id] or name == role end
  end
  if driver.roles then native.set_roles(roles, serving) end
  if driver.several_leaders then native.declare("several_leaders") end
end

local function declare()
  for _, name in ipairs(list("guarantees")) do
    check.one_of(at("guarantees"), name, GUARANTEES)
    check.that(name ~= "lease" or has("grant"), at("guarantees"), name, "it only with grant, renew and revoke")
    check.that(name ~= "isolation" or has("transact"), at("guarantees"), name, "it only with transact")
    check.that(name ~= "log" or has("append") or has("add") or has("enqueue"), at("guarantees"), name,
      "it only with append, add or enqueue")
    check.that(name ~= "durability" and name ~= "store" or has("get"), at("guarantees"), name,
      'it only with get and put; "isolation" and "log" include lost writes and replicas that differ')
    native.declare(name)
  end
  local tolerates = check.options(at("tolerates"), driver.tolerates, FAULTS)
  local restarts = tolerates.crash ~= false
  local by_default = { crash = true, clock_jumps = true, power_loss = restarts, disk_errors = restarts }
  by_default.interrupted_bootstrap = restarts and not driver.join
  for _, name in ipairs(FAULTS) do
    check.that(type(tolerates[name] or false) == "boolean", at("tolerates"), tolerates[name], "true or false")
    check.that(restarts or name == "clock_jumps" or not tolerates[name], at("tolerates"), name, "it only with crash")
    if tolerates[name] or tolerates[name] == nil and by_default[name] then native.declare(name) end
  end
  if driver.tls then native.declare("tls") end
  for _, name in ipairs(list("optional_calls")) do native.add_optional_call(name) end
end

local function declare_hooks()
  local modes = {}
  for _, name in ipairs(list("modes")) do
    check.one_of(at("modes"), name, { "bootstrap", "join", "restore", "force" })
    modes[name] = true
  end
  ---@type fun(key: string, is_used: any, is_complete: any, what: string)
  local function requires(key, is_used, is_complete, what)
    if is_used and not is_complete then error(("%s: needs %s as well"):format(at(key), what), 0) end
  end
  requires("add_member", driver.add_member, driver.remove_member, "remove_member")
  requires("remove_member", driver.remove_member, driver.add_member or driver.members, "add_member or members")
  requires("add_before_start", driver.add_before_start, driver.add_member, "add_member")
  for _, key in ipairs { "stop_before_remove", "added", "leave" } do
    requires(key, driver[key], driver.remove_member, "add_member")
  end
  check.that(not (driver.leave and driver.stop_before_remove), at("leave"), driver.leave,
    "it or stop_before_remove, not both")
  requires("modes", modes.join, driver.remove_member, "add_member")
  for _, key in ipairs { "grant", "cas" } do
    requires(key, shared.is_template[key], shared.has_keys, "put and get")
  end
  requires("min_ttl", driver.min_ttl, has("grant"), "grant")
  requires("modes", modes.restore, driver.backup, "backup")
  requires("backup", driver.backup, modes.restore, '"restore" in modes')
  requires("uses_token", driver.uses_token, modes.bootstrap, '"bootstrap" in modes')
  requires("get_own", driver.get_own, driver.get, "get")
  local has_leader = driver.status or driver.leader or shared.announcement
  requires("log_status", driver.log_status, has_leader, "leader or status")
  requires("move_leader", driver.move_leader, has_leader, "leader or status")
  if driver.log_status or shared.announcement then native.read_lines() end
  if shared.is_maelstrom then native.use_messages() end
  local has_status = driver.status or driver.log_status
  for _, id in ipairs(list("claims")) do check.one_of(at("claims"), id, native.claims()) end
  for name, is_offered in pairs {
    change = driver.remove_member, live_removal = driver.remove_member and not driver.stop_before_remove,
    backup = driver.backup, force = modes.force, token = driver.uses_token,
    status = has_status, vote = has_status, election = has_status and not driver.several_leaders,
    monotone = has_status and not driver.several_leaders,
    leader = has_leader, transfer = driver.move_leader, compact = driver.compact,
  } do
    if is_offered then native.declare(name) end
  end
  local has_fixed_ttl = shared.is_template.grant and require("drivers.template_requests").has_fixed_ttl()
  native.set_hooks(list("claims"), driver.add_before_start, driver.stop_before_remove, modes, driver.get_own,
    driver.members, driver.sticky_leases, driver.ttl_factor or 1, driver.leave, has_fixed_ttl and driver.min_ttl)
end

---Members and client programs serve until the run ends, so neither can be "completed".
---@param what string
---@param final any
---@return string
local function final_state(what, final)
  if final ~= nil then check.one_of(what .. ".final", final, { "running", "any" }) end
  return final or "undeclared"
end

local function declare_exits()
  local exits = check.options(at("exits"), driver.exits, { "final", "stop", table.unpack(DAMAGE) })
  local in_client = at("client") .. ".exits"
  local client_exits = check.options(in_client, driver.client and driver.client.exits, { "final" })
  native.set_final_states(final_state(at("exits"), exits.final), final_state(in_client, client_exits.final))
  local stop = exits.stop
  for index, status in pairs(type(stop) == "table" and stop or { stop }) do
    check.that(math.type(index) == "integer" and math.type(status) == "integer" and status >= 0 and status <= 255,
      at("exits") .. ".stop", status, "an exit status from 0 to 255, or a list of them")
    native.add_stop_status(status)
  end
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
  if not head then return missing("programs", path) end
  local interpreter, rest = head:match("^#![ \t]*(%S+)([^\n]*)")
  if not interpreter then return end
  check.that(not rest:find("\r"), at("programs"), path, "a script with Unix line ends")
  add_program(interpreter)
  local wanted = interpreter:find("/env$") and rest:match("%s([^%s-]%S*)")
  -- Debian has no `python`, and one on PATH is mostly the shim of a version manager.
  local lacks_python = wanted == "python" and not (native.host_path(wanted) or native.is_file("/usr/bin/python"))
  if shared.is_short and lacks_python and native.add_mount("/opt/bin/python", "/usr/bin/python3") then
    wanted = "python3"
  end
  if wanted then add_program(wanted) end
end

local INTERPRETERS = " bash java node perl python ruby sh "

---Without `attach`, the program's name must do. That of an interpreter says too little.
---@param arguments string[]
---@return table? settings
local function recognise_by_name(arguments)
  local function is_interpreter(name) return INTERPRETERS:find(" " .. name:match("^%a*") .. " ", 1, true) ~= nil end
  local wanted, name = driver.programs[1]:match("[^/]*$"), arguments[1]:match("[^/]*$")
  if name ~= wanted and is_interpreter(name) then name = (arguments[2] or ""):match("[^/]*$") end
  if name ~= wanted or arguments[2] == "--version" or arguments[2] == "--help" then return nil end
  local port = type(driver.ready) == "number" and driver.ready or nil
  return { port = port, must_listen = port ~= nil or is_interpreter(name) }
end

---What `attach` gets for each program that a service executes.
---@class driver.process
---@field arguments string[]
---@field environment table<string, string>
---@field read_file fun(path: string): string?

---Returns the fields that attach.c reads, if a service's process is the server.
---@param arguments string[]
---@param variables string[]
---@param read_file fun(path: string): string?
---@return table?
local function recognise(arguments, variables, read_file)
  local process = { arguments = arguments, environment = {} }
  for _, setting in ipairs(variables) do process.environment[setting:match("^[^=]*")] = setting:match("=(.*)") end
  function process.read_file(path) return (read_file or error("read_file: `attach` has returned", 2))(path) end
  local settings
  if driver.attach then settings = driver.attach(process) else settings = recognise_by_name(arguments) end
  read_file = nil
  if not settings then return nil end
  local what = at("attach")
  check.that(type(settings) == "table", what, settings, "it to return a table of settings, or nil")
  check.that(type(settings.data or "") == "string", what .. ": data", settings.data, "the path of a folder")
  local found = { data = settings.data, must_listen = settings.must_listen, json = native.json_encode(settings) }
  check.that(#found.json < 1000, what, #found.json, "settings of less than 1000 bytes as JSON")
  found.port = settings.port and check.count(what .. ": port", settings.port, 65535)
  local election = settings.election or driver.election or (driver.cluster or {}).election
  found.election = check.duration(what .. ": election", election or 1)
  local hazards = check.options(what .. ": hazards", settings.hazards, { "start", "restart", "power_loss" })
  for trigger, text in pairs(hazards) do found[trigger] = check.text(what .. ": hazards", text) end
  return found
end

---A driver of functions has a first boot only to find its leader, or how its members stop.
---@param members integer
---@param has_named_members boolean the quorums name members, which fixes the size
local function plan_first_boot(members, has_named_members)
  local has_templates = shared.template_client ~= nil
  if native.has_services() and (has_templates or shared.is_maelstrom) then
    error(at("put") .. ": a deployment learns no replies, so its driver needs `put` and `get` as functions", 0)
  end

  local is_plain = driver.put and driver.get and not (driver.client or driver.roles or driver.several_leaders)
  local lacks_leader = members > 2 and not (driver.leader or driver.status or shared.announcement)
  local lacks_stop = not (driver.exits or {}).stop
  local is_wanted = has_templates
    or is_plain and (shared.is_short or lacks_leader or lacks_stop) and not native.has_services()
  shared.learned.is_brief = not (shared.is_short or lacks_leader)
  local is_scalable = shared.is_maelstrom
    or shared.is_template.start and require("drivers.template_start").depends_on_size()
  if shared.is_raft then native.declare_raft(is_plain and not native.has_services()) end
  local has_fixed_size = (driver.cluster or {}).members or has_named_members
  native.plan_first_boot(native.json_encode(shared.learned), {
    is_wanted = is_wanted, is_short_form = shared.is_short, has_templates = has_templates,
    has_join = driver.join ~= nil,
    has_open_size = is_wanted and is_plain and is_scalable and not has_fixed_size,
  })
end

---@param cluster table the driver's
---@return integer last_named the highest member that a rule names, or 0
local function declare_quorums(cluster)
  local place = driver.quorums and at("quorums") or at("cluster") .. ".quorums"
  check.that(not (driver.quorums and cluster.quorums), place, driver.quorums, "it or cluster.quorums, not both")
  local declaration = driver.quorums or cluster.quorums or ""
  check.that(type(declaration) == "string", place, declaration, 'a string, such as "3 of m1*2 m2 m3"')
  return native.declare_quorums(declaration, place)
end

check_fields()
declare_operations()
declare_rules()
declare_roles()
declare()
declare_hooks()
declare_exits()
native.set_places(place_of(driver.exits and "exits" or "name"), place_of("ready"),
  (driver.status or driver.leader) and place_of(driver.status and "status" or "leader") or "")
local cluster = check.options(at("cluster"), driver.cluster, { "members", "election", "ordered_names", "quorums" })
local is_ordered = cluster.ordered_names or false
check.that(type(is_ordered) == "boolean", at("cluster") .. ".ordered_names", is_ordered, "true or false")
local last_named = declare_quorums(cluster)
local members = check.count(at("cluster") .. ".members", cluster.members or math.max(last_named, 3), MEMBERS_MAX)
check.that(members >= last_named, at("cluster") .. ".members", members,
  ("at least %d, for the quorums"):format(last_named))
local in_election = driver.election and at("election") or at("cluster") .. ".election"
check.that(not (driver.election and cluster.election), in_election, driver.election, "it or cluster.election, not both")
local election = check.duration(in_election, driver.election or cluster.election or 1)
local lease_grace = check.duration(at("lease_grace"), driver.lease_grace or LEASE_GRACE_MAX)
check.that(lease_grace > 0 and lease_grace <= LEASE_GRACE_MAX, at("lease_grace"), lease_grace,
  "above 0, and at most 30*s")
check.that(election >= 0.2, in_election, election, "at least 200 ms")
if members > 1 then native.declare("replication") end
local from_user
from_user, is_from_service = native.begin(driver.name, driver.programs[1]:match("[^/]*$"), driver.image, at("image"),
  recognise, driver.client ~= nil)
if shared.is_template.start then
  require("drivers.template_start").mount_files(native.host_path(driver.programs[1]:match("[^/]*$")))
end
add_mounts()
for _, path in ipairs(driver.programs) do add_program(path) end
for _, name in ipairs(from_user) do add_program(name) end
local unusable = native.place_programs()
if unusable then error(at("programs") .. ": " .. unusable, 0) end
local output = driver.version and native.probe(check.command(at("version"), driver.version)) or ""
plan_first_boot(members, last_named > 0)
native.finish(output:match("%d+%.[%d.]*%d") or "", members, election, is_ordered, lease_grace)
