-- The scenarios of etcd.sh.

local function etcdctl(c, ...)
  local result = c:exec { "etcdctl", ... }
  expect(result.status == 0, result.stderr)
  return result.stdout
end

scenario "a panic beside a harmless disk setting" { -- etcd#21966
  seeds = 3,
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    c:followers()[1]:disk { full = 1024*MiB }
    leader:disk { error = { write = 1*ppm } }
    leader:disk { error = { write = 0 } }
    local client = c:client { endpoints = leader, timeout = 1*s }
    sleep(5.2*s)
    spawn(function() c:remove_member(leader) end)
    eventually(function() return not client:status(leader) end, { every = 1*ms })
  end,
}

scenario "a follower returns without its directory" {
  seeds = 1, intends = { "refused_start" },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    m:crash()
    m:wipe()
    c:start(m)
    eventually(function() return not m.alive end)
  end,
}

scenario "a member becomes unreachable" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    c[1]:crash()
    c[1]:restart { args = "--listen-client-urls http://127.0.0.1:2379" }
  end,
}

scenario "a tool enables authentication" {
  seeds = 1, cluster = { members = 1, args = "--bcrypt-cost=4" },
  run = function(c)
    c:await_healthy()
    etcdctl(c, "user", "add", "root:example")
    etcdctl(c, "user", "grant-role", "root", "root")
    etcdctl(c, "auth", "enable")
  end,
}

scenario "tools run beside a lease bug" {
  seeds = 3,
  run = function(c)
    c:await_healthy()
    spawn(function() local _ = c:exec({ "etcdctl", "watch", "other" }, { within = 10*s }) end)
    etcdctl(c, "--command-timeout", "3s", "put", "other", "v")
    local old, other = c:leader(), c:followers()[1]
    old:pause()
    c:await_leader { other_than = old }
    c:isolate(old)
    old:resume()
    sleep(200*ms)
    local lease = c:client { endpoints = other }:grant(60*s)
    c:client { endpoints = old, timeout = 500*ms }:lease(lease.id):keepalive()
  end,
}

scenario "tools change what they name" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local client = c:client()
    local lease = client:grant(60*s)
    for _, key in ipairs { "a", "b/1", "c1", "z" } do expect(client:put(key, "ours")) end
    expect(client:put("leased", "ours", { lease = lease }))
    client:watch("\0", { ["end"] = "\0" })
    etcdctl(c, "put", "--", "a", "-1")
    etcdctl(c, "del", "--prefix", "b/")
    etcdctl(c, "del", "c0", "c2")
    etcdctl(c, "del", "y", "--from-key")
    etcdctl(c, "lease", "revoke", ("%x"):format(lease.id))
    local _ = c:exec({ "etcdctl", "lock", "door" }, { within = 1*s })
    expect(client:get("a") == "-1" and client:get("leased") == nil and client:get("z") == nil)
  end,
}

scenario "a large store converges" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local client = c:client()
    for i = 1, 3 do expect(client:put("k" .. i, ("x"):rep(100000))) end
    sleep(1*s)
    c:await_converged { within = 3*s }
    local before = c[1].store_hash
    expect(client:put("k", "v"))
    expect(c[1].store_hash ~= before or c[1].revision == 4)
    sleep(5*s)
    expect(c[1].store_hash and c[1].store_hash ~= before and c[1].store_hash == c[2].store_hash)
  end,
}

scenario "members are added and removed" {
  seeds = 1, cluster = { members = 4 },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local running, stopped = table.unpack(c:followers())
    local learner = c:add_member { learner = true }
    eventually(function() return learner.role == "learner" end)
    expect(c:remove_member(running))
    eventually(function() return running.exit == "removed" end)
    stopped:stop()
    eventually(function() return not stopped.alive end)
    expect(c:remove_member(stopped))
    stopped:restart()
    eventually(function() return stopped.exit == "removed" end)
  end,
}

scenario "a removed member is never told" {
  seeds = 1, cluster = { members = 4 },
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local deaf, crashed = table.unpack(c:followers())
    c:isolate(deaf)
    deaf:pause()
    expect(c:remove_member(deaf))
    crashed:crash()
    expect(c:remove_member(crashed))
    at("role:follower", { member = crashed }, function() expect(false, "healing restarted a removed member") end)
  end,
}

scenario "a member is stopped while it is removed" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    sleep(5.2*s)
    c:isolate(m)
    eventually(function() return (c:remove_member(m)) end, { within = 30*s })
    m:stop()
    eventually(function() return not m.alive end, { within = 30*s })
  end,
}

-- When its disk resumes, an old leader of 3.7 acknowledges the new term before its own queued entries leave.
scenario "a deposed leader sends entries that were replaced" {
  seeds = 2,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local client = c:client { endpoints = old, timeout = 1*s }
    expect(client:put("k", 0))
    old:disk { stall = 4*s }
    for i = 1, 20 do
      spawn(function() client:put("k", i) end)
      sleep(10*ms)
    end
    sleep(5*s)
  end,
}
