-- Steps that several reproductions share.
local common = {}

---Isolates a follower until it needs a snapshot. etcd keeps 5,000 entries in memory for
---slow followers, but not across a restart. The cluster needs a small `snapshot_entries`.
---@param c faultline.cluster
---@param follower faultline.member
function common.leave_behind(c, follower)
  c:isolate(follower)
  common.compact_logs(c, follower)
end

---Drops the entries that the unreachable members need from the logs of the others.
---@param c faultline.cluster
---@param follower? faultline.member one that runs
function common.compact_logs(c, follower)
  local client = c:client { endpoints = c:leader() }
  for i = 1, 12 do client:put("filler", i) end
  sleep(200*ms)
  for _, m in ipairs(c:members()) do
    if m ~= follower and m.alive then
      m:crash()
      m:restart()
    end
  end
  c:await_leader()
end

---@param c faultline.cluster
---@param follower faultline.member
function common.force_snapshot(c, follower)
  common.leave_behind(c, follower)
  c:heal()
  c:await_healthy()
end

---Compacts a single member at a deletion, and crashes it at a random sync of its database.
---The member needs a compaction batch limit of 2.
---@param c faultline.cluster
---@return integer revision of the deletion of key "a"
function common.crash_in_compaction(c)
  local client = c:client { timeout = 2*s }
  for i = 1, choose { 1, 3 } do client:put("a", i) end -- The deletion completes a batch.
  local revision = client:delete("a")
  sleep(200*ms)
  local is_armed = true
  at("after:syscall fdatasync /snap/db", { nth = random(3, 7) }, function(m)
    if is_armed then m:crash() end
  end)
  client:compact(revision)
  sleep(500*ms)
  is_armed = false
  if not c[1].alive then c[1]:restart() end
  return revision
end

---@param c faultline.cluster
---@param access "read"|"write"|"readwrite"
---@param key string
---@return faultline.client client of a new user who has this permission alone
function common.user(c, access, key)
  local root = c:client()
  expect(root:add_user("user", "secret") and root:add_role("app") and root:grant_role("user", "app"))
  expect(root:grant_permission("app", access, key))
  return c:client { user = "user", password = "secret" }
end

---A member that was added earlier would otherwise start with the list of that moment.
---@param c faultline.cluster
---@return string argument
function common.initial_cluster(c)
  local peers = {}
  for i, m in ipairs(c:members()) do peers[i] = ("%s=http://%s:2380"):format(m.name, m.name) end
  return "--initial-cluster " .. table.concat(peers, ",")
end

return common
