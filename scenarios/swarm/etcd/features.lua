-- Features of etcd that an operator can turn on. Half the seeds enable a few, because each makes a run slower.

local major, minor, patch = system_name():match "(%d+)%.(%d+)%.(%d+)"
local VERSION = major and major * 1000000 + minor * 1000 + patch or 0

---@class swarm.feature
---@field since? integer the first version with its flags, such as 3005014
---@field options fun(): faultline.cluster_options
---@field faults? string[] the faults and operations that come with it
---@field workload? string

---@type table<string, swarm.feature>
local all = {
  tls = { options = function() return { tls = true } end, faults = { "certificate" } },
  auth = {
    options = function()
      return { auth = true, auth_token = choose { "simple", "jwt" }, auth_ttl = choose { 3*s, 5*min } }
    end,
    workload = "users",
  },
  auto_compaction = { options = function() return { compact_period = choose { 1*s, 3*s } } end },
  corruption_checks = {
    options = function()
      local after_compaction = VERSION >= 3005005 and 2*s or nil
      return { initial_corrupt_check = true, corrupt_check = 3*s, compact_hash_check = after_compaction }
    end,
  },
  lease_checkpoints = { since = 3005000, options = function() return { lease_checkpoint = true } end },
  progress_notify = { since = 3005000, options = function() return { progress_notify = 1*s } end },
  short_log = { since = 3005014, options = function() return { snapshot_entries = 5, catchup_entries = 2 } end },
  commit_interval = { options = function() return { commit_interval = choose { 5*ms, 2*s } } end },
  quota = { -- With small socket buffers, a leader resends large entries faster than a joining member receives them.
    options = function() return { quota = 256*KiB, socket_buffer = 1*MiB } end,
    workload = "large_values",
  },
}

local features = {}

-- Draw the features, and add their options and faults to `world`.
---@param world swarm.config
---@param workloads string[] receives those that the features need
function features.enable(world, workloads)
  local names = {}
  for name, feature in pairs(all) do
    if VERSION >= (feature.since or 0) then names[#names + 1] = name end
  end
  declare_param("features", { values = { "none", table.unpack(names) }, list = true })
  local count = choose { 0, 0, 0, 1, 2, 3 }
  for name in param("features", count > 0 and table.concat(shuffle(names), ",", 1, count) or "none"):gmatch "[^,]+" do
    local feature = all[name]
    if feature then
      for option, value in pairs(feature.options()) do world.cluster[option] = value end
      table.move(feature.faults or {}, 1, #(feature.faults or {}), #world.kinds + 1, world.kinds)
      workloads[#workloads + 1] = feature.workload
    end
  end
end

return features
