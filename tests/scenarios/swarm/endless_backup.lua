-- A snapshot replaces the database with a smaller one, between a backup's start and its copy. An etcd whose bbolt opens
-- the file by name then sends empty pieces for ever.
scenario "a backup meets a snapshot" {
  seeds = 1, cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    local client = c:client { endpoints = c:leader() }
    expect(client:put("large", ("x"):rep(300000)))
    sleep(300*ms)
    c:isolate(m)
    c:reset(m)
    expect(client:delete("large"))
    expect(client:compact((assert(client:put("small", "x")))))
    for _, other in ipairs(c:members()) do
      if other ~= m then expect(other:defrag()) end
    end
    require("common").compact_logs(c, m)

    at("before:func bbolt.(*Tx).WriteTo", { member = m, nth = 1, hold = 3*s }, function() spawn(c.heal, c) end)
    local backup, err = c:backup(m)
    print(backup and "the backup is complete" or "the backup has failed: " .. err.code)
  end,
}
