-- etcd reports progress for a watch that has not caught up. A compaction then cancels that watch.
-- https://github.com/etcd-io/etcd/issues/15220
scenario "progress, and then a compaction" {
  seeds = 2, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local client = c:client()
    for i = 1, 4 do expect(client:put("other", i)) end

    client:watch("k", { rev = 3 }):progress()
    expect(client:compact(4))
    sleep(1*s)

    local watch = client:watch("k") -- With the fix, only this watch has an event to check.
    expect(client:put("k", "v"))
    expect(watch:next())
  end,
}
