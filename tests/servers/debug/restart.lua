-- SPDX-License-Identifier: Apache-2.0
-- For any server: writes before, during and after the restart of a member.
scenario "writes around a restart" {
  run = function(c)
    c:await_healthy()
    local client = c:client()
    local member = c:members()[2]
    for i = 1, 12 do
      client:put("k" .. i % 3, "v" .. i)
      if i == 4 then member:crash() end
      if i == 6 then member:restart() end
      sleep(100*ms)
    end
  end,
}
