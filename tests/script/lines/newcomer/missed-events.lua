-- SPDX-License-Identifier: Apache-2.0
scenario "a watcher on the minority gets what it missed" {
  cluster = { snapshot_entries = 10, catchup_entries = 5, compact_period = 2*s },
  network = { tcp = false }, -- TCP would deliver the entries after the cut.
  run = function(c)
    c:await_healthy()
    local away = c:followers()[1]
    local writer = c:client { endpoints = c:leader() }
    local watch = c:client { endpoints = away }:watch("topic")
    expect(writer:put("topic", "0"))
    expect(watch:next { within = 2*s })
    c:isolate(away)
    for i = 1, 30 do expect(writer:put("topic", tostring(i))) sleep(300*ms) end
    c:heal()
    c:await_converged()
    local event = watch:next { within = 10*s }
    expect(event, "the watch goes on")
  end }
