-- Draws requests from the schema. Most values name the few objects of the `focus`, so that requests contend for them.
-- The others lie at the boundaries of their domain.

local api = require "etcd.api"
local schema = require "etcd.requests.schema"

---@class swarm.focus
---@field revision integer a recent one
---@field leases integer[]
---@field member string the id of a voter
---@field learner? string the id of a learner that never starts
---@field domains? table<string, function> replace those below

local values = {}

-- These keys sort after those of all workloads, so a range without an end leaves the workloads alone.
values.PREFIX, values.KEY, values.NAME = "~/", "~/b", "generated"

local QUEUE, TTL_MAX, NESTING_MAX = "queue", 9000000000, 2
local base64, largest, smallest = api.base64, math.maxinteger, math.mininteger

-- The kinds of paths/kinds.lua store these too.
values.BOUNDARY_KEYS = { "~/a", "~/b\0", "~/c", "~/\xff", "" }
values.BOUNDARY_VALUES = { "", "", "\0", ("x"):rep(4096) }
values.BOUNDARY_LEASES = { 0, -1, largest }
values.TTL_MAX = TTL_MAX

---@param usual any
---@param boundaries any[]
---@return any
local function mostly(usual, boundaries)
  if random(4) > 1 then return usual end
  return choose(boundaries)
end

---@param list any[]
---@return fun(): any
local function one_of(list)
  return function() return choose(list) end
end

---`depth` counts the transactions around the field. 64-bit numbers are texts, as in protobuf's JSON.
---@type table<string, fun(focus: swarm.focus, depth: integer): any>
local domains = {
  flag = one_of { true, true, false },
  limit = one_of { "0", "1", "2", "-1", tostring(largest) },
  ttl = one_of { "3600", "3600", "1", "0", "-1", tostring(TTL_MAX), tostring(TTL_MAX + 1) },
  watch_id = one_of { "0", "1", "1", "2", tostring(largest) },
  sort_order = one_of { "NONE", "ASCEND", "DESCEND" },
  sort_target = one_of { "KEY", "VERSION", "CREATE", "MOD", "VALUE" },
  relation = one_of { "EQUAL", "GREATER", "LESS", "NOT_EQUAL" },
  compare_target = one_of { "VERSION", "CREATE", "MOD", "VALUE", "LEASE" },
  filter = one_of { "NOPUT", "NODELETE" },
  access = one_of { "READ", "WRITE", "READWRITE" },
  alarm_action = one_of { "GET", "ACTIVATE", "DEACTIVATE" },
  alarm = one_of { "NONE", "NOSPACE" }, -- The audit must be able to blame every corruption alarm on the server.
  downgrade_action = one_of { "VALIDATE", "CANCEL" }, -- ENABLE needs the older binary.
  version = one_of { "", "3", "3.4", "3.5.0", "99.0" },
  is_learner = one_of { true }, -- A voter that never starts would endanger the quorum.
  queue = one_of { base64(QUEUE) },
}

function domains.key() return base64(mostly(values.KEY, values.BOUNDARY_KEYS)) end

function domains.value() return base64(mostly(tostring(random(1000000)), values.BOUNDARY_VALUES)) end

local BOUNDED_ENDS = { "~0", "~/c", "~/b\0", values.KEY, "~/a" }

function domains.range_end() return base64(mostly(choose(BOUNDED_ENDS), { "\0" })) end

function domains.revision(focus)
  local recent = focus.revision
  return tostring(choose { recent, recent, recent - 1, recent + 1, recent + 1000, 1, 0, -1, largest, smallest })
end

-- In a transaction, these two meet etcd's bugs #22376 and #18667, which the catalogue recognises only from requests of
-- the built-in client. The workloads `rewrites` and `requests` send those.
function domains.deleted_end(_, depth) return depth == 0 and domains.range_end() or base64(choose(BOUNDED_ENDS)) end

function domains.read_revision(focus, depth) return depth == 0 and domains.revision(focus) or "0" end

function domains.lease(focus)
  return tostring(mostly(focus.leases[1], { focus.leases[2], table.unpack(values.BOUNDARY_LEASES) }))
end

-- For the lease 0, the service grants one that the checkers cannot see.
function domains.queue_lease(focus) return tostring(choose(focus.leases)) end

function domains.queue_key(focus) return base64(("%s/%x"):format(QUEUE, choose(focus.leases))) end

function domains.name() return mostly(values.NAME, { values.NAME .. "2", "" }) end

function domains.password() return mostly("secret", { "", "wrong", ("x"):rep(73) }) end -- bcrypt takes 72 bytes.

function domains.member(focus) return mostly(focus.member, { "0", "1" }) end

function domains.absent_member(focus) return mostly(focus.learner or "1", { "0", "18446744073709551615" }) end

function domains.peer_urls() return { mostly("http://absent1:2380", { "http://absent2:2380", "absent", "" }) } end

local draw_message

---@param name string of a message or a domain
---@param focus swarm.focus
---@param depth integer
---@return string json
local function draw_value(name, focus, depth)
  if schema.messages[name] then return draw_message(schema.messages[name], focus, depth) end
  local domain = focus.domains and focus.domains[name] or domains[name]
  return json.encode(domain(focus, depth))
end

---@param type string as in the schema
---@param focus swarm.focus
---@param depth integer
---@return string json
local function draw_field(type, focus, depth)
  local name = type:match "^[%w_]+"
  if not type:find "%[%]" then return draw_value(name, focus, depth) end

  local items = {}
  if depth <= NESTING_MAX then
    for i = 1, choose { 0, 1, 1, 2, 3 } do items[i] = draw_value(name, focus, depth) end
  end
  return "[" .. table.concat(items, ",") .. "]"
end

-- It writes the JSON itself, because an empty table could be a list or a message.
---@param fields table<string, string>
---@param focus swarm.focus
---@param depth integer
---@return string json
function draw_message(fields, focus, depth)
  if fields == schema.messages.Txn then depth = depth + 1 end
  local present, alternatives = {}, {}
  for name, type in pairs(fields) do
    if type:find "|$" then
      table.insert(alternatives, name)
    elseif type:find "!$" or random(4) == 1 then
      table.insert(present, name)
    end
  end
  if #alternatives > 0 then table.insert(present, choose(alternatives)) end

  local parts = {}
  for i, name in ipairs(present) do parts[i] = ('"%s":%s'):format(name, draw_field(fields[name], focus, depth)) end
  return "{" .. table.concat(parts, ",") .. "}"
end

---@param call swarm.call
---@param focus swarm.focus
---@return string body for the JSON gateway; that of a stream has several requests
function values.draw(call, focus)
  local requests = {}
  local count = call.is_stream and random(2, 5) or 1
  for i = 1, count do requests[i] = draw_message(call.fields, focus, 0) end
  return table.concat(requests, "\n")
end

return values
