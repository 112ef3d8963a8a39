-- Features of etcd that an operator can turn on. Each is on in one of every few boots; the costly ones least often.

local stage = require "programs.stage"

local major, minor, patch = system_name():match "(%d+)%.(%d+)%.(%d+)"
local VERSION = major and major * 1000000 + minor * 1000 + patch or 0

---@class swarm.feature
---@field since? integer the first version with its flags, such as 3005014
---@field period? integer one of so many boots has it; default 8
---@field is_costly? boolean only long seeds draw it
---@field sequences? string[] those that test it
---@field options fun(): faultline.cluster_options
---@field faults? string[] the faults and operations that come with it
---@field workload? string
---@field prepare? fun(c: faultline.cluster) a step of the boot

-- etcd begins a new WAL segment after 64 MB. A transaction whose guard fails fills the log, but not the store.
---@param client faultline.client
---@param megabytes integer
local function fill_segment(client, megabytes)
  local filler = ("x"):rep(1000000)
  for _ = 1, megabytes do
    client:txn { compare = { { "absent", "version", ">", 0 } }, success = { { "put", "absent", filler } } }
  end
end

---@param c faultline.cluster
local function nearly_fill_segment(c) fill_segment(c:client { timeout = 10*s }, 62) end

-- etcd checkpoints a lease's remaining time every 5 minutes, and has no flag for that interval.
---@param c faultline.cluster
local function age_leases(c)
  local client = c:client { timeout = 10*s }
  for i = 1, 4 do
    client:put("old/" .. i, unique_value(), { lease = client:grant(5*min + random(20)) or nil })
    sleep(random() * s)
  end
  sleep(5*min - 4*s)
end

-- --- evidence of their work ---

local WORK_TIME = 20*s

---@type table<string, fun(c: faultline.cluster, cli: faultline.client): any> `cli` uses the leader
local works = {}

function works.tls(c)
  local m = c:await_leader()
  m:certificate { expires = -1*s }
  local is_refused = not c:client { endpoints = m, timeout = 1*s }:get("feature")
  m:certificate()
  return is_refused and c:client { endpoints = m, timeout = 5*s }:put("feature", unique_value())
end

function works.auth(c)
  local value, err = c:client { user = "stranger", password = "secret", timeout = 3*s }:get("feature")
  return value == false and not err.unknown
end

function works.auto_compaction(_, cli)
  local revision = cli:put("feature", unique_value())
  return revision and stage.await(WORK_TIME, function()
    cli:put("feature", unique_value())
    sleep(500*ms)
    local value, err = cli:get("feature", { rev = revision })
    return value == false and err.code == "compacted"
  end)
end

function works.corruption_checks(c)
  local has_compared = false
  local trigger = at("before:func (*hashKVHandler).ServeHTTP", {}, function() has_compared = true end)
  stage.await(#c > 1 and WORK_TIME or 0, function() return has_compared end)
  trigger:cancel()
  return has_compared
end

function works.progress_notify(_, cli)
  local watch = cli:watch("feature/idle", { progress = true })
  local revision = watch and cli:put("feature", unique_value())
  if not revision then return false end
  local _ = watch:next { within = 3*s }
  watch:cancel()
  return watch.revision >= revision
end

function works.short_log(c, cli)
  local m, has_snapshot = c:followers()[1], false
  if not m then return false end
  m:crash()
  for _ = 1, 12 do cli:put("feature", unique_value()) end
  at("receive MsgSnap", { member = m, nth = 1 }, function() has_snapshot = true end)
  m:restart()
  c:await_healthy { within = 60*s }
  return has_snapshot
end

function works.commit_interval(c, cli)
  local has_committed = false
  at("after:syscall fdatasync /snap/db", { member = c:leader(), nth = 1 }, function() has_committed = true end)
  cli:put("feature", unique_value())
  return stage.await(WORK_TIME, function() return has_committed end)
end

function works.quota(_, cli)
  local _, err = cli:put("feature", ("x"):rep(256*KiB))
  eventually(function() return cli:disarm() end, { every = E })
  return err and err.code == "no space"
end

function works.wal_cut(c, cli)
  fill_segment(cli, 6)
  local segment_count = 0
  for _, name in ipairs(c:await_leader():list_files "/data/etcd/member/wal" or {}) do
    if name:find "%.wal$" then segment_count = segment_count + 1 end
  end
  return segment_count > 1
end

local STATES = {
  tls = "a member's expired certificate was refused, and its new one accepted",
  auth = "a stranger's login was refused",
  auto_compaction = "a member compacted by itself",
  corruption_checks = "a member answered a check of its hash",
  lease_checkpoints = "a new leader knew a lease's checkpoint",
  progress_notify = "an idle watch got a notification unasked",
  short_log = "a member that had missed a few entries needed a snapshot",
  commit_interval = "a member committed its database at another interval",
  quota = "the quota refused a write",
  wal_cut = "a member began a new segment of its WAL",
}

---@type table<string, swarm.feature>
local all = {
  tls = { options = function() return { tls = true } end, faults = { "certificate" }, is_costly = true },
  auth = {
    options = function()
      return { auth = true, auth_token = choose { "simple", "jwt" }, auth_ttl = choose { 3*s, 5*min } }
    end,
    period = 4, workload = "users", sequences = { "changed_permissions", "credentials", "contended_accounts" },
  },
  auto_compaction = {
    options = function() return { compact_period = choose { 1*s, 3*s } } end, sequences = { "automatic_compaction" },
  },
  corruption_checks = {
    options = function()
      local after_compaction = VERSION >= 3005005 and 2*s or nil
      return { initial_corrupt_check = true, corrupt_check = 3*s, compact_hash_check = after_compaction }
    end,
    period = 4, sequences = { "overlapping_maintenance" },
  },
  lease_checkpoints = {
    since = 3005000, options = function() return { lease_checkpoint = true } end,
    period = 16, is_costly = true, prepare = age_leases, workload = "old_leases",
  },
  progress_notify = { since = 3005000, options = function() return { progress_notify = 1*s } end },
  short_log = { -- Without it, only a restart leads to a snapshot transfer.
    since = 3005014, period = 2, options = function() return { snapshot_entries = 5, catchup_entries = 2 } end,
  },
  commit_interval = { options = function() return { commit_interval = choose { 5*ms, 2*s } } end, is_costly = true },
  quota = { -- With small socket buffers, a leader resends large entries faster than a joining member receives them.
    options = function() return { quota = 256*KiB, socket_buffer = 1*MiB } end,
    workload = "large_values", sequences = { "over_quota", "full_store" },
  },
  wal_cut = {
    options = function() return { socket_buffer = 1*MiB, tcp_split = 0 } end,
    period = 16, is_costly = true, prepare = nearly_fill_segment,
    workload = "large_requests",
  },
}

local features = { VERSION = VERSION }

---@param name string
---@return faultline.cluster_options
function features.options(name) return all[name].options() end

---@param name string
---@param has_worked any
function features.count(name, has_worked) reached(STATES[name], has_worked or false, "feature " .. name) end

-- Lets a campaign name the features that have not done their work.
function features.announce()
  for name, feature in pairs(all) do
    if VERSION >= (feature.since or 0) then features.count(name, false) end
  end
end

-- Makes a feature of the boot do its work, on a healthy cluster. path_seeds.lua does that for lease checkpoints.
---@param c faultline.cluster
---@param name string
function features.work(c, name)
  if VERSION < (all[name].since or 0) then return end
  note("feature " .. name)
  features.count(name, works[name](c, c:client { endpoints = c:await_leader(), timeout = 10*s }))
end

-- Draw the features, and add their options to `world`.
---@param world swarm.config
---@param is_short boolean
---@param planned? string the list of a boot that draws none
---@return { faults: string[], workloads: string[], sequences: string[], preparations: function[] } what they need
function features.enable(world, is_short, planned)
  local needs = { faults = {}, workloads = {}, sequences = {}, preparations = {} }
  local names = {}
  for name, feature in pairs(all) do
    if VERSION >= (feature.since or 0) then names[#names + 1] = name end
  end
  declare_param("features", { values = { "none", table.unpack(names) }, list = true })
  local drawn = {}
  for _, name in ipairs(names) do
    local turns = { true }
    for i = 2, all[name].period or 8 do turns[i] = false end
    local is_affordable = not (is_short and all[name].is_costly)
    if is_affordable and choose_evenly("feature " .. name, turns) then drawn[#drawn + 1] = name end
  end
  if planned then
    drawn = {}
    for _, name in ipairs(names) do
      if ("," .. planned .. ","):find("," .. name .. ",", 1, true) then table.insert(drawn, name) end
    end
  end
  for name in param("features", #drawn > 0 and table.concat(drawn, ",") or "none"):gmatch "[^,]+" do
    local feature = all[name]
    if feature then
      for option, value in pairs(feature.options()) do world.cluster[option] = value end
      table.move(feature.faults or {}, 1, #(feature.faults or {}), #needs.faults + 1, needs.faults)
      table.move(feature.sequences or {}, 1, #(feature.sequences or {}), #needs.sequences + 1, needs.sequences)
      needs.workloads[#needs.workloads + 1] = feature.workload
      needs.preparations[#needs.preparations + 1] = feature.prepare
    end
  end
  return needs
end

return features
