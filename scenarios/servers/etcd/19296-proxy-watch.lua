-- The gRPC proxy resumes a watch with the token that its client had at first. A member refuses that once it has
-- expired, and the proxy does not pass the refusal on.
scenario "a member restarts under a watch through the proxy" {
  seeds = 2, needs = { "processes" },
  cluster = { members = 1, auth = true, auth_token = "jwt", auth_ttl = param("auth_ttl", 3*s) },
  run = function(c)
    c:await_healthy()
    local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
                          "--data-dir=/tmp/proxy" }
    sleep(2*s)
    c:client { endpoints = proxy.name .. ":23790", reconnect = 1*s }:watch("k")
    sleep(5*s)

    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    sleep(5*s)
    expect(c:client():put("k", "v"))
  end,
}
