-- libraft writes the shortened copy of a segment before it removes the original. README.md has the analysis.
scenario "a deposed leader crashes while it truncates its log" {
  seeds = 3,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local client = c:client { endpoints = old, timeout = 1*s }
    expect(client:put("k", "committed"))
    c:isolate(old)
    client:put("k", "uncommitted")
    local writer = c:client { endpoints = c:await_leader { other_than = old }, timeout = 1*s }
    eventually(function() return writer:put("k", "new") end, { within = 20*E })
    at("before:syscall unlink 0000", { member = old, nth = 1 }, function() old:crash() end)
    c:heal()
    eventually(function() return not old.alive end)
    old:restart()
    c:await_healthy()
  end,
}
