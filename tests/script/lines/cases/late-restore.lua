-- The third member starts late, and its sidecar restores a backup alone (gardener/etcd-backup-restore#864).
scenario "a late member restores a backup and forms its own cluster" { seeds = 10,
  cluster = { start = "none" },
  run = function(c)
    c:bootstrap { only = { c[1], c[2] } }
    local leader = c:await_leader()
    local first = c:client { endpoints = { c[1], c[2] } }
    expect(first:put("color", "red"))
    local backup = c:backup(leader)

    c:restore(backup, { members = { c[3] } })
    local second = c:client { endpoints = c[3] }
    expect(first:lock("job", { ttl = 10*s, within = 5*s }))
    expect(not second:lock("job", { ttl = 10*s, within = 5*s }), "only one client holds the lock")
  end,
}
