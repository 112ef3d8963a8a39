-- The permission check of a transaction skips the transactions inside it.
-- https://github.com/etcd-io/etcd/security/advisories/GHSA-rfx7-8w68-q57q
local common = require "common"

scenario "a nested transaction writes a key without permission" {
  seeds = 10,
  cluster = { members = 1, auth = true },
  run = function(c)
    local user = common.user(c, "readwrite", "a")
    expect(user:put("a", "v"))
    user:txn { success = { { "txn", { success = { { "put", "b", "v" } } } } } }
  end,
}
