-- SPDX-License-Identifier: Apache-2.0
scenario "a newcomer crashes before it has its first entries" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    at("after:rename", { nth = 1 }, function(m)
      m:crash()
      spawn(function()
        sleep(E / 4)
        m:restart()
      end)
    end)
    expect(c:add_member {})
  end,
}
