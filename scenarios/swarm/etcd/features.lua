-- Features of etcd that an operator can turn on. Each is on in one of every few boots; the costly ones least often.

local choices = require "choices"
local kit = require "toolkit"

local major, minor, patch = system_name():match "(%d+)%.(%d+)%.(%d+)"
local VERSION = major and major * 1000000 + minor * 1000 + patch or 0

---@class swarm.feature
---@field state string the evidence of its work
---@field work? fun(c: faultline.cluster, cli: faultline.client): any looks for that evidence; `cli` uses the leader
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

local WORK_TIME = 20*s

local all = {} ---@type table<string, swarm.feature>

all.tls = {
  state = "a member's expired certificate was refused, and its new one accepted",
  options = function() return { tls = true } end, faults = { "certificate" }, is_costly = true,
  work = function(c)
    local m = c:await_leader()
    m:certificate { expires = -1*s }
    local is_refused = not c:client { endpoints = m, timeout = 1*s }:get("feature")
    m:certificate()
    return is_refused and c:client { endpoints = m, timeout = 5*s }:put("feature", unique_value())
  end,
}

all.auth = {
  state = "a stranger's login was refused",
  options = function()
    return { auth = true, auth_token = choose { "simple", "jwt" }, auth_ttl = choose { 3*s, 5*min } }
  end,
  period = 4, workload = "users", sequences = { "changed_permissions", "credentials", "contended_accounts" },
  work = function(c)
    local value, err = c:client { user = "stranger", password = "secret", timeout = 3*s }:get("feature")
    return value == false and not err.unknown
  end,
}

all.auto_compaction = {
  state = "a member compacted by itself",
  options = function() return { compact_period = choose { 1*s, 3*s } } end, sequences = { "automatic_compaction" },
  work = function(_, cli)
    local revision = cli:put("feature", unique_value())
    return revision and kit.await(WORK_TIME, function()
      cli:put("feature", unique_value())
      sleep(500*ms)
      local value, err = cli:get("feature", { rev = revision })
      return value == false and err.code == "compacted"
    end)
  end,
}

all.corruption_checks = {
  state = "a member answered a check of its hash",
  options = function()
    local after_compaction = VERSION >= 3005005 and 2*s or nil
    return { initial_corrupt_check = true, corrupt_check = 3*s, compact_hash_check = after_compaction }
  end,
  period = 4, sequences = { "overlapping_maintenance" },
  work = function(c)
    local has_compared = false
    local trigger = at("before:func (*hashKVHandler).ServeHTTP", {}, function() has_compared = true end)
    kit.await(#c > 1 and WORK_TIME or 0, function() return has_compared end)
    trigger:cancel()
    return has_compared
  end,
}

all.lease_checkpoints = {
  state = "a new leader knew a lease's checkpoint",
  since = 3005000, options = function() return { lease_checkpoint = true } end,
  period = 16, is_costly = true, prepare = age_leases, workload = "old_leases",
}

all.progress_notify = {
  state = "an idle watch got a notification unasked",
  since = 3005000, options = function() return { progress_notify = 1*s } end,
  work = function(_, cli)
    local watch = cli:watch("feature/idle", { progress = true })
    local revision = watch and cli:put("feature", unique_value())
    if not revision then return false end
    local _ = watch:next { within = 3*s }
    watch:cancel()
    return watch.revision >= revision
  end,
}

-- Without it, only a restart leads to a snapshot transfer.
all.short_log = {
  state = "a member that had missed a few entries needed a snapshot",
  since = 3005014, period = 2, options = function() return { snapshot_entries = 5, catchup_entries = 2 } end,
  work = function(c, cli)
    local m, has_snapshot = c:followers()[1], false
    if not m then return false end
    m:crash()
    for _ = 1, 12 do cli:put("feature", unique_value()) end
    at("receive MsgSnap", { member = m, nth = 1 }, function() has_snapshot = true end)
    m:restart()
    c:await_healthy { within = 60*s }
    return has_snapshot
  end,
}

all.commit_interval = {
  state = "a member committed its database at another interval",
  options = function() return { commit_interval = choose { 5*ms, 2*s } } end, is_costly = true,
  work = function(c, cli)
    local has_committed = false
    at("after:syscall fdatasync /snap/db", { member = c:leader(), nth = 1 }, function() has_committed = true end)
    cli:put("feature", unique_value())
    return kit.await(WORK_TIME, function() return has_committed end)
  end,
}

-- With small socket buffers, a leader resends large entries faster than a joining member receives them.
all.quota = {
  state = "the quota refused a write",
  options = function() return { quota = 256*KiB, socket_buffer = 1*MiB } end,
  workload = "large_values", sequences = { "over_quota", "full_store" },
  work = function(_, cli)
    local _, err = cli:put("feature", ("x"):rep(256*KiB))
    eventually(function() return cli:disarm() end, { every = E })
    return err and err.code == "no space"
  end,
}

all.wal_cut = {
  state = "a member began a new segment of its WAL",
  options = function() return { socket_buffer = 1*MiB, tcp_split = 0 } end,
  period = 16, is_costly = true, prepare = nearly_fill_segment,
  workload = "large_requests",
  work = function(c, cli)
    fill_segment(cli, 6)
    local names = c:await_leader():list_files "/data/etcd/member/wal" or {}
    return #kit.filter(names, function(name) return name:find "%.wal$" end) > 1
  end,
}

local features = { VERSION = VERSION }

local OFFERED = kit.filter(choices.keys(all), function(name) return VERSION >= (all[name].since or 0) end)

---@param name string
---@return faultline.cluster_options
function features.options(name) return all[name].options() end

---@param name string
---@param has_worked any
function features.count(name, has_worked) reached(all[name].state, has_worked or false, "feature " .. name) end

-- Lets a campaign name the features that have not done their work.
function features.announce()
  for _, name in ipairs(OFFERED) do features.count(name, false) end
end

-- Makes a feature of the boot do its work, on a healthy cluster. path_seeds.lua does that for lease checkpoints.
---@param c faultline.cluster
---@param name string
function features.work(c, name)
  if VERSION < (all[name].since or 0) then return end
  note("feature " .. name)
  features.count(name, all[name].work(c, c:client { endpoints = c:await_leader(), timeout = 10*s }))
end

-- Draw the features, and add their options to `world`.
---@param world swarm.config
---@param is_short boolean
---@param planned? string the list of a boot that draws none
---@return { faults: string[], workloads: string[], sequences: string[], preparations: function[] } what they need
function features.enable(world, is_short, planned)
  local needs = { faults = {}, workloads = {}, sequences = {}, preparations = {} }
  declare_param("features", { values = { "none", table.unpack(OFFERED) }, list = true })
  local drawn = kit.filter(OFFERED, function(name)
    if planned then return kit.has(kit.split(planned), name) end
    local is_affordable = not (is_short and all[name].is_costly)
    return is_affordable and choose_evenly("feature " .. name, kit.pad({ true }, all[name].period or 8, false))
  end)

  for _, name in ipairs(choices.list("features", drawn)) do
    local feature = all[name]
    for option, value in pairs(feature.options()) do world.cluster[option] = value end
    needs.faults = kit.join(needs.faults, feature.faults or {})
    needs.sequences = kit.join(needs.sequences, feature.sequences or {})
    needs.workloads[#needs.workloads + 1] = feature.workload
    needs.preparations[#needs.preparations + 1] = feature.prepare
  end
  return needs
end

return features
