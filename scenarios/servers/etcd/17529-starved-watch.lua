-- A compaction overtakes a watch whose stream is full. The watch skips events instead of failing.
-- https://github.com/etcd-io/etcd/issues/17529
scenario "a slow watch is overtaken by a compaction" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local writer, watcher, revision = c:client(), c:client(), 0
    watcher:watch("k")
    c:link(c[1], watcher, { bandwidth = 400 * KiB })
    -- Large events drain the server's queue of 128 responses one at a time.
    for i = 1, 6 do writer:put("k", i .. ("x"):rep(600 * KiB)) end
    for i = 1, 140 do revision = writer:put("k", i) end
    expect(writer:compact(revision))
    sleep(12*s)
    writer:put("k", "last")
    sleep(500*ms)
  end,
}
