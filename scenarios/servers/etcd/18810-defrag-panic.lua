-- A defragmentation that fails leaves the store without a transaction, and the member panics on the next
-- access instead of continuing. https://github.com/etcd-io/etcd/issues/18810
scenario "the disk has no room for a defragmentation" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    sleep(500*ms)
    m:disk { full = m.disk_used }
    expect(not m:defrag())
    m:disk { full = 0 }
    c:client():put("k", "v")
    sleep(500*ms)
    expect(m.alive, m.exit)
  end,
}
