-- A leader revokes at most 16 expired leases at a time, and checks its role once for the whole batch. If it
-- is deposed meanwhile, it forwards the remaining revocations to its successor, which has renewed the leases.
-- See reports/queued-revocations.md.
scenario "more than 16 leases expire on an isolated leader" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old, leases = c:leader(), {}
    local client = c:client { endpoints = c:followers()[1] }
    for i = 1, param("leases", 34) do
      leases[i] = client:grant(10*s)
      expect(client:put("session/" .. i, "v", { lease = leases[i] }))
    end
    client:watch("session/", { ["end"] = "session0" })
    for _, lease in ipairs(leases) do lease:keepalive() end
    sleep(9.7*s)
    c:isolate(old)
    c:await_leader { other_than = old }
    c:heal()
    sleep(3*s)
    for _, lease in ipairs(leases) do expect(lease:keepalive(), "the new leader renews the lease") end
    sleep(5*s)
  end,
}
