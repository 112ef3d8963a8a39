-- Helpers for scenarios that run on the built-in model, real etcd and any driver. They rely on what
-- clients see and on roles, and keep workloads light, because a real server costs far more CPU time.
--
-- Whatever another system may rightly do otherwise belongs in a claim() block. Such a block may end at any
-- expectation, so the code after it must not depend on its completion.
local common, guarantees = {}, require "faultline.guarantees"

---etcd and its model are held to details beyond a claim's sentence, and their roles are known without polling.
---@type boolean
common.is_etcd = offers("revisions")

---Seeds per scenario.
---@type integer
common.SEEDS = common.is_etcd and 8 or 3

---The fewest members of which one may fail. A claim that is given this number does not apply to a smaller cluster.
---@type integer
common.FAULT_TOLERANT = 3

---Whether the system says that it recovers, with its data, after all members have failed at once.
---@type boolean
common.is_durable = claim("several.at-once") or checker_runs("durability") and checker_runs("progress")

---How many election timeouts a member is left without a quorum, in case it gives up or continues alone.
local OUTAGE = 20

local USUAL = { election = 1*s, heartbeat = 100*ms, pre_vote = true }

-- --server-config and --cluster set these parameters.
local asked = { election = param("election", USUAL.election), heartbeat = param("heartbeat", USUAL.heartbeat),
                pre_vote = param("pre_vote", USUAL.pre_vote) }

local deployed = deployment()

---etcd counts the election timeout in whole heartbeats.
---@return number
local function rounded_election()
  local election_us, heartbeat_us = math.floor(asked.election / us + 0.5), math.floor(asked.heartbeat / us + 0.5)
  if heartbeat_us == 0 or election_us % heartbeat_us == 0 then return asked.election end
  return (election_us - election_us % heartbeat_us) * us
end

local actual = deployed or { election = rounded_election(), heartbeat = asked.heartbeat, pre_vote = asked.pre_vote }

---Whether the members are the pods of a manifest, which `start = "none"` holds back.
---@type boolean
common.has_pods = deployed ~= nil and deployed.has_pods

---What the members run with; the shortest election timeout, if they differ.
---@type number, number, boolean
common.election, common.heartbeat, common.pre_vote = actual.election, actual.heartbeat, actual.pre_vote

---For upper bounds, which a short timeout does not lower.
---@type number
common.longest_election = deployed and deployed.E or math.max(asked.election, 1*s)

---@return number? timeout for a client that outlasts an election; nil if the default does
function common.patience()
  if not common.is_etcd then return 7*E end
  return common.longest_election > 1*s and 7 * common.longest_election or nil
end

---@param seconds number a timeout or pause that suits etcd
---@return number seconds that suit the system under test
function common.scaled(seconds) return common.is_etcd and seconds or math.max(seconds, 1) * math.max(E, 1*s) end

---@generic T
---@param value T
---@return T? value nil on a driver
function common.on_etcd(value) return common.is_etcd and value or nil end

---@param ... string further capabilities
---@return string[] needs of a scenario that applies to drivers too
function common.needs(...) return { "registers", "replication", ... } end

---Like eventually, with a sentence for the report.
---@param text string
---@param fn fun(): any
---@param options? { within: number?, every: number? }
function common.await(text, fn, options)
  options = options or {}
  local deadline, is_observed = now() + (options.within or 30 * math.max(E, common.longest_election)), fn()
  while not is_observed and now() < deadline do
    sleep(options.every or (common.is_etcd and 10*ms or E / 20))
    is_observed = fn()
  end
  expect(is_observed, text)
end

---Adds timing, TLS and authentication to a scenario's cluster options, if the parameters ask for them.
---@param options? table
---@param fewest? integer members that a deployment must have; by default 3, so that one may fail
---@return table
function common.cluster(options, fewest)
  options, fewest = options or {}, fewest or common.FAULT_TOLERANT
  if deployed and deployed.members < fewest then options.members = options.members or fewest end
  options.tls, options.auth = param("tls", false), param("auth", false)
  for name, value in pairs(asked) do
    if value ~= USUAL[name] or declare_param(name, {}) then options[name] = value end
  end
  return options
end

---Waits until every member serves, then for a random part of a second.
---@param c faultline.cluster
---@return faultline.member leader
function common.settle(c)
  c:await_healthy()
  sleep(random() * s)
  return c:await_leader()
end

---@type fun(c: faultline.cluster, member: faultline.member, timeout: number?, redirects: boolean): faultline.client
local function connect(c, member, timeout, redirects)
  local client = c:client { endpoints = { member }, timeout = timeout, reconnect = 1*s, redirects = redirects }
  expect(client:status(member), "the member accepts a connection")
  return client
end

---@param c faultline.cluster
---@param member faultline.member
---@param timeout? number
---@return faultline.client client connected to this member, which may redirect it
function common.client_of(c, member, timeout) return connect(c, member, timeout, true) end

---Writes a key with a new lease. Returns its TTL, which is shorter than `ttl` if a driver's server has only one.
---@type fun(client: faultline.client, key: string, ttl: integer): integer
function common.put_with_lease(client, key, ttl)
  local lease = client:grant(ttl)
  expect(client:put(key, "v", { lease = lease }))
  if common.is_etcd or not lease then return ttl end
  return math.min(ttl, lease:keepalive() or ttl)
end

---The endpoints of a client of all members. A claim is about the server, so it bypasses a manifest's client Service.
---@type fun(c: faultline.cluster): faultline.member[]?
function common.all(c) return deployment() and deployment().client_service and c:members() or nil end

---No other member serves this client.
---@type fun(c: faultline.cluster, member: faultline.member, timeout: number?): faultline.client
function common.pinned_to(c, member, timeout) return connect(c, member, timeout, false) end

---@param member faultline.member
function common.kill(member)
  if offers("power_loss") then guarantees.kill(member) else member:crash() end
end

---@param member faultline.member
function common.power_off(member)
  if offers("power_loss") then member:power_off() else member:crash() end
end

---For failing a whole quorum. A system that does not claim to survive such a power loss only crashes, so that this one
---weakness does not count against its other claims.
---@param member faultline.member
function common.interrupt(member)
  if claim("several.at-once") then common.power_off(member) else member:crash() end
end

---@param members faultline.member[] of which some may be running
function common.restart(members)
  for _, m in ipairs(members) do
    if not m.alive then m:restart() end
  end
end

---@param members faultline.member[]
function common.wipe(members)
  for _, m in ipairs(members) do
    if m.alive then m:crash() end
    m:wipe()
  end
end

---@type fun(c: faultline.cluster, leader: faultline.member, term: integer): boolean
function common.still_leads(c, leader, term)
  if common.is_etcd then return guarantees.still_leads(c, leader, term) end
  return leader.role == "leader"
end

---@param c faultline.cluster
---@param old faultline.member
---@param within? number
---@return faultline.member
function common.await_successor(c, old, within)
  if not common.is_etcd then
    common.await("another member becomes the leader", function() return (c:leader() or old) ~= old end,
      { within = within, every = 10*ms })
  end
  return c:await_leader { other_than = old, within = within }
end

---A write that goes to a dead leader only times out, so etcd gets short deadlines. Another system may need longer for
---any write, so its attempts overlap instead.
---@param c faultline.cluster
---@param endpoints? faultline.member[]
---@return number? seconds until a write succeeded
function common.try_to_write(c, endpoints)
  local began, elapsed = now(), nil
  local timeout = common.scaled(200*ms)
  local client = c:client { endpoints = endpoints or common.all(c), timeout = timeout, reconnect = 1*s }
  local function attempt()
    if client:put("probe", "x") then elapsed = elapsed or now() - began end
  end
  while not elapsed and now() < began + (common.is_etcd and 60*s + 10*E or 30 * timeout) do
    if common.is_etcd then attempt() else spawn(attempt) end
    for _ = 1, common.is_etcd and 1 or timeout / 4 // (10*ms) do
      if not elapsed then sleep(10*ms) end
    end
  end
  return elapsed
end

---@type fun(c: faultline.cluster, endpoints: faultline.member[]?): number
function common.time_to_write(c, endpoints)
  local elapsed = common.try_to_write(c, endpoints)
  expect(elapsed, "a write succeeds")
  return elapsed
end

---@type fun(members: faultline.member[], wanted: faultline.member): boolean
function common.includes(members, wanted)
  for _, m in ipairs(members) do
    if m == wanted then return true end
  end
  return false
end

---@param c faultline.cluster
---@param ... faultline.member
---@return boolean # whether the other members are a quorum
function common.serves_without(c, ...)
  local rest = {}
  for _, m in ipairs(c:members()) do
    if not common.includes({ ... }, m) then table.insert(rest, m) end
  end
  return c:is_quorum(rest, c:members())
end

---As many of the candidates as can fail together, in their order.
---@type fun(c: faultline.cluster, candidates: faultline.member[]): faultline.member[]
function common.minority_of(c, candidates)
  local chosen = {}
  for _, m in ipairs(candidates) do
    if common.serves_without(c, m, table.unpack(chosen)) then table.insert(chosen, m) end
  end
  return chosen
end

---A driver's own guarantee, which binds whatever it claims. Call it outside the blocks.
---@param c faultline.cluster
---@param failed faultline.member
function common.expect_failover(c, failed)
  if common.is_etcd or not offers("failover") or not common.serves_without(c, failed) then return end
  local others = c:members()
  table.remove(others, failed.id)
  expect(common.try_to_write(c, others), "the driver guarantees failover, so a majority accepts writes")
end

---Prepares data. Another system may refuse the first writes of a cluster that already serves reads.
---@type fun(client: faultline.client, key: string, value: string)
function common.put(client, key, value)
  common.await("a write succeeds", function() return client:put(key, value) end, { within = common.on_etcd(0) })
end

---Another system's reads may be stale. If its driver says otherwise, the history checker is stricter than this.
---@type fun(client: faultline.client, key: string, value: string?, text: string)
function common.expect_value(client, key, value, text)
  common.await(text, function() return client:get(key) == value end, { within = common.on_etcd(0), every = E / 4 })
end

---Gives a slow system time to answer the requests that a stopped load has left in flight.
---@param load faultline.load
function common.drain(load)
  local deadline = now() + (common.on_etcd(0) or common.scaled(3*s))
  while load.ok < load.offered and now() < deadline do sleep(E / 10) end
end

---Offers writes to members that lack a quorum, until one succeeds or the outage is over.
---@param c faultline.cluster
---@param members faultline.member[]
---@return boolean is_written
function common.writes_during_outage(c, members)
  local began, clients = now(), {}
  for i, m in ipairs(members) do clients[i] = c:client { endpoints = { m }, timeout = 2*E, reconnect = 1*s } end
  for elapsed = 0, OUTAGE, 4 do
    sleep(math.max(began + elapsed * E - now(), 0))
    for i, client in ipairs(clients) do
      if client:put("outage-" .. i, tostring(now())) then return true end
    end
  end
  return false
end

---A driver may take backups only on some of its members.
---@param c faultline.cluster
---@param sources faultline.member[] in the order in which to try them
---@return faultline.backup|false
function common.back_up(c, sources)
  local backup = false
  for _, m in ipairs(sources) do backup = backup or c:backup(m) end
  return backup
end

---Writes new keys one after another, until `stop`. Without revisions, they show what a recovery has kept.
---@param c faultline.cluster
---@param member faultline.member
---@return { keys: string[], stop: fun() } writer with the keys that were acknowledged
function common.writer(c, member)
  local keys, is_stopped, client = {}, false, common.client_of(c, member, common.scaled(1*s))
  spawn(function()
    for i = 1, 40 do
      if is_stopped then return end
      if client:put("written-" .. i, "v") then keys[#keys + 1] = "written-" .. i end
      sleep(common.scaled(1*s) / 5)
    end
  end)
  return { keys = keys, stop = function() is_stopped = true end }
end

---@param client faultline.client
---@param key string
---@return number time at which the key was first seen to be gone
function common.await_deletion(client, key)
  common.await("the lease expires", function() return client:get(key) == nil end,
    { within = 60*s + 10 * E, every = 200*ms })
  return now()
end

return common
