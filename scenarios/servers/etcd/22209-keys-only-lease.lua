-- 3.7 answers a keys-only read from its index in memory, which does not know the keys' leases.
-- https://github.com/etcd-io/etcd/issues/22209
scenario "a keys-only read of a key with a lease" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    expect(client:put("k", "v", { lease = client:grant(60*s) }))
    client:range("k", "l", { keys_only = true })
  end,
}
