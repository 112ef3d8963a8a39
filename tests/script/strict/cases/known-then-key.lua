scenario "known then its key" { run = function(c)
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
  expect(client:put("other", "1"))
  expect(client:get("k") == "v")
end }
