-- Features of etcd that an operator can turn on. Each is on in one of every few boots; the costly ones least often.

local new_value = require "programs.new_value"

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
---@param c faultline.cluster
local function nearly_fill_segment(c)
  local client, filler = c:client { timeout = 10*s }, ("x"):rep(1000000)
  for _ = 1, 62 do
    client:txn { compare = { { "absent", "version", ">", 0 } }, success = { { "put", "absent", filler } } }
  end
end

-- etcd checkpoints a lease's remaining time every 5 minutes, and has no flag for that interval.
---@param c faultline.cluster
local function age_leases(c)
  local client = c:client { timeout = 10*s }
  for i = 1, 4 do
    client:put("old/" .. i, new_value(), { lease = client:grant(5*min + random(20)) or nil })
    sleep(random() * s)
  end
  sleep(5*min - 4*s)
end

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

-- Draw the features, and add their options to `world`.
---@param world swarm.config
---@param is_short boolean
---@return { faults: string[], workloads: string[], sequences: string[], preparations: function[] } what they need
function features.enable(world, is_short)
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
