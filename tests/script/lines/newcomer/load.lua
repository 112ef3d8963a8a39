-- SPDX-License-Identifier: Apache-2.0
scenario "every write of a load is answered" { run = function(c)
  c:await_healthy()
  local load = c:load { rate = 50, mix = { put = 1 } }
  sleep(1*s)
  c:followers()[1]:pause()
  sleep(5*s)
  load:stop()
  expect(load.failed + load.unknown == 0)
end }
