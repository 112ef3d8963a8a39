-- Sends random operations, one at a time, and prints every reply and watch event for differential.sh to compare.
-- The operations depend only on the seed and on earlier replies.

local keys, values = { "a", "a/1", "a/2", "b", "c\0", "d" }, { "", "one", "two", "\0\255" }
local members = param("members", 1)
local leases, lease_names, revision = {}, {}, 1

-- Lease ids are arbitrary, and only the code of an error is specified.
local function show(value)
  if type(value) ~= "table" then
    return lease_names[value] or tostring(value):gsub("[^%g ]", string.byte)
  end
  if rawget(value, "code") then return value.code end
  local fields = {}
  for name, field in pairs(value) do fields[#fields + 1] = name .. "=" .. show(field) end
  return "{" .. table.concat(fields, " ") .. "}"
end

local function report(name, ...)
  local text = show { ... }
  for from = 1, #text, 150 do print("reply", name, text:sub(from, from + 149)) end
end

local function maybe(value) return random(3) == 1 and value or nil end
local function recent() return math.max(1, revision - random(-1, 12)) end
local function range_end() return choose { "a0", "c", "z", "\0" } end

local arguments = {}

function arguments.put()
  local key, how = choose(keys), random(8)
  if how == 1 then return key, nil, { ignore_value = true } end
  if how == 2 then return key, choose(values), { ignore_lease = true } end
  return key, choose(values), { prev_kv = maybe(true), lease = maybe(leases[#leases - random(0, 1)]) }
end

function arguments.get() return choose(keys), { rev = maybe(recent()) } end
function arguments.delete() return choose(keys), maybe(range_end()), { prev_kv = maybe(true) } end
function arguments.compact() return recent() end

function arguments.range()
  return choose(keys), range_end(), {
    limit = maybe(random(3)), rev = maybe(recent()), keys_only = maybe(true), count_only = maybe(maybe(true)),
    sort = maybe(choose { "+", "-" } .. choose { "key", "version", "create", "mod", "value" }),
  }
end

local function branch()
  local list = {}
  for i = 1, random(0, 3) do
    local name = choose { "put", "put", "get", "range", "delete" }
    list[i] = name == "delete" and { name, choose(keys) } or { name, arguments[name]() }
    -- A failing read makes real members diverge (scenarios/servers/etcd/18667-diverging-txn.lua).
    if members > 1 and (name == "get" or name == "range") then list[i][#list[i]].rev = nil end
  end
  return list
end

function arguments.txn()
  local compare = {}
  for i = 1, random(0, 2) do
    local target = choose { "version", "create", "mod", "value" }
    local against = target == "value" and choose(values) or target == "version" and random(0, 2) or recent()
    compare[i] = { choose(keys), target, choose { "=", "!=", "<", ">" }, against, maybe("z") }
  end
  return { compare = compare, success = branch(), failure = branch() }
end

local function grant(cli)
  leases[#leases + 1] = cli:grant(random(1, 3) * hour)
  lease_names[leases[#leases].id] = "lease" .. #leases
end

local function use_lease(cli)
  local lease = leases[#leases - random(0, 1)]
  local ttl, attached = lease:ttl { keys = true }
  if ttl then table.sort(attached) end
  report("keepalive", attached, lease:keepalive())
  if random(2) == 1 then report("revoke", lease:revoke()) end
  if random(2) == 1 then grant(cli) end
  report("leases", #cli:leases())
end

scenario "random operations" {
  cluster = { members = members },
  run = function(c)
    c:await_healthy()
    local cli, watches = c:client { endpoints = { 1 } }, {}
    grant(cli)
    grant(cli)
    for i = 1, 20 do
      watches[i] = cli:watch(choose(keys), {
        ["end"] = maybe(choose { "z", "\0" }), prev_kv = maybe(true), filter = maybe(choose { "noput", "nodelete" }),
      })
    end
    for _ = 1, param("operations", 200) do
      local name = choose { "put", "put", "put", "get", "range", "range", "delete", "txn", "txn", "compact", "lease" }
      if name == "lease" then use_lease(cli) else report(name, cli[name](cli, arguments[name]())) end
      revision = cli:range("a", "z", { count_only = true }).revision
    end
    sleep(1*s)
    for i, watch in ipairs(watches) do
      repeat
        local event, err = watch:next { within = 1*ms }
        report("watch" .. i, event, err)
      until not event
    end
  end,
}
