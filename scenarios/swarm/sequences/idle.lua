-- Sequences for an idle cluster: background work, status reports and resource cleanup.

local invalid = require "workloads.invalid_requests"
local kit = require "toolkit"
local setup = require "sequences.setup"

local all = {} ---@type table<string, swarm.sequence>

-- An idle watch must advance when it requests progress.
all.idle_watch_progress = { is_quiet = true, run = function(_, c, leader, m)
  local writer, term = c:client { endpoints = leader, timeout = 5*s }, leader.term
  local watch = c:client { endpoints = m, timeout = 5*s }:watch("habit/", { ["end"] = "habit0" })
  local revision = writer:put("habit", "elsewhere")
  sleep(E)
  if watch and revision then
    watch:progress()
    sleep(E + 1*s)
    expect(watch.revision >= revision or not kit.leads(leader, term) or not m.alive or m.role == "learner",
      "a progress request advances the watch")
    watch:cancel()
  end
end }

---@type fun(swarm: swarm.state): boolean
local function has_brief_interval(swarm) return kit.has({ 50, 100 }, swarm.world.cluster.snapshot_entries) end

-- A restart must not postpone the next snapshot. The `thrift` checker verifies this.
all.snapshot_schedule_after_restart = { is_quiet = true, applies = has_brief_interval, run = function(swarm, c, _, m)
  m:crash()
  m:restart()
  sleep(2 * E)
  local writer = c:client { timeout = 5*s }
  for i = 1, 2 * swarm.world.cluster.snapshot_entries do
    writer:put("habit", tostring(i))
    sleep(100*ms)
  end
end }

-- A successful connection must reset the client's reconnect backoff.
all.backoff_reset = { is_quiet = true, run = function(_, c, _, m)
  local cli = c:client { endpoints = m, timeout = 1*min }
  cli:get("habit")
  for _, length in ipairs { 20*s, 100*ms } do
    if not m.alive then break end
    m:crash()
    sleep(length)
    m:restart()
    sleep(2 * E + 1*s) -- Let the member start serving.
    local asked, value, err = now(), cli:get("habit")
    local is_found = now() - asked < 5*s and not (value == false and err.code == "timeout")
    expect(is_found or length > 1*s or not m.alive, "the client reconnects promptly after a short outage")
  end
end }

-- A blocked watcher must not delay other watchers.
all.blocked_watcher = { is_quiet = true, run = function(_, c, _, m)
  local blocked, active = c:client { endpoints = m, timeout = 5*s }, c:client { endpoints = m, timeout = 5*s }
  local writer = c:client { timeout = 5*s }
  local held, heard = blocked:watch("habit/", { ["end"] = "habit0" }), active:watch("habit/", { ["end"] = "habit0" })
  blocked:pause()
  local value, written, received = ("v"):rep(4*KiB), 0, 0
  for i = 1, 30 do
    if writer:put("habit/" .. i, value) then written = written + 1 end
  end
  while heard and received < written and heard:next { within = E + 5*s } do received = received + 1 end
  expect(not heard or received >= written or not m.alive or m.role == "learner", "an active watcher gets every event")
  blocked:resume()
  if held then held:cancel() end
end }

-- Rejected requests must not affect the client's watches or leases.
all.invalid_requests = { is_quiet = true, run = function(_, c, _, m)
  local cli = c:client { endpoints = m, timeout = 5*s }
  local watch, lease = cli:watch("habit/", { ["end"] = "habit0" }), cli:grant(300)
  local held = lease and cli:put("habit/held", "x", { lease = lease })
  invalid.make(cli, 20)
  local revision, event = held and cli:put("habit/after", "x"), nil
  while watch and revision do
    event = watch:next { within = E + 5*s }
    if not event or event.mod_revision >= revision then break end
  end
  local is_away = not m.alive or m.role == "learner"
  expect(event or not watch or not revision or is_away, "a watch survives rejected requests")
  expect(not revision or lease:ttl() or is_away, "a lease survives rejected requests")
  if watch then watch:cancel() end
end }

-- A power loss sends no reset, so a watcher must detect it by ping and resume after the restart.
all.watch_after_power_loss = { is_quiet = true, run = function(_, c, _, m)
  local cli = c:client {
    endpoints = m, timeout = 5*s, keepalive = { every = 1*s, timeout = 1*s, least = 1*s }, reconnect = 5*s,
  }
  local watch = cli:watch("habit/silent")
  if watch and m.alive then
    m:power_off()
    sleep(random())
    m:restart()
    sleep(2 * E + 15*s)
    local written = c:client { timeout = 5*s }:put("habit/silent", "x")
    local event, err = watch:next { within = 5*s + E }
    local is_over = err and err.code == "compacted" -- The resume revision is gone.
    local is_away = not m.alive or m.role == "learner"
    expect(event or is_over or not written or is_away, "a watch resumes after a power loss")
    watch:cancel()
  end
end }

-- MsgTimeoutNow is lost during a graceful stop. Repeated stop requests must not extend the leader's deadline.
all.shutdown_deadline = { needs = "transfer", is_quiet = true, run = function(swarm, _, leader)
  local is_over = false
  at("before:send MsgTimeoutNow", { member = leader }, function()
    if is_over then return end
    swarm:set_network { loss = 1 }
    spawn(function()
      sleep(0.1*ms)
      swarm:clean_network()
    end)
  end)
  local began = now()
  while leader.alive and now() - began < 13*s + 6 * E do
    leader:stop()
    sleep(0.5*s)
  end
  is_over = true
  expect(not leader.alive, "a graceful stop meets its deadline")
  if not leader.alive then leader:restart() end
end }

-- One short client session, which may abandon its watch.
---@param c faultline.cluster
---@param m faultline.member
---@param name string
local function client_session(c, m, name)
  local cli = c:client { endpoints = m, timeout = 5*s }
  local watch, lease = cli:watch(name, { ["end"] = name .. "0", prev_kv = true }), cli:grant(random(100, 200))
  if lease then cli:put(name .. random(5), "x", { lease = lease }) end
  cli:txn { compare = { { name, "version", "=", 0 } }, success = { { "put", name, "x" } } }
  cli:range(name, name .. "0")
  if lease then lease:revoke() end
  if watch and random(2) == 1 then watch:cancel() end
  cli:disconnect()
  cli:pause() -- Prevent reconnection.
end

-- Repeating identical client sessions must not keep increasing memory use, as an uncompacted log would.
all.memory_leaks = { is_quiet = true, applies = setup.writes_to_compact, run = function(_, c, leader, m)
  local term, writer, growth = leader.term, c:client { timeout = 5*s }, {}
  local before = {}
  for round = 1, 9 do
    local began = now()
    for _ = 1, 20 do client_session(c, m, "tidy") end
    if now() - began > 3*s then break end -- This configuration is too slow.
    local revision = writer:put("tidy", "x")
    if revision then writer:compact(revision) end
    sleep(5*s)
    for _, other in ipairs(c:members()) do
      local has_grown = round > 4 and other.memory > (before[other] or other.memory)
      growth[other] = (growth[other] or 0) + (has_grown and 1 or 0)
      before[other] = other.memory
    end
  end
  for other, times in pairs(growth) do
    local is_stable = other.alive and kit.leads(leader, term) and m.alive
    expect(times < 4 or not is_stable, "finished sessions release their memory")
  end
end }

-- Every member must report the current leader and its own progress.
all.idle_status = { is_by_name = true, is_quiet = true, run = function(_, c, leader)
  local writer, term = c:client { endpoints = leader, timeout = 5*s }, leader.term
  local revision = writer:put("habit", "seen")
  sleep(E)
  for _, m in ipairs(c:members { removed = true }) do
    local status = m.alive and m.member_id and c:client { endpoints = m, timeout = 5*s }:status(m)
    if status and revision and kit.leads(leader, term) and m.term == term and m.applied >= leader.commit then
      expect(status.member_id == m.member_id and status.cluster_id == m.cluster_id, "status reports the member's ids")
      expect(status.leader == leader.member_id and status.term == term, "status reports the leader and term")
      expect(status.revision >= revision and status.applied <= m.applied, "status reports the member's progress")
    end
  end
end }

---@type fun(swarm: swarm.state): number?
local function compact_period(swarm) return swarm.world.cluster.compact_period end

-- Periodic compaction must run without further writes.
all.idle_compaction = { is_by_name = true, is_quiet = true, applies = compact_period, run = function(swarm, c, leader)
  local cli, term = c:client { timeout = 5*s }, leader.term
  local revision = cli:put("habit", "old")
  cli:put("habit", "new")
  sleep(3 * compact_period(swarm) + 2 * E)
  local value = revision and cli:get("habit", { rev = revision })
  expect(value ~= "old" or not kit.leads(leader, term), "old revisions are compacted automatically")
end }

return all
