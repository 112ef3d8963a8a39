-- A leader answers a renewal from its local state, without a quorum. Until it notices that it has been
-- deposed, it tells clients that leases granted by its successor have expired.
-- See reports/leadership-shortcut.md.
scenario "a deposed leader is asked to renew a new lease" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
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
