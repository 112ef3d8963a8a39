-- A put in a transaction returns the previous value to a user who may only write the key.
-- https://github.com/etcd-io/etcd/pull/21681
local common = require "common"

scenario "a transaction reads a previous value without permission" {
  seeds = 10,
  cluster = { members = 1, auth = true },
  run = function(c)
    expect(c:client():put("a", "secret"))
    common.user(c, "write", "a"):txn { success = { { "put", "a", "v", { prev_kv = true } } } }
  end,
}
