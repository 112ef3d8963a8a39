-- Rolling changes between adjacent minor versions of etcd. Members start on the older one:
--   faultline run servers/upgrade.lua --server etcd@3.6.14 --server-binary new=etcd@3.7.1

---@param c faultline.cluster
---@param binary string
---@return string version such as "3.6.14"
local function version_of(c, binary) return c:exec({ binary, "--version" }).stdout:match("etcd Version: (%S+)") end

---@param c faultline.cluster
---@param binary string
local function roll(c, binary)
  for _, m in ipairs(shuffle(c:members())) do
    m:stop()
    eventually(function() return not m.alive end, { within = 30*s })
    m:restart { binary = binary }
    c:await_healthy { within = 30*s }
  end
  sleep(9*s) -- The leader reviews the cluster's version every 4 s.
  local status = c:exec { "etcdctl", "endpoint", "status", "--write-out=json" }
  local _, count = status.stdout:gsub('"version":"' .. version_of(c, binary):gsub("%p", "%%%0") .. '"', "")
  expect(count == #c:members(), "every member runs " .. binary)
  expect(c:client():put("version", unique_value()))
end

---@param c faultline.cluster
local function upgrade(c)
  c:await_healthy()
  c:load { clients = 2, rate = 2, keys = 4, timeout = 3*s, mix = { put = 3, get = 3, txn = 1, delete = 1 } }
  roll(c, "new")
end

local NEEDS = { "processes", "etcd" }
local CLUSTER = { snapshot_entries = 20, tls = param("tls", false), auth = param("auth", false) }

scenario "a rolling upgrade under load" { needs = NEEDS, seeds = 3, cluster = CLUSTER, run = upgrade }

scenario "an older binary refuses upgraded data" {
  needs = NEEDS, seeds = 3, cluster = CLUSTER,
  run = function(c)
    upgrade(c)
    c[1]:crash()
    c[1]:restart { binary = "etcd" }
    eventually(function() return not c[1].alive end, { within = 10*s })
    expect(c[1].exit:find("^bootstrap"), c[1].exit)
    c[1]:restart { binary = "new" }
  end,
}

-- `etcdctl downgrade` exists since 3.6. From 3.5 to 3.4, pass --param downgrade=false.
if not param("downgrade", true) then return end

scenario "a rolling downgrade under load" {
  needs = NEEDS, seeds = 3, cluster = CLUSTER,
  run = function(c)
    upgrade(c)
    local result = c:exec { "etcdctl", "downgrade", "enable", version_of(c, "etcd"):match("^%d+%.%d+") }
    expect(result.status == 0, result.stderr)
    sleep(9*s) -- The members rewrite their data for the older version.
    roll(c, "etcd")
  end,
}
