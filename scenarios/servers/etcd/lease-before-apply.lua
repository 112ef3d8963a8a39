-- A new leader answers a lookup before it has committed an entry of its own term. It has not applied the lease's
-- grant yet, and reports the lease as expired. See reports/lease-before-apply.md.
scenario "a new leader is asked about a lease that it has not applied" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    sleep(500*ms)
    local old, a, b = c:leader(), table.unpack(c:followers())
    local askers = { [a] = c:client { endpoints = a }, [b] = c:client { endpoints = b } }
    for _, m in ipairs { a, b } do askers[m]:get("k") end

    -- The old leader commits the grant, but cannot tell its followers so.
    at("receive MsgAppResp", { member = old, nth = 1 }, function() c:cut(old, { a, b }) end)
    local lease = assert(c:client { endpoints = old }:grant(60*s))
    old:crash()
    c:link(a, b, { latency = 50*ms })
    c:link(b, a, { latency = 50*ms })
    local new = c:await_leader()
    sleep(10*ms)
    askers[new]:lease(lease.id):ttl()
  end,
}
