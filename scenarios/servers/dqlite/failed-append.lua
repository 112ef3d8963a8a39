-- A leader drops an entry that it could not write, although its followers have it. README.md has the analysis.
scenario "the leader's disk fails one write" {
  seeds = 3,
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local client = c:client { endpoints = leader }
    expect(client:put("k", "before"))
    leader:disk { error = { sync = 1 } }
    client:put("k", "failed")
    leader:disk { error = { sync = 0 } }
    sleep(E)
  end,
}
