-- A scenario sets something up, breaks it, and says what must be true. The checkers of the server's
-- guarantees (no write lost, members agree …) run without being asked.
scenario "a write survives a crash of the leader" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local cli, old = c:client(), c:await_leader()
    expect(cli:put("answer", "42"))
    sleep(1*s) -- Some servers replicate after they acknowledge.

    if offers("crash") then old:crash() else c:isolate(old) end
    if offers("failover") and #c > 2 then c:await_leader { other_than = old, within = 60*s } end
    if offers("crash") then old:restart() else c:heal() end
    c:await_healthy()

    expect(c:client():get("answer") == "42", "a replicated write survives a leader crash")
  end,
}
