-- A role has two permissions that start at one key. A grant that reduces the second is added beside it, and the
-- old access remains. https://github.com/etcd-io/etcd/pull/21845
local common = require "common"

scenario "a permission is reduced while another one starts at the same key" {
  seeds = 10,
  cluster = { members = 1, auth = true },
  run = function(c)
    local user, root = common.user(c, "read", "a"), c:client()
    expect(root:grant_permission("app", "readwrite", "a", "c"))
    expect(root:grant_permission("app", "read", "a", "c"))
    user:put("b", "v")
  end,
}
