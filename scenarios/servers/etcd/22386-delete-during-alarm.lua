-- While a NOSPACE alarm is active, a member applies deletions without checking the user's permissions.
-- https://github.com/etcd-io/etcd/pull/22386
local common = require "common"

scenario "a reader deletes a key while the store is full" {
  seeds = 10,
  cluster = { members = 1, auth = true, quota = 256*KiB },
  run = function(c)
    local reader, root = common.user(c, "read", "a"), c:client()
    expect(root:put("a", "v"))
    expect(not reader:delete("a"))
    expect(not root:put("big", ("x"):rep(300*KiB)))
    reader:delete("a")
  end,
}
