-- Key-value requests with random combinations of all their options, on a few keys.

local requests = {}

local keys = { "errand/a", "errand/b", "errand/c", "errand/d" }
requests.keys = keys

local ends = { "errand0", "errand/c", false, false } -- false selects a single key.

local values = { "", "leased", "one", "two" }

---@return boolean
local function yes() return true end

-- Include each option with probability 1/2.
---@param options table<string, fun(): any>
---@return table<string, any>
local function random_subset(options)
  local chosen = {}
  for name, draw in pairs(options) do
    if random(2) == 1 then chosen[name] = draw() end
  end
  return chosen
end

-- Return the value and options of a put.
---@param lease faultline.lease?
---@return string?, faultline.put_options
local function put_arguments(lease)
  local options = random_subset { prev_kv = yes, lease = function() return lease end }
  local kept = random(6)
  if kept == 1 then options.ignore_value = true end
  if kept == 2 then options.ignore_lease, options.lease = true, nil end
  return kept ~= 1 and choose(values) or nil, options
end

-- Return a recent revision, or occasionally a future one.
---@param revision integer
---@return integer
local function recent(revision) return math.max(1, revision - random(-1, 9)) end

---@param revision integer
---@return faultline.range_options
local function range_options(revision)
  return random_subset {
    limit = function() return random(0, 3) end,
    sort = function() return choose { "", "-", "+" } .. choose { "key", "version", "create", "mod", "value" } end,
    rev = function() return recent(revision) end,
    keys_only = yes,
    count_only = function() return random(3) == 1 end,
  }
end

-- Return a comparison on a key or range.
---@param revision integer
---@param lease faultline.lease?
---@return any[]
local function condition(revision, lease)
  local target = choose { "version", "create", "mod", "value", "lease" }
  local against = {
    version = random(0, 2), create = recent(revision), mod = recent(revision),
    value = choose(values), lease = lease or 0,
  }
  return {
    choose(keys), target, choose { "=", "!=", "<", ">" }, against[target], random(3) == 1 and "errand0" or nil,
  }
end

local transaction

-- Writes in a transaction must not overlap, so each takes its key from `free`.
---@param free string[]
---@param revision integer
---@param lease faultline.lease?
---@param depth integer
---@return any[][]
local function operations(free, revision, lease, depth)
  local list = {}
  for i = 1, random(0, 3) do
    local how = random(depth > 0 and 7 or 6)
    local key = how <= 3 and table.remove(free)
    if how == 7 then
      list[i] = { "txn", transaction(free, revision, lease, depth - 1) }
    elseif not key then
      list[i] = { "range", choose(keys), choose { "errand0", "errand/c" }, range_options(revision) }
    elseif how == 3 then
      list[i] = { "delete", key, random_subset { prev_kv = yes } }
    else
      local value, options = put_arguments(lease)
      list[i] = { "put", key, value, options }
    end
  end
  return list
end

---@param free string[]
---@param revision integer
---@param lease faultline.lease?
---@param depth integer
---@return faultline.txn_options
function transaction(free, revision, lease, depth)
  local conditions = {}
  for i = 1, random(0, 2) do conditions[i] = condition(revision, lease) end
  return {
    compare = conditions,
    success = operations(free, revision, lease, depth), failure = operations(free, revision, lease, depth),
  }
end

---@param cli faultline.client
---@param revision integer
local function watch(cli, revision)
  local options = random_subset {
    rev = function() return math.max(1, revision - random(-3, 9)) end,
    prev_kv = yes, fragment = yes, progress = yes, require_leader = yes,
    filter = function() return choose { "noput", "nodelete" } end,
  }
  options["end"] = choose { "\0", table.unpack(ends) } or nil
  if random(4) == 1 then -- Start exactly at the compaction revision.
    local oldest = recent(revision)
    if cli:compact(oldest) then options.rev = oldest end
  end
  local seen = cli:watch(choose(keys), options)
  if not seen then return end
  if random(2) == 1 then seen:progress() end
  local _ = seen:next { within = 200*ms }
  seen:cancel()
end

-- Issue one random request.
---@param cli faultline.client
function requests.make(cli)
  local all = cli:range("errand/", "errand0", { count_only = true })
  if not all then return end
  local revision, how = all.revision, random(8)
  local lease = random(3) == 1 and cli:grant(random(2, 5)) or nil
  if how <= 2 then
    local value, options = put_arguments(lease)
    cli:put(choose(keys), value, options)
  elseif how == 3 then
    cli:delete(choose(keys), choose(ends) or nil, random_subset { prev_kv = yes })
  elseif how <= 5 then
    local options = range_options(revision)
    options.serializable = random(3) == 1
    cli:range(choose(keys), choose { "errand0", "\0" }, options)
  elseif how == 6 then
    watch(cli, revision)
  else
    cli:txn(transaction(shuffle { table.unpack(keys) }, revision, lease, 2))
  end
end

return requests
