-- The kinds of state that a member must rebuild or take over. passage.lua calls their steps:
--
--     make      Builds the state, often as part of a boot.
--     before    Gives the member under test what it keeps only in memory.
--     prepare   Undoes whatever would stop a change.
--     change    Alters the state. A path calls it once, in the member's absence if it has one.
--     look      Asks the member as soon as it serves.
--     use       Works through the member, once it leads.
--     outlast   Follows when the short leases have ended.
--
-- Most replies need no expectation, because the checkers know what they must be. No kind names a bug.

local api = require "etcd.api"
local dimensions = require "dimensions"
local leases = require "workloads.leases"
local state = require "paths.state"
local values = require "etcd.requests.values"

local refuses, HAS_REVISIONS = api.refuses, state.HAS_REVISIONS
local SHORT_TTL, FRESH_TTL = 6*s, 3*s

---@alias swarm.kind_step fun(on: swarm.path_state, own: table) `own` is the kind's part of the state

---@class swarm.kind
---@field applies? fun(on: swarm.path_state): any
---@field make? swarm.kind_step
---@field before? swarm.kind_step
---@field prepare? swarm.kind_step
---@field change? swarm.kind_step
---@field look? swarm.kind_step
---@field use? swarm.kind_step
---@field outlast? swarm.kind_step

---@type table<string, swarm.kind>
local all = { members = require "paths.members" }

-- --- keys ---

local KEY_NAMES = { "keys-kept", "keys-updated", "keys-deleted", "keys-recreated" }

---@type fun(name: string): any[]
local function put(name) return { "put", "keys-" .. name, unique_value() } end

---@param on swarm.path_state
---@param keys table
---@return integer? revision one that suits a compaction
local function write_keys(on, keys)
  on:write { put "updated", put "deleted", put "recreated", HAS_REVISIONS and put(unique_value()) or nil }
  on:write { put "updated", { "delete", "keys-recreated" } }
  on:write { put "recreated" }
  if not HAS_REVISIONS then return on:write { { "delete", "keys-deleted" } } end

  local deletion = on:must("a deletion", on.root, "delete", "keys-deleted")
  keys.newest = on:must("a put", on.root, table.unpack(put "updated"))
  if keys.may_compact_deletion then return deletion end
  return keys.newest
end

-- Each key at a boundary gets each value at one, in turn.
---@param on swarm.path_state
---@param keys table
local function write_boundaries(on, keys)
  local puts = {}
  keys.round = keys.round + 1
  for place, key in ipairs(values.BOUNDARY_KEYS) do
    local value = values.BOUNDARY_VALUES[(place + keys.round) % #values.BOUNDARY_VALUES + 1]
    if key ~= "" then table.insert(puts, { "put", key, value }) end
  end
  on:write(puts)
end

-- The gateway does not wait for a compaction's many steps, so most paths find it unfinished.
---@param on swarm.path_state
---@param revision integer
local function compact(on, revision)
  if on.has_gateway then
    on:must_post("a compaction", "kv/compaction", { revision = revision })
  else
    on:must("a compaction", on.root, "compact", revision)
  end
end

all.keys = {
  applies = function() return offers("registers") end,
  make = function(on, keys)
    on:write { put "kept" }
    if not HAS_REVISIONS then return write_keys(on, keys) end

    keys.round = 0
    keys.has_history = not (state.IS_ETCD and api.has_flag(on.c, "auto-compaction"))
    keys.may_compact_deletion = not has_known_bug("#18089") -- That bug would end most runs.
    local first = write_keys(on, keys)
    if keys.has_history then compact(on, first) end
    write_boundaries(on, keys)
    for _ = 1, 2 do keys.compactable = write_keys(on, keys) end
  end,
  change = function(on, keys)
    local revision = keys.compactable
    keys.compactable = write_keys(on, keys)
    if not HAS_REVISIONS then return end

    write_boundaries(on, keys)
    if keys.may_compact_deletion and random(3) == 1 then -- Nothing of this kind is newer than the compaction.
      keys.newest = on:must("a deletion", on.root, "delete", "keys-recreated")
      revision, keys.compactable = keys.newest, nil
    end
    if keys.has_history then
      keys.compacted = revision or keys.compactable
      if not revision then keys.compactable = nil end
      compact(on, keys.compacted)
    end
  end,
  look = function(on, keys)
    if not HAS_REVISIONS then
      for _, key in ipairs(KEY_NAMES) do on:must("a read", on.own, "get", key) end
      return
    end

    on.own:range("\0", "\0", { serializable = true })
    if not keys.compacted then return end
    refuses("a read of a compacted revision", on.own:get("keys-updated", { rev = keys.compacted - 1 }))
    for _, revision in ipairs { keys.compacted, (keys.compacted + keys.newest) // 2, keys.newest } do
      on:must("a read of a kept revision", on.own, "range", "\0", "\0", { rev = revision })
    end
  end,
  use = function(on, keys)
    if keys.compacted then refuses("a second compaction of a revision", on.own:compact(keys.compacted)) end
    local value = on:must("a read", on.own, "get", "keys-kept")
    if value and (HAS_REVISIONS or offers("cas")) then
      on:must("a swap", on.own, "txn", { compare = { { "keys-kept", "value", "=", value } }, success = { put "kept" } })
    end
    keys.compactable = write_keys(on, keys)
  end,
  outlast = function(on, keys)
    if not keys.has_history then return end
    on:must("a compaction", on.own, "compact", keys.compactable)
    on.own:range("\0", "\0", { rev = keys.compactable })
  end,
}

-- --- watches ---

all.watches = {
  applies = function(on) return HAS_REVISIONS and on.data.keys end,
  before = function(on, watches)
    local newest, watcher = on.data.keys.newest, on:new_client(on.m)
    watcher:watch("leased-", { prefix = true, progress = true })
    watches.client, watches.member, watches.cluster_id = watcher, on.m, on.m.cluster_id
    watches.open = {}
    for _, options in ipairs { { prev_kv = true }, { rev = newest + 3 }, { rev = newest } } do
      options.prefix = true
      table.insert(watches.open, watcher:watch("keys-", options) or nil)
    end
  end,
  look = function(on, watches)
    if on.is_new_member then
      for _, watch in ipairs(watches.open) do watch:cancel() end
      watches.open = {}
    else
      watches.client:get("alarm") -- Only a request shows that a connection has died.
    end

    local compacted = on.data.keys.compacted
    if not compacted then return end
    local late = on.own:watch("keys-", { prefix = true, rev = compacted - 1 })
    refuses("a watch from a compacted revision", late and late:next { within = 300*ms })
    watches.replay = on:new_client(on.m):watch("keys-", { prefix = true, rev = compacted, prev_kv = true })
  end,
  use = function(on, watches)
    local newest = on.data.keys.newest
    local function follow(watch)
      local event, err
      repeat event, err = watch:next { within = state.PATIENCE } until not event or event.mod_revision >= newest
      watch:cancel()
      return event, err
    end

    if watches.replay then expect(follow(watches.replay), "a member replays the history that it has kept") end
    for _, watch in ipairs(watches.open) do
      local event, err = follow(watch)
      expect(event or err.code ~= "timeout", "a watch goes on, or ends with an error")
    end
  end,
}

-- --- leases ---

-- A driver's lease may exist only in the client that has taken it.
---@type fun(cli: faultline.client, lease: faultline.lease): faultline.lease
local function through(cli, lease)
  if HAS_REVISIONS then return cli:lease(lease.id) end
  return lease
end

---@type fun(name: string, lease: faultline.lease?): any[]
local function leased(name, lease) return { "put", "leased-" .. name, unique_value(), { lease = lease } } end

---@type fun(on: swarm.path_state, ttl: number): faultline.lease?
local function grant(on, ttl) return on:must("a grant", on.root, "grant", ttl) end

-- Leaves keys that have kept, lost, changed and gained a lease, or whose lease was revoked.
---@param on swarm.path_state
---@param own table
local function shuffle_leases(on, own)
  local old, doomed = own.prefix, own.doomed
  own.round = own.round + 1
  local new = grant(on, 20*hour)
  own.doomed, own.prefix = grant(on, 10*hour), ("%d-%d-"):format(on.number, own.round)
  if not (new and own.doomed) then return end -- Only with a driver.
  table.insert(own.lasting, new)

  if old and doomed then
    on:write { { "delete", "leased-" .. old .. "recreated" } }
    on:write {
      leased(old .. "detached"), leased(old .. "moved", new), leased(old .. "recreated"),
      leased(old .. "attached", new), { "delete", "leased-" .. old .. "deleted" },
      HAS_REVISIONS and { "put", "leased-" .. old .. "kept", unique_value(), { ignore_lease = true } } or nil,
    }
    on:must("a revocation", through(on.root, doomed), "revoke")
    table.insert(own.revoked, doomed)
  end

  local puts = { leased(own.prefix .. "attached"), leased(own.prefix .. "revoked", own.doomed) }
  for name in ("kept detached moved recreated deleted"):gmatch "%a+" do
    table.insert(puts, leased(own.prefix .. name, new))
  end
  on:write(puts)
end

-- The longest TTL, and the ids at both ends of their range.
---@param on swarm.path_state
---@param own table
local function grant_boundaries(on, own)
  local granted = { grant(on, values.TTL_MAX) }
  for _, id in ipairs(on.has_gateway and values.BOUNDARY_LEASES or {}) do
    if id ~= 0 then -- That id means none.
      on:must_post("a grant with an id", "lease/grant", { ID = tostring(id), TTL = "72000" })
      table.insert(granted, on.root:lease(id))
    end
  end

  for place, lease in ipairs(granted) do
    on:write { leased("boundary" .. place, lease) }
    table.insert(own.lasting, lease)
  end
end

-- The `lease` checker allows an expiry to be 30 s late, since it must cope with faults.
---@param on swarm.path_state
---@param lease faultline.lease
---@param due number
local function await_end(on, lease, due)
  local grace = on.is_calm and 4 * E + 2*s or 2 * state.PATIENCE + 30 * E
  local known = on.own:lease(lease.id)
  eventually(function() return known:ttl() == nil end, { within = math.max(due - now(), 0) + grace, every = 250*ms })
end

all.leases = {
  applies = function() return HAS_REVISIONS or leases.apply() end,
  make = function(on, own)
    own.lasting, own.revoked, own.short, own.round = {}, {}, {}, 0
    if not HAS_REVISIONS then
      own.renewed = leases.hold(on.root, 24*hour, 2)
      leases.hold(on.root, math.ceil(8 * E))
      own.has_keys = own.renewed and not own.renewed:emulated() -- Otherwise the server knows only a TTL for each key.
      if own.has_keys then shuffle_leases(on, own) end
      return
    end

    grant_boundaries(on, own)
    for _ = 1, 2 do shuffle_leases(on, own) end
    own.aged, own.renewed, own.has_keys = grant(on, 1*hour), grant(on, 1*hour), true
  end,
  change = function(on, own)
    if own.has_keys then shuffle_leases(on, own) end
    if own.renewed then on:must("a renewal", through(on.root, own.renewed), "keepalive") end
    if not HAS_REVISIONS then return end

    local short = grant(on, SHORT_TTL)
    on.root:txn { success = { leased("short", short) } } -- The lease may have ended by then.
    table.insert(own.short, short)
    table.insert(own.lasting, grant(on, 30*hour)) -- It has no key.
  end,
  look = function(on)
    if HAS_REVISIONS then on.own:leases() end
  end,
  use = function(on, own)
    for _, lease in ipairs(HAS_REVISIONS and own.revoked or {}) do
      refuses("a put with a revoked lease", on.own:put("leased-late", unique_value(), { lease = lease.id }))
      refuses("the renewal of a revoked lease", on.own:lease(lease.id):keepalive())
    end
    if HAS_REVISIONS then
      on.own:lease(own.renewed.id):ttl()
      own.aged_ttl = on:must("a lookup", on.own:lease(own.aged.id), "ttl")
      expect(own.aged_ttl, "a member has the cluster's leases")
    end

    table.insert(own.lasting, own.renewed)
    for _, lease in ipairs(own.lasting) do
      local known = through(on.own, lease)
      if HAS_REVISIONS then known:ttl { keys = true } else on:must("a renewal", known, "keepalive") end
      on:must("the revocation of a live lease", known, "revoke")
      if HAS_REVISIONS then on.own:range("leased-", nil, { prefix = true }) end
    end
    own.lasting, own.renewed, own.prefix = {}, nil, nil
    if not HAS_REVISIONS then return end

    own.held, own.used_at = grant(on, FRESH_TTL), now()
    own.held:auto(true)
    table.insert(own.short, grant(on, FRESH_TTL))
    on.own:txn { success = { leased("held", own.held), leased("fresh", own.short[#own.short]) } }
    on:write { leased("last", grant(on, 1*hour)) }
  end,
  outlast = function(on, own)
    for _, lease in ipairs(own.short) do await_end(on, lease, own.used_at + SHORT_TTL) end
    on.own:get("leased-held")
    own.held:auto(false)
    own.held:revoke()
    for _, lease in ipairs { own.aged, own.doomed } do
      on:must("the revocation of a live lease", on.own:lease(lease.id), "revoke")
    end
    on.own:range("leased-", nil, { prefix = true })
  end,
}

-- --- a crowd ---

-- Only a seed with the dimension `size` has this kind.
all.crowd = {
  change = function(on) on.dimensions:gather_crowd(on.root) end,
  look = function(on) on.own:range("crowd-", nil, { prefix = true }) end,
  use = function(on) dimensions.use_crowd(on.own) end,
}

-- --- accounts ---

---@param on swarm.path_state
---@param calls any[][]
local function administer(on, calls)
  for _, call in ipairs(calls) do on:must(call[1], on.root, table.unpack(call)) end
end

-- A change cannot be repeated, so each gets users and roles of its own.
---@param on swarm.path_state
---@param accounts table
local function enrol(on, accounts)
  local name = {}
  for word in ("ada bob eve new kept second withdrawn dissolved"):gmatch "%a+" do
    name[word] = ("%s%d-%d"):format(word, on.number, #accounts.changed)
  end

  for user in ("ada bob eve"):gmatch "%a+" do administer(on, { { "add_user", name[user], "old" } }) end
  for role in ("kept second withdrawn dissolved"):gmatch "%a+" do
    administer(on, { { "add_role", name[role] }, { "grant_permission", name[role], "readwrite", "private/" .. role } })
    if role ~= "second" then administer(on, { { "grant_role", name.ada, name[role] } }) end
  end
  administer(on, {
    { "grant_permission", name.kept, "readwrite", "private/revoked", "private/s" },
    { "grant_permission", name.kept, "readwrite", "private/narrowed" },
    { "grant_permission", name.kept, "read", values.KEY, "\0" }, -- The range has no end.
    { "grant_role", name.bob, name.kept }, { "grant_role", name.eve, name.kept },
  })
  accounts.unchanged = name
end

---@param user faultline.client
local function work(user)
  for key in ("kept revoked granted narrowed second withdrawn dissolved never"):gmatch "%a+" do
    key = "private/" .. key
    local requests = { { "get", key }, { "delete", key }, { "txn", { success = { { "put", key, unique_value() } } } } }
    user:put(key, unique_value())
    api.batch(user, #requests, function(i) return table.unpack(requests[i]) end)
  end
  api.batch(user, #values.BOUNDARY_KEYS, function(i) return "get", values.BOUNDARY_KEYS[i] end)
end

all.accounts = {
  applies = function(on) return state.IS_ETCD and on.swarm.world.cluster.auth end,
  make = function(on, accounts)
    accounts.changed = {}
    enrol(on, accounts)
  end,
  before = function(on, accounts)
    if not accounts.unchanged then enrol(on, accounts) end
    on:reach(on.m)
    on:new_client(on.m, accounts.unchanged.ada, "old"):get("private/revoked") -- The member caches her permissions.
  end,
  change = function(on, accounts)
    local name = accounts.unchanged
    administer(on, {
      { "add_user", name.new, "new" }, { "grant_role", name.new, name.second },
      { "set_password", name.bob, "new" }, { "remove_user", name.eve }, { "grant_role", name.ada, name.second },
      { "revoke_role", name.ada, name.withdrawn }, { "remove_role", name.dissolved },
      { "grant_permission", name.kept, "readwrite", "private/granted" },
      { "grant_permission", name.kept, "read", "private/narrowed" },
      { "revoke_permission", name.kept, "private/revoked", "private/s" },
    })
    table.insert(accounts.changed, name)
    accounts.unchanged = nil
  end,
  look = function(on, accounts)
    if not on.has_gateway then return end
    refuses("a request without a token", api.post_as(on.c, on.m, "kv/range", { key = api.base64 "private/kept" }))
    for _, name in ipairs(accounts.changed) do
      refuses("a removed user", api.log_in(on.c, on.m, name.eve, "old"))
      refuses("an old password", api.log_in(on.c, on.m, name.bob, "old"))
      on:insist("a new password", function() return api.log_in(on.c, on.m, name.bob, "new") end)
    end
  end,
  use = function(on, accounts)
    for _, name in ipairs(accounts.changed) do
      local ada, newcomer = on:new_client(on.m, name.ada, "old"), on:new_client(on.m, name.new, "new")
      work(ada)
      on:must("a new user's write", newcomer, "put", "private/second", unique_value())
      refuses("a user name that is in use", on.own:add_user(name.new, "other"))

      administer(on, { -- A name that returns inherits nothing.
        { "add_user", name.eve, "new" }, { "add_role", name.dissolved },
        { "grant_permission", name.dissolved, "read", "private/never" },
      })
      on:new_client(on.m, name.eve, "new"):get("private/kept")
      ada:get("private/never")
    end
  end,
}

-- --- alarms ---

-- The built-in core has no request for an alarm, but raises one for a write above its quota.
---@param on swarm.path_state
---@param alarm "NOSPACE"|"CORRUPT"
---@param m faultline.member
local function raise(on, alarm, m)
  if on.has_gateway then
    on:must_post("an alarm", "maintenance/alarm", { action = "ACTIVATE", alarm = alarm, memberID = api.id(m) })
    return
  end

  refuses("a write above the quota", on.root:put("alarm", ("x"):rep(on.swarm.world.cluster.quota)))
  eventually(function() return (on.root:alarms() or {})[1] end, { within = state.PATIENCE, every = E / 10 })
end

-- An alarm stops all writes, so one is raised by the last change, and cleared by the first look.
all.alarms = {
  applies = function(on)
    if not state.IS_ETCD then return offers("model") and on.swarm.world.cluster.quota end
    return on.has_gateway and not api.has_flag(on.c, "quota-backend") -- A quota raises alarms of its own.
  end,
  before = function(on) raise(on, "NOSPACE", on.m) end,
  prepare = function(on) on:must("the end of an alarm", on.root, "disarm") end,
  change = function(on, alarms)
    alarms.raised = choose { "NOSPACE", on.has_gateway and "CORRUPT", false, false }
    if alarms.raised then raise(on, alarms.raised, on.via) end
  end,
  look = function(on, alarms)
    local listed = on:must("a request for its alarms", on.own, "alarms")
    expect(#listed == (alarms.raised and 1 or 0), "a member recovers the alarms")
    if alarms.raised then
      local during = alarms.raised == "CORRUPT" and " during a corruption alarm" or " during a space alarm"
      refuses("a put" .. during, on.own:put("alarm", unique_value()))
      refuses("a lease" .. during, on.own:grant(1*hour))
      on:must("the end of an alarm", on.own, "disarm")
    end
    on:must("a put after the alarms are cleared", on.own, "put", "alarm", unique_value())
  end,
}

return { all = all, ORDER = { "members", "accounts", "leases", "keys", "watches", "alarms" } }
