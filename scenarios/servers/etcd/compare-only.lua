-- An isolated member confirms a replaced value, although the client did not ask for a serializable read.
-- Found by mit-pdos/etcd-grove.
scenario "a transaction that only compares reaches an isolated member" {
  seeds = 2,
  run = function(c)
    c:await_healthy()
    local m, client = c:followers()[1], c:client { endpoints = c:leader() }
    expect(client:put("owner", "a"))
    sleep(300*ms)

    c:isolate(m)
    expect(client:put("owner", "b"))
    c:client { endpoints = m, timeout = 1*s }:txn { compare = { { "owner", "value", "=", "a" } } }
    c:heal()
  end,
}
