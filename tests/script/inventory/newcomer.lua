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
    local added, err = c:add_member {}
    expect(added or err.member, "the addition takes effect")
  end,
}
