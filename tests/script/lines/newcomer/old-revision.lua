-- SPDX-License-Identifier: Apache-2.0
scenario "an old revision can be read" { cluster = { compact_period = 2*s }, run = function(c)
  c:await_healthy()
  local cli = c:client()
  local first = cli:put("k", "1")
  expect(cli:put("k", "2"))
  sleep(6*s)
  expect(cli:get("k", { rev = first }) == "1")
end }
