-- The scenarios of others.sh.

local security = { members = 1, client_tls = param("tls", false), auth = param("auth", false) }

local function etcdctl(c, words, options)
  local result = c:exec({ "etcdctl", table.unpack(words) }, options)
  expect(result.status == 0, result.stderr)
  return result.stdout
end

local function post(c, path, body)
  local response = assert(c:http("POST", "http://m1:2379/v3/" .. path, { json = body, timeout = 8*s }))
  expect(response.status == 200, response.body)
  return response.json
end

local function proxy(c, within)
  spawn(function()
    local _ = c:exec({ "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
             "--data-dir=/tmp/proxy" }, { on = c[1], within = within })
  end)
  return c:client { endpoints = "m1:23790", reconnect = 1*s }
end

-- The member loses its last write, which only `write` has been told of.
local function lose(c, write)
  c:await_healthy()
  sleep(1*s)
  c[1]:crash()
  local image = c[1]:image()
  c[1]:restart()
  c:await_healthy()
  write()
  c[1]:crash()
  c[1]:restart { image = image }
end

scenario "programs that change nothing" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    post(c, "kv/range", { key = "aw==" })
    etcdctl(c, { "version" })
    etcdctl(c, { "snapshot", "save", "/data/backup.db" }, { on = c[1] })
    expect(c:http("GET", "http://m1:2380/version"))
    c:app { "sleep", "100" }
    expect(c:client():put("k", "v"))
  end,
}

scenario "etcdctl is a checked workload" {
  seeds = 1, cluster = security,
  run = function(c)
    c:await_healthy()
    local client = c:client()
    local lease = client:grant(60*s)
    expect(client:put("leased", "ours", { lease = lease }))
    c:app { "etcdctl", "watch", "--prefix", "--prev-kv", "" }
    client:watch("\0", { ["end"] = "\0" })
    etcdctl(c, { "put", "a", "1" })
    etcdctl(c, { "txn" }, { input = 'value("a") = "1"\n\nput b 2\ndel a\n\nget a\n\n' })
    etcdctl(c, { "lease", "revoke", ("%x"):format(lease.id) })
    for _ = 1, 2 do spawn(function() local _ = c:exec({ "etcdctl", "lock", "door" }, { within = 1*s }) end) end
    sleep(1.5*s)
    expect(client:get("b") == "2" and client:get("leased") == nil)
  end,
}

scenario "a write of etcdctl is lost" {
  seeds = 1, cluster = security,
  run = function(c) lose(c, function() etcdctl(c, { "put", "k", "v" }) end) end,
}

scenario "a write through the gateway is lost" {
  seeds = 1, cluster = { members = 1 },
  run = function(c) lose(c, function() post(c, "kv/put", { key = "aw==", value = "dg==" }) end) end,
}

scenario "etcdctl changes members and users" {
  seeds = 1, cluster = { members = 3, auth = true },
  run = function(c)
    c:await_healthy()
    etcdctl(c, { "user", "add", "ada:secret" })
    etcdctl(c, { "role", "add", "app" })
    etcdctl(c, { "user", "grant-role", "ada", "app" })
    etcdctl(c, { "role", "grant-permission", "app", "write", "app/", "--prefix" })
    local ada = c:client { user = "ada", password = "secret" }
    expect(ada:put("app/k", "v") and ada:get("app/k") == false)
    etcdctl(c, { "role", "revoke-permission", "app", "app/", "--prefix" })
    expect(not ada:put("app/k", "v"))
    sleep(5*s)
    local removed = c:followers()[1]
    c:exec({ "etcdctl", "member", "remove", removed.member_id }, { on = c:leader() })
    eventually(function() return removed.exit == "removed" end)
  end,
}

scenario "a tool changes a member's files" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    expect(c:exec({ "sh", "-c", "echo >" .. param("path", "/data/etcd/member/note") }, { on = c[1] }).status == 0)
  end,
}

scenario "a tool writes to the peer port" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:http("POST", "http://m1:2380/raft", { body = "" }).status >= 400)
  end,
}

-- The service tells a candidate whose lease has expired that it has won. cli:elect looks for its key once more.
scenario "a waiter's lease expires during an election" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local winners = 0
    local function campaign(ttl)
      local client = c:client()
      local lease = client:grant(ttl)
      spawn(function()
        local has_won
        if param("service", true) then
          has_won = post(c, "election/campaign", { name = "am9i", value = "eA==", lease = tostring(lease.id) }).leader
        else
          has_won = client:elect("job", { value = "x", lease = lease })
        end
        if has_won then winners = winners + 1 end
      end)
      sleep(100*ms)
      return lease
    end
    local first = campaign(60*s)
    campaign(2*s)
    campaign(60*s)
    sleep(4*s)
    expect(first:revoke())
    sleep(1*s)
    expect(winners == 2, "one successor")
  end,
}

scenario "the lock and election services are checked clients" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local client = c:client()
    client:watch("job/", { ["end"] = "job0", prev_kv = true })
    for _, id in ipairs { "255", "-255" } do
      post(c, "lease/grant", { ID = id, TTL = 60 })
      post(c, "lock/unlock", { key = post(c, "lock/lock", { name = "am9i", lease = id }).key })
      local leader = post(c, "election/campaign", { name = "am9i", value = "eA==", lease = id }).leader
      post(c, "election/proclaim", { leader = leader, value = "eQ==" })
      expect(client:range("job/", "job0")[1].value == "y")
      post(c, "election/resign", { leader = leader })
    end
  end,
}

scenario "a member loses power during a login" {
  seeds = 1, cluster = { members = 1, auth = true },
  run = function(c)
    c:await_healthy()
    c[1]:disk { sync = 2*s }
    c:client():async("put", "k", "v")
    local client = c:client { timeout = 3*s, reconnect = 1*s }
    client:async("get", "k")
    sleep(1*s)
    c[1]:power_off()
    c[1]:disk { sync = 1*ms }
    c[1]:restart()
    eventually(function() return client:put("k", "w") end, { within = 20*s })
  end,
}

scenario "the lock service grants a lease" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(post(c, "lock/lock", { name = "am9i" }).key)
  end,
}

scenario "a proxy caches a key that does not change" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local proxied, direct = proxy(c, 36*s), c:client()
    local lease = assert(proxied:grant(60*s))
    expect(proxied:put("constant", "v", { lease = lease }))
    expect(proxied:get("constant", { serializable = true }) == "v")
    expect(direct:put("other", "v") and proxied:put("other", "w"))
    sleep(32*s)
    expect(proxied:get("constant", { serializable = true }) == "v")
  end,
}

-- https://github.com/etcd-io/etcd/issues/10909
scenario "a proxy's cache never learns of a write" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local proxied, direct = proxy(c, 40*s), c:client()
    expect(direct:put("k", "old"))
    expect(proxied:get("k", { serializable = true }) == "old")
    expect(direct:put("k", "new"))
    expect(proxied:get("k", { serializable = true }) == "old", "a short delay is no violation")
    sleep(32*s)
    proxied:get("k", { serializable = true })
  end,
}

-- https://github.com/etcd-io/etcd/issues/15220
scenario "etcdctl asks for progress before its watch has caught up" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    c:app { "sh", "-c", "(echo watch other; sleep 1; echo watch --rev=1 k; sleep 0.01; echo progress; sleep 9) | " ..
      "etcdctl watch -i" }
    sleep(2*s)
  end,
}

scenario "curl writes under TLS" {
  seeds = 1, cluster = { members = 1, client_tls = true },
  run = function(c)
    c:await_healthy()
    local command = { "curl", "-sS", "--cacert", "/etc/tls/ca.pem", "--cert", "/etc/tls/cert.pem", "--key",
      "/etc/tls/key.pem", "https://m1:2379/v3/kv/put", "-d", '{"key":"aw==","value":"dg=="}' }
    for word in param("flags", ""):gmatch "[^,]+" do command[#command + 1] = word end
    expect(c:exec(command).stdout:find "revision")
    expect(c:client():get("k") == "v")
  end,
}

-- etcd#19296: once the first watcher's token has expired, the proxy delivers nothing to a second one.
scenario "a second watcher behind the proxy" {
  seeds = 1, cluster = { members = 1, auth = true, auth_ttl = 3*s },
  run = function(c)
    c:await_healthy()
    spawn(function()
      local _ = c:exec({ "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
        "--data-dir=/tmp/proxy" },
        { on = c[1], within = 45*s })
    end)
    c:client { endpoints = "m1:23790", reconnect = 1*s, timeout = 3*s }:watch("k")
    sleep(param("wait", 6)*s)
    c[1]:slow(500) -- The proxy retries without a pause, as often as its processor allows.
    c:client { endpoints = "m1:23790", reconnect = 1*s, timeout = 3*s }:watch("k")
    expect(c:client():put("k", "v"))
  end,
}

scenario "etcd compacts by itself" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    local first = assert(client:put("k", "old"))
    expect(client:put("k", "new"))
    eventually(function() return client:get("k", { rev = first }) == false end, { every = 100*ms })
  end,
}
