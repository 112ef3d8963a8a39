-- SPDX-License-Identifier: Apache-2.0
scenario "a client reads soon after a long outage" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client { timeout = 2*s }
  expect(cli:put("k", "v"))
  c[1]:stop()
  cli:get("k")
  sleep(6*min)
  c[1]:restart()
  c:await_healthy()
  expect(cli:get("k") == "v")
end }
