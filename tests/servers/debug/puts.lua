-- SPDX-License-Identifier: Apache-2.0
-- A put each second, and a restart of m1 after the third. The parameter is the value of a seventh put.
local last = param("last", "v7")
scenario "puts around a restart" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local client = c:client()
    for i = 1, 6 do
      expect(client:put("k", "v" .. i))
      if i == 3 then
        c:members()[1]:crash()
        c:members()[1]:restart()
      end
      sleep(1*s)
    end
    client:put("k", last)
  end,
}
