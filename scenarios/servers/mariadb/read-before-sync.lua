-- InnoDB shows a commit to other sessions before its log is on disk. README.md has the analysis.
scenario "a client reads a commit that waits for the disk" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local m, client = c[1], c:client()
    expect(client:put("k", "old"))
    m:disk { stall = 5*s }
    c:client():async("put", "other", "v") -- Its sync keeps the next commit in memory.
    sleep(100*ms)
    c:client():async("put", "k", "new")
    sleep(100*ms)
    client:get("k")
    m:crash()
  end,
}
