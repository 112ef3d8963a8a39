-- Only the member that serves a transaction evaluates its reads. If one of them fails, that member
-- rejects the transaction while the others apply its writes.
-- https://github.com/etcd-io/etcd/issues/18667
scenario "a transaction reads a compacted revision and writes" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local client = c:client()
    client:put("k", "first")
    expect(client:compact(client:put("k", "second")))
    client:txn { success = { { "range", "k", "l", { rev = 2 } }, { "put", "k", "third" } } }
    for _, m in ipairs(c:members()) do c:client { endpoints = m }:get("k") end
  end,
}
