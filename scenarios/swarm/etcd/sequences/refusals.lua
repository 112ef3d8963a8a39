-- Requests that etcd must refuse, and their valid neighbours. The checkers see to it that a refusal has no effect.

local api = require "etcd.api"
local kit = require "toolkit"
local tour = require "etcd.tour"

local refuses, accepts, base64 = api.refuses, api.accepts, api.base64
local FAR_FUTURE = 1000000000
local NEVER = { { "refused/absent", "version", "<", 0 } }

---@type table<string, swarm.server_sequence>
local all = {}

-- An invalid operation spoils its whole transaction, in whichever branch that is taken.
---@param cli faultline.client
---@param what string
---@param ... any[] operations
local function refuses_everywhere(cli, what, ...)
  local operations = { { "put", "refused/before", unique_value() }, ... }
  refuses(what, cli:txn { success = operations })
  refuses(what, cli:txn { compare = NEVER, failure = operations })
  refuses(what, cli:txn { success = { { "txn", { compare = NEVER, failure = operations } } } })
end

---@param c faultline.cluster
---@param cli faultline.client
local function try_transactions(c, cli)
  local put, gets = { "put", "refused/k", unique_value() }, {}
  refuses_everywhere(cli, "two puts of one key", put, put)
  refuses_everywhere(cli, "two puts of one key", put, { "txn", { [choose { "success", "failure" }] = { put } } })
  refuses_everywhere(cli, "a put of a deleted key", put, { "delete", "refused/k" })
  refuses_everywhere(cli, "a put of a deleted key", { "delete", "refused/j", "refused/l" },
                     { "txn", { success = { put } } })
  accepts("one key in both branches", cli:txn { success = { { "txn", { success = { put }, failure = { put } } } } })
  accepts("a put at the end of a deleted range", cli:txn { success = { { "delete", "refused/j", "refused/k" }, put } })
  if api.has_flag(c, "max-txn-ops") then return end
  for i = 1, 128 do gets[i] = { "get", "refused/absent" } end
  accepts("the most operations", cli:txn { success = gets })
  refuses_everywhere(cli, "too many operations", table.unpack(gets))
end

all.invalid_requests = {
  state = "invalid reads, writes and compactions were refused", voters = 1,
  run = function(on)
    local cli = on:patient_client(choose { on.leader, on.followers[1] })
    local gone, revision = cli:grant(1*hour), cli:put("refused/k", unique_value())
    if not (gone and gone:revoke() and revision and cli:compact(revision)) then return false end
    for what, put in pairs {
      ["an empty key"] = { "", "x", {} },
      ["a put with a revoked lease"] = { "refused/k", "y", { lease = gone } },
      ["ignore_value without a key"] = { "refused/absent", "", { ignore_value = true } },
      ["ignore_lease without a key"] = { "refused/absent", "y", { ignore_lease = true } },
      ["ignore_value with a value"] = { "refused/k", "y", { ignore_value = true } },
    } do
      refuses(what, cli:put(table.unpack(put)))
      refuses_everywhere(cli, what, { "put", table.unpack(put) })
    end
    for what, wrong in pairs { compacted = revision - 1, future = FAR_FUTURE } do
      local read = ("a read of a %s revision"):format(what)
      refuses(read, cli:get("refused/k", { rev = wrong }))
      refuses(read, cli:txn { success = { { "get", "refused/k", { rev = wrong } } } })
    end
    refuses("a second compaction of a revision", cli:compact(revision))
    refuses("an empty key", cli:delete("", "refused"))
    refuses("a second revocation", gone:revoke())
    refuses("the renewal of a revoked lease", gone:keepalive())
    refuses("a TTL above its limit", cli:grant(9000000001))
    try_transactions(on.c, cli)
    local last = cli:range("refused/", "refused0")
    local early = last and cli:compact(last.revision + 1)
    local after = cli:range("refused/", "refused0")
    if last and after and after.revision == last.revision then refuses("a compaction of the future", early) end
    return true
  end,
}

---@param cli faultline.client
---@param when string
local function refuses_growth(cli, when)
  refuses("a put " .. when, cli:put("alarm", unique_value()))
  refuses("a lease " .. when, cli:grant(1*hour))
  refuses("a put " .. when, cli:txn { success = { { "put", "alarm", unique_value() } } })
  refuses("a put " .. when, cli:txn { compare = NEVER, failure = { { "put", "alarm", unique_value() } } })
end

all.alarms = {
  state = "requests met space and corruption alarms", voters = 1, applies = api.has_gateway,
  run = function(on)
    local cli, other = on:patient_client(on.leader), on.followers[1]
    local function set(action, alarm, m)
      local request = { action = action, alarm = alarm, memberID = api.id(m) }
      return api.post(on.swarm, on.leader, "maintenance/alarm", request)
    end
    local function disarm() eventually(function() return cli:disarm() end, { every = E }) end
    local is_raised = set("ACTIVATE", "NOSPACE", on.leader)
    if is_raised then
      if other and set("ACTIVATE", "NOSPACE", other) then set("DEACTIVATE", "NOSPACE", choose { on.leader, other }) end
      refuses_growth(cli, "during a space alarm")
      accepts("a read during a space alarm", cli:get("sequence"))
      accepts("a deletion during a space alarm", cli:delete("sequence"))
    end
    disarm()
    if set("ACTIVATE", "CORRUPT", on.leader) then
      refuses_growth(cli, "during a corruption alarm")
      refuses("a deletion during a corruption alarm", cli:delete("sequence1"))
    end
    disarm()
    return accepts("a put after the alarms are cleared", cli:put("alarm", unique_value())) and is_raised
  end,
}

all.over_quota = {
  state = "a write exceeded the quota", voters = 1,
  applies = function(swarm) return swarm.world.cluster.quota and not api.is_overridden(swarm.c, "quota-backend") end,
  run = function(on)
    local cli, put = on:patient_client(on.leader), { "put", "large", kit.padded_value(on.swarm.world.cluster.quota) }
    local requests = { put, { "txn", { success = { put } } }, { "txn", { compare = NEVER, failure = { put } } } }
    for _, request in ipairs(requests) do
      local result, err = cli:async(table.unpack(request)):await()
      refuses("a write above the quota", result)
      if err.code == "no space" then refuses("a put during a space alarm", cli:put("alarm", unique_value())) end
      eventually(function() return cli:disarm() end, { every = E })
    end
    return true
  end,
}

-- The checkers know how long a revision must stay, but not that it must go.
all.automatic_compaction = {
  state = "a revision outlived the retention period", voters = 1,
  applies = function(swarm)
    return swarm.world.cluster.compact_period and not api.is_overridden(swarm.c, "retention")
  end,
  run = function(on)
    local cli, period, writes = on:patient_client(on.leader), on.swarm.world.cluster.compact_period, {}
    eventually(function()
      local sent, revision = now(), cli:put("retained", unique_value())
      if revision then writes[#writes + 1] = { sent = sent, revision = revision } end
      if #writes < 4 then return false end
      local recent = writes[#writes - 2]
      local result, err = cli:get("retained", { rev = recent.revision - 1 })
      if now() - recent.sent < 0.7 * period then accepts("a read within the retention period", result, err) end
      return cli:get("retained", { rev = writes[1].revision }) == false
    end, { every = period / 5, within = 10 * period })
    return true
  end,
}

---@param on swarm.stage
---@param revision integer
local function compare_hashes(on, revision)
  local function hash(m, at) return api.post(on.swarm, m, "maintenance/hashkv", { revision = at }) end
  local expected, earlier = hash(on.leader, revision), hash(on.leader, revision - 1)
  if not (expected and earlier) then return end
  expect(expected.hash ~= earlier.hash, "the hash of a revision covers its write")
  on:write(on.leader)
  for _, m in ipairs { on.leader, table.unpack(on.followers) } do
    local found = hash(m, revision)
    if found and found.compact_revision == expected.compact_revision then
      expect(found.hash == expected.hash, "members agree on the hash of a revision")
    end
  end
end

-- Each of three contenders asks the server for the lock, and the second gives up while it waits.
---@param cli faultline.client
---@param post fun(path: string, body: table): table|false
local function contend(cli, post)
  local path, leases, has_won = choose { "lock/lock", "election/campaign" }, {}, {}
  for i = 1, 3 do
    leases[i] = cli:grant(1*hour)
    if not leases[i] then return end
    spawn(function() has_won[i] = post(path, { name = base64 "service", lease = tostring(leases[i].id) }) end)
    sleep(200*ms)
  end
  cli:range("service/", "service0")
  leases[2]:revoke()
  sleep(200*ms)
  expect(not (has_won[1] and has_won[3]), "a lock or an election has one winner at a time")
  local first = has_won[1]
  local release = path == "lock/lock" and "lock/unlock" or "election/resign"
  if first and post(release, { key = first.key, leader = first.leader }) then
    expect(not cli:get(("service/%x"):format(leases[1].id)), "a winner that gives way loses its key")
  end
  leases[1]:revoke()
  sleep(200*ms)
  cli:range("service/", "service0")
  leases[3]:revoke()
end

-- The second lease must inherit neither the key nor the TTL of the first.
---@param cli faultline.client
---@param post fun(path: string, body: table): table|false
---@param id integer
local function reuse_lease_id(cli, post, id)
  for round = 1, 2 do
    local request = { ID = id, TTL = round * 3600 }
    if not post("lease/grant", request) then return end
    refuses("a lease id that is in use", post("lease/grant", request))
    cli:put("rare/leased" .. round, unique_value(), { lease = id })
    cli:lease(id):ttl { keys = true }
    if not cli:lease(id):revoke() then return end
    cli:put("rare/leased1", unique_value())
  end
end

-- The checkers see only a transaction's outer header.
---@param post fun(path: string, body: table): table|false
local function compare_headers(post)
  local key = { key = base64 "rare/1" }
  local reply = post("kv/txn", { success = {
    { request_put = key }, { request_range = key }, { request_delete_range = { key = base64 "rare/3" } },
  } })
  for _, response in ipairs(reply and reply.responses or {}) do
    local _, result = next(response)
    expect(result.header.revision == reply.header.revision, "operations have the revision of their transaction")
  end
end

all.every_option = {
  state = "each option of a request met a known store", voters = 1,
  run = function(on) return tour(on:patient_client(choose { on.leader, on.followers[1] })) end,
}

all.rare_calls = {
  state = "filters, hashes, chosen lease ids and the lock service were used", voters = 1, applies = api.has_gateway,
  run = function(on)
    local cli = on:patient_client(on.leader)
    local function post(path, body) return api.post(on.swarm, on.leader, path, body) end
    api.batch(cli, 8, function() return "put", "rare/" .. random(5), unique_value() end)
    local revision = cli:put("rare/3", unique_value())
    if not revision then return false end
    for _, bound in ipairs { "min_mod", "max_mod", "min_create", "max_create" } do
      for limit = 0, 2 do
        post("kv/range", { key = base64 "rare/", range_end = base64 "rare0", limit = limit,
                           [bound .. "_revision"] = math.max(1, revision - random(0, 8)) })
      end
    end
    if not api.has_flag(on.c, "auto-compaction") then compare_hashes(on, revision) end
    reuse_lease_id(cli, post, revision)
    compare_headers(post)
    contend(cli, post)
    return true
  end,
}

return all
