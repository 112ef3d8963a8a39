-- SPDX-License-Identifier: Apache-2.0
-- For OVSDB, whose status also has a line for a server that is still being added.
scenario "a newcomer is paused while it catches up" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    local is_paused = false
    c:leader():on("starting to add server", function()
      if not is_paused then c[4]:pause() end
      is_paused = true
    end)

    expect(not c:add_member { within = 3*s }, "the addition is not confirmed")
    expect(is_paused)
  end,
}
