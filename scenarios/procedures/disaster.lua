-- Recovery from a lost majority. If a fault interrupts either procedure, the trial repeats it.
local common = require "common"

local TTL = 3*s

---A survivor keeps only what it knows to be committed, and the core takes up to a second to sync that knowledge.
---@param c faultline.cluster
local function begin(c)
  local client = common.begin(c)
  if offers("revisions") then expect(client:put("leased", unique_value "v", { lease = assert(client:grant(TTL)) })) end
  if offers("model") then sleep(1*s) end
end

---The checkers trust the first contents of a new cluster, so the scenario's own expectations must count in a trial.
---@param c faultline.cluster
local function finish(c)
  common.write(common.client(c), "during", 1)
  common.finish(c)
  local client = common.client(c)
  local function is_kept(key) return client:get(key) == common.values[key] end
  eventually(function() return is_kept("old1") and is_kept("old2") end, { every = E / 5 })
  if offers("revisions") then eventually(function() return client:get("leased") == nil end, { every = E }) end
end

scenario "a backup is restored" {
  seeds = 1, needs = { "backup" }, checks = { expect = true }, cluster = { members = 1 },
  run = function(c)
    begin(c)
    local backup = c:backup(c[1])
    common.destroy(c:members())
    c:explore()
    c:restore(backup)
    finish(c)
  end,
}

scenario "a survivor is forced into a new cluster" {
  seeds = 1, needs = { "force" }, checks = { expect = true },
  run = function(c)
    begin(c)
    local survivor = c:leader()
    common.destroy(c:followers())
    survivor:crash()
    c:explore()
    c:force_new_cluster(survivor)
    finish(c)
  end,
}
