scenario "hopes" { seeds = 2, intends = { "failed_requests" }, run = function(c)
  local cli = c:client { timeout = 1*s }
  c:await_leader()
  c:isolate(1)
  c[2]:crash()
  local ok = cli:put("k", "v")
  sometimes("a write without a quorum", ok)
  sleep(5*s)
end }
