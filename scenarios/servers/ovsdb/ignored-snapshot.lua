-- A follower ignores a snapshot that ends within its log, even if its own entry at that index has another term.
scenario "a deposed leader has uncommitted entries beyond its successor's snapshot" {
  seeds = 2,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local cli = c:client { endpoints = old }
    expect(cli:put("k", "committed"))

    c:isolate(old)
    cli:async("put", "k", "uncommitted") -- A second write would wait for this one.
    c:exec({ "ovs-appctl", "-t", "/tmp/control", "cluster/change-election-timer", "kv", "1100" }, { on = old })
    sleep(E / 2)
    old:power_off()

    local new = c:await_leader { other_than = old }
    sleep(E) -- The new leader's first entry takes the index of the write.
    for _, m in ipairs(c:members()) do expect(m == old or m:compact()) end

    c:heal()
    old:restart()
    c:turn { old, new }
  end,
}
