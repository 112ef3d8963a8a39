-- SPDX-License-Identifier: Apache-2.0
scenario "members keep their data however they end" { arms = { "election", "durability" }, run = function(c)
  local services = c:compose()
  expect(#c == 3 and services.file == c[1] and services.late == c[3])
  expect(deployment().election == 1*s and E == 1.3)
  expect(c:endpoints() == "http://file:4001,http://child:2379,http://late:2380")
  c:await_healthy()
  expect(c:client():put("key", "value"))

  c:exec({ "killall", "-9", "etcd" }, { on = services.child }) -- Its shell starts another.
  sleep(1*s)
  c:await_healthy()

  for _, m in ipairs(c:members()) do m:stop() end
  for _, m in ipairs(c:members()) do eventually(function() return not m.alive end) end
  expect(services.child.exit == "crashed", "a shell ignores SIGTERM, and is killed")
  for _, m in ipairs(c:members()) do
    m:recreate()
    m:restart()
  end
  c:await_healthy()
  expect(c:client():get("key") == "value")
end }

scenario "another size" { cluster = { members = 5 }, run = function() end }
scenario "another flag" { cluster = { snapshot_entries = 5 }, run = function() end }
scenario "another member" { run = function(c) c:add_member {} end }
