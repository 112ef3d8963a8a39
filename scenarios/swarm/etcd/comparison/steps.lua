-- The steps of comparison.lua for etcd: five in six are one call, and the others a situation or an audit.

local api = require "etcd.api"
local audit = require "etcd.comparison.audit"
local calls = require "etcd.comparison.calls"
local choices = require "choices"
local cluster = require "etcd.comparison.cluster"
local situations = require "etcd.comparison.situations"

local SHORT_TOKEN_TTL = 10*s

-- Both builds must get the same flags.
local oldest_version = math.maxinteger
for _, name in ipairs(compared_systems() or {}) do
  local major, minor, patch = name:match "(%d+)%.(%d+)%.(%d+)"
  oldest_version = math.min(oldest_version, major and major * 1000000 + minor * 1000 + patch or 0)
end

---@return faultline.cluster_options
local function draw_options()
  local options = {
    members = choices.evenly("members", { 1, 1, 3, 3, 3, 3, 5 }), tcp_split = 0, args = { "--bcrypt-cost=4" },
    pre_vote = choices.evenly("pre_vote", { true, true, true, false }),
    strict_reconfig = choices.evenly("strict_reconfig", { true, true, true, true, false }),
    initial_corrupt_check = choices.evenly("initial_corrupt_check", { false, false, true }) or nil,
    quota = choices.evenly("quota", { false, false, true }) and 1*MiB or nil,
    compaction_batch = choices.evenly("small_compactions", { false, false, true }) and 2 or nil,
  }
  if choices.evenly("auth", { true, true, false }) then
    options.auth, options.auth_token = true, choices.evenly("auth_token", { "simple", "jwt" })
    options.auth_ttl = choices.evenly("auth_ttl", { 8*hour, 8*hour, SHORT_TOKEN_TTL })
  end
  if choices.evenly("short_log", { false, oldest_version >= 3005014 }) then
    options.snapshot_entries, options.catchup_entries = 5, 2
  end
  options.lease_checkpoint = choices.evenly("lease_checkpoints", { false, false, oldest_version >= 3005000 }) or nil
  if choices.evenly("small_transactions", { false, false, false, true }) then
    table.insert(options.args, "--max-txn-ops=3")
  end
  return options
end

-- Generated requests meet many of etcd's own bugs, which both builds have. Only crashes remain findings by themselves.
local checks = {}
for name in ([[election vote persisted append-only log-matching completeness monotone commit store history durability
               lease lock watch bootstrap progress configuration removed survival permission]]):gmatch "%S+" do
  checks[name] = false
end

local system = { step_count = 150, cluster = draw_options(), checks = checks, tolerance = "exceeded" }

local WEIGHTS = {
  watch = 8, probe = 3, bulk = 2, large = 1, lose = 3, restart = 3, new_leader = 1, wait = 1, lag = 5, impatient = 2,
  join = 2, audit = 3, switch_auth = 1, recover = 1,
}
local RARE_STEPS = {}
for name, weight in pairs(WEIGHTS) do
  for _ = 1, weight * choose(weight > 1 and { 1, 1, 2 } or { 0, 1, 1 }) do
    table.insert(RARE_STEPS, situations[name] or audit.run)
  end
end

local function populate()
  local function admin(path, body) cluster.admin(cluster.leader, path, body) end
  for i, name in ipairs(calls.USERS) do
    local range = choose { { "a", "z" }, { "a", "c" }, { "b" }, { "\0", "\0" }, { "b", "\0" } }
    local permission = {
      permType = choose { "READ", "WRITE", "READWRITE", "READWRITE" },
      key = api.base64(range[1]), range_end = range[2] and api.base64(range[2]),
    }
    admin("auth/role/add", { name = name })
    admin("auth/user/add", { name = name, password = cluster.PASSWORD })
    admin("auth/user/grant", { user = name, role = name })
    admin("auth/role/grant", { name = name, perm = permission })
    admin("lease/grant", { ID = i, TTL = 72000 })
  end
  cluster.read_leases()
  sleep(10*ms)
end

---@param c faultline.cluster
---@return boolean can_continue
function system.begin(c)
  cluster.c, cluster.options, cluster.has_auth = c, system.cluster, system.cluster.auth
  c:await_healthy()
  if not api.has_gateway { c = c } then error("the comparison needs etcd's JSON gateway, without TLS", 0) end

  for i, m in ipairs(c:members()) do cluster.nodes[i] = { m = m, state = "up" } end
  cluster.settle()
  cluster.read_members()
  cluster.settle(cluster.nodes[1])
  populate()
  return not cluster.is_stuck
end

-- An alarm, a lost member or disabled authentication lasts for some dozen steps.
---@return function
local function draw_step()
  local turn = random(60)
  if turn <= 5 and cluster.has_alarm then return situations.disarm end
  if turn > 57 and cluster.options.auth and not cluster.has_auth then return situations.switch_auth end
  if turn // 2 == 10 and #cluster.where(cluster.is_up) < #cluster.nodes then return situations.repair end
  if random(6) == 1 then return choose(RARE_STEPS) end
  return function() calls.send(choose(calls.ALL)) end
end

---@return boolean can_continue
function system.step()
  draw_step()()

  if cluster.brief_steps then cluster.brief_steps = cluster.brief_steps - 1 end
  if cluster.brief_steps == 0 then cluster.await_expiry() end
  if cluster.was_slow and cluster.options.auth_ttl == SHORT_TOKEN_TTL then -- Then every token has certainly expired.
    cluster.await_expiry()
    sleep(SHORT_TOKEN_TTL + 2*s)
  end
  if cluster.was_slow then cluster.has_new_token = {} end
  cluster.was_slow = false
  return not cluster.is_stuck
end

function system.finish()
  situations.repair()
  cluster.await_expiry()
  sleep(8*s) -- Abandoned requests time out.
  audit.run()
end

return system
