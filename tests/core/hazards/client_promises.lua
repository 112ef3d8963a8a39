-- Promises of the client library that random faults rarely put to the test.

scenario "client: a retried read ends by its deadline" {
  seeds = 5,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli = c:client { timeout = 3*s }
    expect(cli:put("k", "v"))
    for _, m in ipairs(c:members()) do c:isolate(m) end
    local began, read = now(), cli:async("get", "k")
    sleep(500*ms)
    cli:disconnect()
    expect(not read:await())
    expect(now() - began < 3.1*s, "a retry keeps the deadline of the call")
  end,
}

scenario "lock: a timed-out attempt keeps its lease alive" {
  seeds = 5,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli, other = c:client(), c:client()
    local lease = assert(cli:grant(3))
    lease:auto(true)
    expect(cli:lock("held", { lease = lease }))
    expect(other:lock("taken"))
    expect(not cli:lock("taken", { lease = lease, within = 1*s }))
    expect(not other:lock("held", { within = 10*s }), "the lease's other lock stays held")
  end,
}

scenario "lock: a holder that asks again stays ahead of waiters" {
  seeds = 5,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local cli, other = c:client(), c:client()
    local lease = assert(cli:grant(60))
    expect(cli:lock("door", { lease = lease }))
    local waiter = other:async("lock", "door", { within = 5*s })
    sleep(1*s)
    expect(cli:lock("door", { lease = lease, within = 1*s }), "the holder keeps its place")
    expect(not waiter:await())
  end,
}

scenario "lock: a name that begins with another is a separate lock" {
  seeds = 5,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    expect(c:client():lock("doorway"))
    expect(c:client():lock("door", { within = 2*s }), "a free lock is acquired")
  end,
}
