-- A compaction keeps only the last change of a key in its own revision. A watch that starts there misses the first.
-- See reports/superseded-event.md.
scenario "a watch starts at a compacted revision that changed a key twice" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    local reply = assert(client:txn { success = { { "put", "k", "v" }, { "delete", "k", "\0" } } })
    expect(client:put("k", "later"))
    expect(client:compact(reply.revision))
    sleep(300*ms)
    local _ = client:watch("k", { rev = reply.revision }):next { within = 1*s } -- The watch checker decides.
  end,
}
