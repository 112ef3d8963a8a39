-- SPDX-License-Identifier: Apache-2.0
scenario "a write is done in time" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:leader() }
  for _, m in ipairs(c:followers()) do m:pause() end
  local h = cli:async("put", "k", "v")
  sleep(3*s)
  expect(h.done)
end }
