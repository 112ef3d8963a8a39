-- Adds what only etcd has to the step catch_up of c:audit, which compares indexes and keys: all voters must agree on
-- their alarms, leases, members, accounts and hashes, and answer on their streams. Raft must use the listed members.
-- Leases expire while this module asks, so it repeats its questions, and only a complaint that lasts is a finding.
-- Accounts, hashes and health need the JSON gateway, so a boot with TLS or without the gateway leaves them out.

local api = require "etcd.api"
local audits = require "audits"
local configurations = require "etcd.configurations"

local state_audit = {}

local PATIENCE, KEY, RETRIES = 60*s, "audit", 10
local NOT_FOUND = 404 -- This version of etcd lacks the endpoint.

---@class swarm.auditee
---@field m faultline.member
---@field cli faultline.client
---@field listed? table[] its latest list of the members

---@class swarm.audit
---@field swarm swarm.state
---@field voters swarm.auditee[]
---@field has_gateway boolean
---@field health_path string
---@field has_alarm? boolean

---@param list any[]
---@return string
local function sorted_text(list)
  table.sort(list)
  return table.concat(list, " ")
end

---@param swarm swarm.state
---@param m faultline.member
---@return string? text all users with their roles, and all roles with their permissions
---@return string? exchange the last request and its reply, if that was no answer
function state_audit.accounts(swarm, m)
  local token, lines = swarm.world.cluster.auth and api.log_in(swarm.c, m, "root", "root") or nil, {}
  local exchange = {}
  for kind, field in pairs { user = "name", role = "role" } do
    local list = api.post_as(swarm.c, m, ("auth/%s/list"):format(kind), {}, token, exchange)
    if not list then return nil, exchange.text end
    for _, name in ipairs(list[kind .. "s"] or {}) do
      local details = api.post_as(swarm.c, m, ("auth/%s/get"):format(kind), { [field] = name }, token, exchange)
      if not details then return nil, exchange.text end
      table.insert(lines, ("%s %s %s"):format(kind, name, json.encode(details.roles or details.perm or {})))
    end
  end
  return sorted_text(lines)
end

-- Each of these returns a text that must be the same on all voters, or else nil and the request and reply that failed.
---@type table<string, fun(audit: swarm.audit, voter: swarm.auditee): string?, string?>
local views = {}

-- Only the quota explains an alarm: the fuzzer damages no data unnoticed, and a sequence clears the alarms it raises.
function views.alarms(audit, voter)
  local alarms, err = voter.cli:alarms()
  if not alarms then return nil, api.exchange_text("alarm list", nil, err) end
  local lines = {}
  for i, alarm in ipairs(alarms) do
    local has_quota = audit.swarm.world.cluster.quota or api.has_flag(audit.swarm.c, "quota-backend")
    expect(alarm.alarm == "no space" and has_quota, "healthy members raise no alarm")
    lines[i], audit.has_alarm = tostring(alarm.id), true
  end
  return sorted_text(lines)
end

function views.leases(_, voter)
  local ids, err = voter.cli:leases()
  if not ids then return nil, api.exchange_text("lease list", nil, err) end
  return sorted_text(ids)
end

function views.members(_, voter)
  local members, err = voter.cli:members()
  if not members then return nil, api.exchange_text("member list", nil, err) end
  local lines = {}
  for i, listed in ipairs(members) do
    lines[i] = ("%s=%s@%s%s"):format(listed.id, listed.name, listed.url, listed.learner and "(learner)" or "")
  end
  voter.listed = members
  return sorted_text(lines)
end

function views.accounts(audit, voter)
  if not audit.has_gateway then return "" end
  return state_audit.accounts(audit.swarm, voter.m)
end

function views.hashes(audit, voter)
  if not audit.has_gateway then return "" end
  local c = audit.swarm.c
  local token = audit.swarm.world.cluster.auth and api.log_in(c, voter.m, "root", "root") or nil
  local options = { body = "{}", headers = { Authorization = token } }
  local reply, err = c:http("POST", c:endpoints { voter.m } .. "/v3/maintenance/hashkv", options)
  if reply and reply.status == NOT_FOUND then return "" end
  if reply and reply.status == 200 then return ("%s after %s"):format(reply.json.hash, reply.json.compact_revision) end
  return nil, api.exchange_text("POST /v3/maintenance/hashkv {}", reply, err)
end

function views.health(audit, voter)
  if not audit.has_gateway then return "" end
  local c = audit.swarm.c
  local path = audit.has_alarm and "/livez" or audit.health_path
  local reply, err = c:http("GET", c:endpoints { voter.m } .. path)
  if reply and (reply.status == 200 or reply.status == NOT_FOUND) then return "" end
  return nil, api.exchange_text("GET " .. path, reply, err)
end

-- A corruption alarm makes the other requests fail.
local VIEW_ORDER = { "alarms", "leases", "members", "accounts", "hashes", "health" }

-- Some workloads go on writing. If the first voter's state has changed meanwhile, the other voter is asked again.
---@param audit swarm.audit
---@param name string
---@return string? complaint
---@return string? evidence
local function compare(audit, name)
  local first
  for _, voter in ipairs(audit.voters) do
    local view, exchange = views[name](audit, voter)
    first = first or view
    for _ = 1, RETRIES do
      local later = view and view ~= first and views[name](audit, audit.voters[1])
      if not later or later == first then break end
      first = later
      if view ~= first then view, exchange = views[name](audit, voter) end
    end

    if not view then
      return ("a healthy member answers a request for its %s (%s)"):format(name, voter.m.name), exchange
    end
    if view ~= first then
      local difference = ("%s has %s, but %s has %s"):format(audit.voters[1].m.name, first, voter.m.name, view)
      note(difference)
      return "members agree on their " .. name, "that " .. difference
    end
  end
end

-- A watch that is still catching up may ignore a request for progress. One that has caught up may not.
---@param audit swarm.audit
---@return string? complaint
---@return string? evidence
local function probe_watches(audit)
  local watches = {}
  for i, voter in ipairs(audit.voters) do
    local watch
    local records, err = voter.cli:range(KEY, KEY .. "0")
    if records then watch, err = voter.cli:watch(KEY .. "/idle", { rev = records.revision }) end
    if not watch then
      -- An open watch would keep its stream, and so the stream's token, beyond the token's expiry.
      for _, opened in ipairs(watches) do opened:cancel() end
      return ("a healthy member opens a watch (%s)"):format(voter.m.name), api.exchange_text("watch", nil, err)
    end
    watches[i] = watch
    watches[i]:progress()
  end
  sleep(150*ms) -- etcd serves the watches that are behind every 100 ms.

  local complaint, evidence
  local revision, err = audit.voters[1].cli:put(KEY, unique_value())
  if not revision then complaint, evidence = "a healthy member accepts a put", api.exchange_text("put", nil, err) end
  for i, watch in ipairs(watches) do
    local deadline = now() + 1*s
    while not complaint and watch.revision < revision do
      if now() > deadline then
        complaint = ("a healthy member answers a request for progress (%s)"):format(audit.voters[i].m.name)
        evidence = ("progress to revision %s, expected %d"):format(watch.revision, revision)
      end
      watch:progress()
      local _ = watch:next { within = 20*ms }
      sleep(5*ms) -- `next` returns at once if a compaction has ended the watch.
    end
    watch:cancel()
  end
  return complaint, evidence
end

---@type table<faultline.member, faultline.client> a new client would cost a handshake and a login
local clients = {}

---@param c faultline.cluster
---@param m faultline.member
---@return faultline.client
local function client_of(c, m)
  clients[m] = clients[m] or c:client { endpoints = m, timeout = 3*s, reconnect = 200*ms }
  return clients[m]
end

-- A member that was removed while it was cut off may still run.
---@param c faultline.cluster
---@return swarm.auditee[]
local function running_voters(c)
  local leader, is_voter, voters = c:leader(), {}, {}
  for _, listed in ipairs(leader and client_of(c, leader):members() or {}) do
    is_voter[listed.id] = not listed.learner
  end
  for _, m in ipairs(c:members()) do
    if m.alive and is_voter[m.member_id] and m.role ~= "learner" then
      table.insert(voters, { m = m, cli = client_of(c, m) })
    end
  end
  return voters
end

---@param audit swarm.audit
---@return string? complaint
---@return string? evidence
local function inspect(audit)
  audit.voters, audit.has_alarm = running_voters(audit.swarm.c), false
  if #audit.voters == 0 then return "a healthy cluster has a leader that lists its members" end
  audit.has_gateway = api.has_gateway(audit.swarm)
  for _, name in ipairs(VIEW_ORDER) do
    local complaint, evidence = compare(audit, name)
    if complaint then return complaint, evidence end
  end

  local first = audit.voters[1]
  local complaint, evidence = configurations.compare(audit.swarm.c, first.m, first.listed)
  if complaint then return complaint, evidence end
  if not audit.has_alarm then return probe_watches(audit) end -- Only a write makes progress visible.
end

---@param swarm swarm.state
function state_audit.run(swarm)
  local audit = {
    swarm = swarm, health_path = choose { "/health", "/health?serializable=true", "/livez", "/readyz" },
  }
  audits.run_step(swarm.c, "catch_up")
  note("audit")
  local deadline, pause = now() + PATIENCE, 100*ms
  local complaint, evidence = inspect(audit)
  while complaint and now() < deadline do
    note("the audit repeats, and expects that " .. complaint)
    sleep(pause)
    pause = math.min(2 * pause, 5*s)
    complaint, evidence = inspect(audit)
  end
  expect(not complaint, evidence and complaint .. ": found " .. evidence or complaint)
end

return state_audit
