-- etcd 3.4 accepts a permission for a range from the empty key, but sorts that key after all others, so the user gets
-- no access. Later versions reject the grant.
local common = require "common"

scenario "a role may read a range that begins with the empty key" {
  seeds = 1, cluster = { members = 1, auth = true },
  run = function(c)
    local user = common.user(c, "read", "a")
    c:client():grant_permission("app", "read", "", "z")
    user:get("x")
  end,
}
