-- TLS in drivers, against etcd's JSON gateway. The key of a get names the test.
local driver = { name = "secure", programs = { "etcd" }, guarantees = {}, cluster = { members = 1 }, tls = true }
driver.ready = 2379
local tests = {}

function driver.start(m)
  assert(m.client_tls and not m.peer_tls)
  return { "etcd", "--data-dir=/data/etcd", "--listen-client-urls=https://0.0.0.0:2379",
           "--advertise-client-urls=https://m1:2379", "--listen-peer-urls=http://0.0.0.0:2380",
           "--cert-file=/etc/tls/cert.pem", "--key-file=/etc/tls/key.pem",
           "--trusted-ca-file=/etc/tls/ca.pem", "--client-cert-auth" }
end

local function version(options) return http("GET", "https://m1:2379/version", options).body end

function tests.valid()
  assert(version():find("etcdserver"))
  local socket = tcp(1, 2379):start_tls()
  assert(socket:send("GET /version HTTP/1.0\r\n\r\n"):read_all():find("etcdserver"))
  assert(not pcall(socket.start_tls, socket))
  assert(not try(http, "GET", "http://m1:2379/version"))
  assert(select(2, try(tcp, 1, 2380, { tls = true })):find("TLS: "))
end

function tests.expired()
  assert(select(2, try(version)):find("TLS: certificate has expired"))
  assert(version { tls = { verify = false } }:find("etcdserver"))
end

function tests.unnamed() assert(select(2, try(version)):find("no such host")) end

function driver.get(_, key)
  if not tests[key] then return nil end
  tests[key]()
  return "passed"
end

function driver.put() return version() and true end

return driver
