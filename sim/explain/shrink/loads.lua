-- SPDX-License-Identifier: Apache-2.0
-- Replaces c:load by the requests that it made in a failing run, so that they can be reduced like any other call.
local require = ...
local plans = require "shrink.plan"
local roles = require "shrink.roles"
local list, with_field = plans.list, plans.with_field

local loads = {}

local ON_LEASE = plans.set_of "keepalive ttl revoke renews forgets"
local WRITES = plans.set_of "put delete txn grant revoke renews forgets lock watch"
local USUAL_LATENCY = 20 * plans.MS

---@type fun(request: table, lease: tape.node?): tape.value[]
local function arguments_of(request, lease)
  local method, key = request.method, request.key
  if method == "grant" then return { request.ttl } end
  if method == "renews" or method == "forgets" then return { method == "renews" } end
  if ON_LEASE[method] then return {} end
  if method == "txn" then
    local txn = with_field(nil, "compare", list(list(key, "version", ">", 0)))
    txn = with_field(txn, "success", list(list("put", key, request.value)))
    return { with_field(txn, "failure", list(list("get", key))) }
  end

  local args, options = { key }, with_field(nil, "lease", lease)
  if method == "put" then args[2] = request.value end
  if method == "range" then args[2] = request.range_end end
  if method == "range" and request.limit > 0 then options = with_field(options, "limit", request.limit) end
  if method == "watch" and request.range_end ~= "" then options = with_field(options, "end", request.range_end) end
  if method == "watch" and request.revision > 0 then options = with_field(options, "rev", request.revision) end
  if method == "lock" then options = with_field(options, "within", 30) end
  if request.serializable then options = with_field(options, "serializable", true) end
  if request.prev_kv then options = with_field(options, "prev_kv", true) end
  if #options.keys > 0 then table.insert(args, options) end
  return args
end

---Gives each grant the id of its lease, and each request of the witness its operation.
---@param run shrink.run
---@return table[] requests
---@return table<integer, table> clients by machine
local function read_requests(run)
  local requests, clients, grants = {}, {}, {}
  for _, event in ipairs(run.request) do
    if event.method == "client" then
      clients[event.client] = event
    elseif event.method == "granted" then
      local grant = grants[event.client]
      grant.lease = event.lease
    else
      if event.method == "grant" then grants[event.client] = event end
      table.insert(requests, event)
    end
  end

  for _, operation in ipairs(run.witness) do
    local latest
    for _, request in ipairs(requests) do
      if request.client == operation.client and request.time <= operation.sent then latest = request end
    end
    if latest then latest.witness = operation end
  end
  return requests, clients
end

---The witness, and the last few requests of each kind and client that concern the finding.
---@type fun(requests: table[], run: shrink.run, count: integer): table<table, true>
local function choose(requests, run, count)
  local is_named, is_chosen, counts, needs_lease = {}, {}, {}, {}
  for _, operand in ipairs(run.operand) do is_named[operand.key or operand.lease] = true end

  for i = #requests, 1, -1 do
    local request = requests[i]
    local is_related = not next(is_named) or is_named[request.key] or is_named[request.lease]
    local group = request.client .. (WRITES[request.method] and "w" or "r")
    if is_related then counts[group] = (counts[group] or 0) + 1 end

    local is_needed_grant = request.method == "grant" and request.lease ~= 0 and needs_lease[request.lease]
    if request.witness or is_needed_grant or (is_related and counts[group] <= count) then
      is_chosen[request], needs_lease[request.lease] = true, true
    end
  end
  return is_chosen
end

---The first requests of each client after each step: a load's effect may depend on when it writes.
---@type fun(requests: table[], entries: shrink.entry[], is_chosen: table<table, true>)
local function choose_after_steps(requests, entries, is_chosen)
  for _, entry in ipairs(entries) do
    local has_written = {}
    for _, request in ipairs(requests) do
      if request.time >= entry.fired and request.method == "put" and not has_written[request.client] then
        is_chosen[request], has_written[request.client] = true, true
      end
    end
  end
end

---@param plan shrink.plan
---@param run shrink.run with the requests
---@param count integer of requests per client beyond the witness
---@return shrink.entry[]
function loads.expand(plan, run, count)
  local requests, clients = read_requests(run)
  local timeline, is_chosen = roles.timeline(plan, run), choose(requests, run, count)
  if count > 0 then choose_after_steps(requests, timeline, is_chosen) end

  local entries, owners, last_id = {}, {}, plans.last_id(plan)
  for _, entry in ipairs(timeline) do
    if entry.noun == "load" then owners[entry.id] = entry else table.insert(entries, entry) end
  end

  ---@type fun(time: integer, entry: table): tape.node
  local function add(time, entry)
    last_id = last_id + 1
    table.insert(entries, plans.with(entry, { id = last_id, form = "call", time = time, fired = time }))
    return plans.result(last_id)
  end

  local made, leases = {}, {}
  ---@type fun(request: table): tape.node
  local function client_of(request)
    local client = clients[request.client]
    local load, member = owners[client.step], client.member
    if request.witness and request.witness.member ~= 0 then member = request.witness.member end
    local endpoints = member ~= 0 and plans.member(member) or plans.field(load.args[1], "endpoints")
    local options = with_field(with_field(nil, "endpoints", endpoints), "timeout", plans.field(load.args[1], "timeout"))
    local key = request.client .. " " .. member
    made[key] = made[key]
      or add(request.time, { object = load.object, method = "client", args = { options }, noun = "cli" })
    return made[key]
  end

  for _, request in ipairs(requests) do
    local method, lease = request.method, leases[request.lease]
    if is_chosen[request] and (lease or not ON_LEASE[method]) then
      local object, is_switch = lease, method == "renews" or method == "forgets"
      if not ON_LEASE[method] then
        object = client_of(request)
      elseif request.witness then -- The lease's own client may be pinned to another member.
        local id = plans.with(lease, { path = { "id" } })
        object = add(request.time, { object = client_of(request), method = "lease", args = { id }, noun = "lease" })
      end

      local returned = request.witness and request.witness.returned
      local result = add(request.time, { object = object, method = is_switch and "auto" or method,
        waits = not is_switch, args = arguments_of(request, lease), noun = method == "grant" and "lease" or nil,
        ended = returned and returned > 0 and returned or method == "grant" and request.time + USUAL_LATENCY })
      if method == "grant" and request.lease ~= 0 then leases[request.lease] = result end
    end
  end
  return entries
end

return loads
