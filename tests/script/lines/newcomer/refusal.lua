-- SPDX-License-Identifier: Apache-2.0
scenario "a removed and wiped member starts as existing" {
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    m:stop()
    expect(c:remove_member(m))
    m:wipe()
    c:bootstrap { only = { m }, member = { [m.id] = { state = "existing" } } }
    sleep(5*s)
    expect(c:client():put("k", "v"))
    expect(m.alive, "it has joined again")
  end }
