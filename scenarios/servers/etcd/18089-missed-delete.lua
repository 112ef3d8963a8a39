-- A watch that starts at the compaction revision misses a deletion at that revision.
-- https://github.com/etcd-io/etcd/issues/18089
scenario "a watch starts at a compacted deletion" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    client:put("k", "first")
    local revision = client:delete("k")
    client:put("k", "second")
    expect(client:compact(revision))
    sleep(300*ms)
    client:watch("k", { rev = revision }):next()
  end,
}
