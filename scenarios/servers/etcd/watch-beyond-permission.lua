-- A user may read one key, and watches from that key onwards. etcd checks the permission for that key alone.
-- https://github.com/etcd-io/etcd/security/advisories/GHSA-xg4h-6gfc-h4m8
scenario "a watch reaches beyond the user's permission" {
  seeds = 10,
  cluster = { members = 1, auth = true },
  run = function(c)
    local root = c:client()
    expect(root:add_user("user", "secret") and root:add_role("app") and root:grant_role("user", "app"))
    expect(root:grant_permission("app", "read", "a"))
    local user = c:client { user = "user", password = "secret" }
    user:get("a")
    local watch = user:watch("a", { ["end"] = "\0" })
    expect(root:put("b", "other"))
    if watch then watch:next { within = 1*s } end
  end,
}
