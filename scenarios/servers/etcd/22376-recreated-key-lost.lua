-- One transaction deletes from a key onwards and puts that key again. A compaction at that revision deletes the live
-- value, which shows after a restart. https://github.com/etcd-io/etcd/issues/22376
scenario "a key is deleted and put in one revision, then compacted" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    expect(client:put("k", "old"))
    local reply = assert(client:txn { success = { { "delete", "k", "\0" }, { "put", "k", "new" } } })
    expect(client:get("k") == "new")
    sleep(1*s) -- Faultline's own poll reads the store after a write. That must precede the compaction.
    expect(client:compact(reply.revision))
    sleep(30*ms)
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    client:get("k")
  end,
}
