-- SPDX-License-Identifier: Apache-2.0
scenario "a watcher sees writes after a restore" {
  run = function(c)
    c:await_healthy()
    local cli = c:client()
    local watch = c:client():watch("endpoints")
    expect(cli:put("endpoints", "first"))
    expect(watch:next { within = 2*s })
    local backup = c:backup(c:leader())
    for i = 1, 10 do
      expect(cli:put("endpoints", "old" .. i))
      expect(watch:next { within = 2*s })
    end
    for _, m in ipairs(c:members()) do m:power_off() end
    expect(c:restore(backup))
    c:await_healthy()
    expect(c:client():put("endpoints", "new"))
    expect(watch:next { within = 30*s }, "the watcher learns the new value")
  end }
