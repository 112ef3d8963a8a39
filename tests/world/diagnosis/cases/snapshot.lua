-- Every transfer of a snapshot breaks off, so the new member never serves. A restored cluster's log begins with a
-- snapshot, so a new member needs one on every version of etcd.
scenario "a snapshot never arrives" { seeds = 1, run = function(c)
  c:await_healthy()
  local writer = c:client()
  for _ = 1, 10 do expect(writer:put("k", ("x"):rep(12000))) end
  local backup = c:backup(c:leader())
  for _, m in ipairs(c:members()) do m:crash() end
  expect(c:restore(backup))
  c:await_healthy()
  sleep(6*s)

  local leader, new = c:leader(), c:add_member { start = false }
  c:link(leader, new, { bandwidth = 200*KiB })
  at("after:syscall write /snap/tmp", { member = new }, function()
    spawn(function()
      c:reset(leader, new)
    end)
  end)
  new:restart()
  sleep(3*s)
  expect(c:client { endpoints = new, timeout = 2*s }:get("k"))
end }
