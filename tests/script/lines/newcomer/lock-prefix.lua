-- SPDX-License-Identifier: Apache-2.0
scenario "a lock beside a key with its prefix" { run = function(c)
  c:await_healthy()
  expect(c:client():put("path/1", "value"))
  expect(c:client():lock("path", { within = 10*s }))
end }
