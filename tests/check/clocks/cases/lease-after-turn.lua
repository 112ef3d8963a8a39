-- SPDX-License-Identifier: Apache-2.0
-- etcd 3.4.23 ends a lease of 10 s after about 6 s (#15247). An earlier turn must not hide that.
scenario "a lease ends early, long after a turn" { seeds = 2, run = function(c)
  c:await_healthy()
  c:turn(c:followers(), { slow = param("slow", true) })
  c:turn(c:members())
  sleep(10*s)
  c:await_healthy()

  local old, other = c:leader(), c:followers()[1]
  local client = c:client { endpoints = other }
  local lease = client:grant(10*s)
  expect(client:put("k", "v", { lease = lease }))
  client:watch("k")
  c:isolate(old)
  old:pause()
  c:await_leader { other_than = old }
  sleep(5*s)
  old:resume()
  sleep(200*ms)
  c:client { endpoints = old, timeout = 500*ms }:lease(lease.id):keepalive()
  sleep(8*s)
end }
