-- SPDX-License-Identifier: Apache-2.0
-- etcd's disaster recovery with its own tools, and mistakes that look like it but lose data.

---@param c cluster
---@param m member
---@param script string
local function shell(c, m, script)
  local result = c:exec({ "sh", "-c", script }, { on = m })
  expect(result.status == 0, result.stderr)
end

---Saves a backup on each member, writes once more, and stops them.
---@param c cluster
local function back_up(c)
  c:await_healthy()
  expect(c:client():put("k", "saved"))
  c:await_converged()
  for _, m in ipairs(c:members()) do shell(c, m, "etcdctl snapshot save /data/backup.db") end
  expect(c:client():put("k", "later"))
  for _, m in ipairs(c:members()) do m:stop() end
  for _, m in ipairs(c:members()) do eventually(function() return not m.alive end) end
end

---@param c cluster
---@param m member
---@param options string
local function restore(c, m, options)
  local peers = {}
  for i, other in ipairs(c:members()) do peers[i] = ("%s=http://%s:2380"):format(other.name, other.name) end
  shell(c, m, ("$(command -v etcdutl || echo etcdctl) snapshot restore /data/backup.db --data-dir /data/restored " ..
    "--name %s --initial-cluster %s --initial-advertise-peer-urls http://%s:2380 %s"):format(m.name,
    table.concat(peers, ","), m.name, options))
end

---@param c cluster
local function use(c)
  c:await_healthy()
  expect(c:client():get("k") == "saved")
  expect(c:client():put("k", "new"))
end

scenario "holds: three members under load start on new folders, and survive a restart" {
  run = function(c)
    c:load { clients = 1 }
    back_up(c)
    for _, m in ipairs(c:members()) do restore(c, m, "--initial-cluster-token restored") end
    for _, m in ipairs(c:members()) do m:restart { args = "--data-dir /data/restored" } end
    use(c)
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
  end,
}

scenario "holds: the restored folder replaces the old one" {
  cluster = { members = 1 },
  run = function(c)
    back_up(c)
    restore(c, c[1], "")
    shell(c, c[1], "mv /data/etcd /data/old && mv /data/restored /data/etcd")
    c[1]:restart()
    use(c)
  end,
}

scenario "violated: the member starts on an empty folder instead" {
  cluster = { members = 1 },
  run = function(c)
    back_up(c)
    restore(c, c[1], "")
    c[1]:restart { args = "--data-dir=/data/misspelt" }
    c:await_healthy()
  end,
}

scenario "violated: the restored cluster goes back to a copy of its first folder" {
  cluster = { members = 1 },
  run = function(c)
    back_up(c)
    restore(c, c[1], "")
    shell(c, c[1], "cp -r /data/restored /data/copy")
    c[1]:restart { args = "--data-dir=/data/restored" }
    use(c)
    c[1]:crash()
    c[1]:restart { args = "--data-dir=/data/copy" }
    c:await_healthy()
  end,
}

scenario "violated: one member is restored alone, and the old cluster goes on beside it" {
  run = function(c)
    back_up(c)
    shell(c, c[1], "$(command -v etcdutl || echo etcdctl) snapshot restore /data/backup.db " ..
      "--data-dir /data/restored --name m1 --initial-cluster m1=http://m1:2380 " ..
      "--initial-advertise-peer-urls http://m1:2380")
    c[1]:restart { args = "--data-dir=/data/restored" }
    local client = c:client()
    eventually(function() return client:put("k", "new") end)
    c[2]:restart()
    c[3]:restart()
    sleep(5)
    c[1]:pause()
    eventually(function() return client:get("k") end)
  end,
}
