-- A store that was never compacted accepts a compaction at revision 0, and caches its hash under that revision. But a
-- request for the hash of revision 0 means the latest one. The leader's corruption check thus compares an empty hash.
-- reports/compaction-at-zero.md
scenario "the corruption check follows a compaction at revision 0" {
  seeds = 4, cluster = { corrupt_check = 1*s },
  run = function(c)
    c:await_healthy()
    local cli = c:client { endpoints = c:leader() }
    expect(cli:put("k", "v"))
    c:http("POST", c:endpoints { c:leader() } .. "/v3/kv/compaction", { json = { revision = 0 } })
    sleep(3*s)
    expect(#cli:alarms() == 0, "healthy members raise no alarm")
  end,
}
