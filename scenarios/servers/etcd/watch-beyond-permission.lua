-- A user may read one key, and watches from that key onwards. etcd checks the permission for that key alone.
-- https://github.com/etcd-io/etcd/security/advisories/GHSA-xg4h-6gfc-h4m8
local common = require "common"

scenario "a watch reaches beyond the user's permission" {
  seeds = 10,
  cluster = { members = 1, auth = true },
  run = function(c)
    local user = common.user(c, "read", "a")
    user:get("a")
    local watch = user:watch("a", { ["end"] = "\0" })
    expect(c:client():put("b", "other"))
    if watch then local _ = watch:next { within = 1*s } end
  end,
}
