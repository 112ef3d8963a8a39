-- A follower acknowledges entries to its current leader, even if it has none by then. README.md has the analysis.
scenario "a follower's write completes after its leader has failed" {
  seeds = 8,
  run = function(c)
    c:await_healthy()
    local leader, slow = c:leader(), c:followers()[1]
    slow:disk { stall = 2*E }
    expect(c:client { endpoints = leader }:put("k", "v"))
    leader:crash()
    sleep(4*E)
  end,
}
