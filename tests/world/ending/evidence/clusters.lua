-- SPDX-License-Identifier: Apache-2.0
-- Cases for served.sh. Each has its expected verdict as a tag.
local ALONE = { member = { { peers = { 1 } }, { peers = { 2 } }, { peers = { 3 } } } }
local TOKENS = { member = { { token = "a" }, { token = "b" }, { token = "c" } } }
local UNSTARTED = { start = "none" }

---@param verdict string
---@param name string
---@param cluster table
---@param run fun(c: faultline.cluster)
local function case(verdict, name, cluster, run)
  scenario(name, { seeds = 1, tags = { verdict }, cluster = cluster, run = run })
end

---@param c faultline.cluster
---@param options? table
---@return faultline.client
local function served_client(c, options)
  c:await_healthy()
  local client = c:client(options or {})
  expect(client:put("k", "v"))
  return client
end

---@param members faultline.member[]
local function wipe(members)
  for _, m in ipairs(members) do
    m:crash()
    m:wipe()
  end
end

---@param client faultline.client
local function read_later(client)
  sleep(5*s)
  for _ = 1, 6 do client:get("k") end
end

for _, others in ipairs { "up", "down" } do
  case("split", "the first member returns empty while the others are " .. others, {}, function(c)
    local client = served_client(c)
    wipe { c[1] }
    if others == "down" then
      c[2]:crash()
      c[3]:crash()
    end
    c:bootstrap { only = { 1 }, member = { { peers = { 1 } } } }
    read_later(client)
  end)
end

case("split", "each member names only itself", UNSTARTED, function(c)
  c:declare { intends = { "several_clusters" } }
  c:bootstrap(ALONE)
  sleep(4*s)
  expect(c:client { endpoints = { 1, 2, 3 } }:put("k", "v"))
end)

case("split", "a forced restart leaves the old majority serving", {}, function(c)
  local client = served_client(c)
  sleep(2*s) -- The survivor keeps only what it knows to be committed.
  c:partition({ c[1] }, { c[2], c[3] })
  c[1]:crash()
  expect(c:force_new_cluster(c[1]))
  read_later(client)
end)

case("split", "two members are restored as a cluster each", {}, function(c)
  local client = served_client(c, { endpoints = { 1, 2 } })
  local backup = c:backup(c:await_leader())
  wipe(c:members())
  for i = 1, 2 do expect(c:restore(backup, { members = { i } })) end
  read_later(client)
end)

case("missing", "three clusters without a client", UNSTARTED, function(c)
  c:bootstrap(ALONE)
  sleep(4*s)
end)

case("missing", "three tokens, and an assertion before the workload", UNSTARTED, function(c)
  c:bootstrap(TOKENS)
  expect(c[1].alive)
  c:load { rate = 2 }
  sleep(5*s)
end)

case("waived", "three tokens, and an assertion of the outcome", UNSTARTED, function(c)
  c:bootstrap(TOKENS)
  expect(not c:client { timeout = 3*s }:put("k", "v"))
end)

case("waived", "three clusters on purpose, with a client each", UNSTARTED, function(c)
  c:declare { intends = { "several_clusters" } }
  c:bootstrap(ALONE)
  sleep(4*s)
  for i = 1, 3 do expect(c:client { endpoints = { i } }:put("k", "v")) end
end)

case("shown", "a client outlives a new bootstrap", {}, function(c)
  c:await_healthy()
  local client = c:client()
  expect(client:get("k") == nil) -- The loss of a write would need tolerance = "lossy".
  wipe(c:members())
  c:bootstrap { token = "second" }
  eventually(function() return client:put("k", "w") end)
end)

case("shown", "a client outlives a restore", {}, function(c)
  local client = served_client(c)
  local backup = c:backup(c:await_leader())
  for _, m in ipairs(c:members()) do m:crash() end
  expect(c:restore(backup, { members = { 1 } }))
  eventually(function() return client:put("k", "w") end)
end)

local SRV = { start = "none", args = "--initial-cluster= --discovery-srv=cluster.test" }
case("etcd", "the SRV records are missing", SRV, function(c)
  c:bootstrap {}
  c:client():put("k", "v")
end)

case("etcd", "the survivor gets the flag", {}, function(c)
  local client = served_client(c, { endpoints = { 1 } })
  wipe { c[2], c[3] }
  c[1]:stop()
  eventually(function() return not c[1].alive end)
  c[1]:restart { args = "--force-new-cluster" }
  sleep(5*s)
  expect(client:get("k") == "v")
end)

case("etcd", "every member always has the flag", { args = "--force-new-cluster" }, function(c)
  local client = served_client(c, { endpoints = { 1 } })
  c[1]:crash()
  c[1]:restart()
  read_later(client)
end)
