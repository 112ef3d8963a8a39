-- SPDX-License-Identifier: Apache-2.0
scenario "a client of all members keeps its lease" { run = function(c)
  c:await_healthy()
  local owner = c:client()
  local lease = owner:grant(5*s)
  lease:auto(true)
  expect(owner:put("owner", "a", { lease = lease }))
  sleep(3*s)
  c:followers()[1]:pause()
  sleep(8*s)
  expect(lease:alive())
end }
