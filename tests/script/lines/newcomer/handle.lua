-- SPDX-License-Identifier: Apache-2.0
scenario "wait for a task" { run = function(c)
  c:await_healthy()
  local task = spawn(function() return c:client():put("k", "v") end)
  expect(task:await())
end }
