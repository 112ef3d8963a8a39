-- Steps of public bug reports, on real etcd.
local function case(name, cluster, run)
  cluster.members = cluster.members or 1
  scenario(name) { needs = { "processes" }, seeds = 1, cluster = cluster, run = function(c)
    c:await_healthy()
    run(c, c[1])
  end }
end

local function proxy(c, on)
  return c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
    "--data-dir=/tmp/proxy", on = on }
end

case("SIGQUIT prints the goroutines and ends the member", {}, function(c, m)
  expect(c:client():put("k", "v"))
  m:signal("QUIT")
  m:await("^goroutine %d+")
  eventually(function() return m.exit == "stopped" end)
end)

case("a reset breaks connections, and a watch resumes", { members = 2 }, function(c, m)
  local client = c:client { endpoints = m }
  local watch = client:watch("k")
  expect(client:put("k", "1"))
  expect(c:reset(client, m) == 1)
  expect(c:reset(client, m) == 0)
  expect(c:reset(m, c[2]) >= 2)
  sleep(3*s)
  expect(client:put("k", "2"))
  expect(watch:next { within = 5*s }.value == "1" and watch:next { within = 5*s }.value == "2")
end)

case("an application on a member's machine", {}, function(c, m)
  local watcher = c:app { "etcdctl", "watch", "k", on = m }
  sleep(1*s)
  spawn(function() c:client():put("k", "seen") end)
  watcher:await("^seen$")
end)

case("a checked client uses a proxy on a machine of its own", {}, function(c)
  local app = proxy(c)
  local client = c:client { endpoints = "a1:23790", reconnect = 1*s, timeout = 3*s }
  expect(client:put("k", "v") and client:get("k") == "v")
  app:pause()
  expect(client:get("k") == false)
  expect(c:client():get("k") == "v")
end)

case("a checked client uses a proxy beside a member", {}, function(c, m)
  proxy(c, m)
  expect(c:client { endpoints = "a1:23790", reconnect = 1*s }:put("k", "v"))
end)

case("the date", { date = "2031-02-28T23:00:00Z", tls = true }, function(c)
  expect(c:exec({ "date", "-u", "+%F %H" }).stdout == "2031-02-28 23\n")
  expect(c:client():put("k", "v"))
end)

case("the default date", {}, function(c) expect(c:exec({ "date", "-u", "+%F" }).stdout == "2024-01-01\n") end)

case("etcd takes a common name for a user", { tls = true, auth = true }, function(c)
  local machine = c:client()
  local function may_read() return c:exec({ "etcdctl", "--user=", "get", "k" }, { on = machine }).status == 0 end
  expect(not may_read())
  machine:certificate { name = "root" }
  expect(may_read())
end)

case("the built-in client uses the files in /etc/tls", { tls = true }, function(c, m)
  local function sh(script, on, input)
    local result = c:exec({ "sh", "-ec", script }, { on = on, input = input })
    expect(result.status == 0, result.stderr)
    return result.stdout
  end
  local client = c:client { timeout = 2*s, reconnect = 1*s }
  sh([[cd /tmp; export OPENSSL_CONF=/dev/null
    openssl req -x509 -newkey ed25519 -nodes -keyout ca.key -out ca.crt -subj /CN=second -days 9 \
      -addext basicConstraints=critical,CA:true
    openssl req -x509 -newkey ed25519 -nodes -keyout /etc/tls/key.pem -out /etc/tls/cert.pem -subj /O=client -days 9 \
      -CA ca.crt -CAkey ca.key]], client)
  sh("cat >>/etc/tls/ca.pem", m, sh("cat /tmp/ca.crt", client))
  expect(not client:put("k", "1"), "etcd reads its authorities only when it starts")
  m:crash()
  m:restart()
  c:await_healthy()
  sleep(2*s)
  expect(client:put("k", "2"))
end)

case("a client reconnects to a member that lost power while it finished that client's call", {}, function(c, m)
  local client = c:client { timeout = 2*s }
  expect(client:put("k", "v"))
  at("before:func (*EtcdServer).Range", { nth = 1, hold = 10*s }, function() end)
  client:async("get", "k")
  sleep(100*ms)
  m:stop()
  sleep(100*ms)
  m:power_off()

  m:restart()
  c:await_healthy()
  eventually(function() return client:get("k") == "v" end, { within = 10*s })
end)
