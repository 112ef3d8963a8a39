-- SPDX-License-Identifier: Apache-2.0
-- Without fencing, a deposed leader renews a lease that its successor then ends early.
-- A clock that was fast long before must not hide that.
scenario "a lease ends early, long after a fast clock" { seeds = 5, cluster = { lease_fencing = false },
run = function(c)
  c:await_healthy()
  c[2]:clock { drift = param("drift", 0.8) }; sleep(100*ms); c[2]:clock { drift = 0 }
  sleep(30*s)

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
  sleep(10*s)
end }
