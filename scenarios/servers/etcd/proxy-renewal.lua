-- The gRPC proxy renews a lease on its own schedule, and answers all waiting requests with the next reply, even if
-- the leader wrote that before they were sent. See reports/proxy-renewal.md.
scenario "a reply to the proxy's renewal is delayed" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
                          "--data-dir=/tmp/proxy" }
    sleep(2*s) -- The proxy cancels renewals until it has seen a leader.
    local lease = assert(c:client { endpoints = proxy.name .. ":23790", reconnect = 1*s }:grant(5*s))
    expect(c:client():put("k", "v", { lease = lease }))
    c:hold(c[1], proxy)
    spawn(function() lease:keepalive() end)
    sleep(400*ms)
    c:cut(proxy, c[1]) -- No later renewal arrives.
    sleep(2*s)
    spawn(function() lease:keepalive() end)
    sleep(100*ms)
    c:release(c[1], proxy)
    sleep(3.5*s)
    c:client():get("k")
  end,
}
