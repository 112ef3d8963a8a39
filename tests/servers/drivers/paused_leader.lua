-- SPDX-License-Identifier: Apache-2.0
-- Without fencing, a deposed leader renews a lease, and its successor then ends the lease early.
-- The deposed leader's clock is fast only while it is paused, and it ends no lease.
scenario "a lease ends early, on a true clock" { seeds = 5, cluster = { lease_fencing = false }, run = function(c)
  c:await_healthy()
  local old = c:await_leader()
  local lease = c:client { endpoints = c:followers() }:grant(12*s)
  local stale = c:client { endpoints = old, timeout = 8*s }
  stale:get("k")
  c:isolate(old)
  old:pause()
  c:await_leader { other_than = old }
  sleep(5*s)
  spawn(function() stale:lease(lease.id):keepalive() end)
  sleep(100*ms)
  old:resume()
  sleep(200*ms)
  old:pause()
  old:clock { drift = param("drift", 0.8) }
  sleep(10*s)
end }
