-- SPDX-License-Identifier: Apache-2.0
-- Right today, and must stay so: the task's assertion runs after `run` has returned, and fails.
scenario "a task asserts after the script's end" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  expect(cli:put("k", "old"))
  spawn(function()
    sleep(2*min)
    expect(cli:get("k") == "new")
  end)
end }
