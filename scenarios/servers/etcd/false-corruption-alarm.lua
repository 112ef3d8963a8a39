-- The store's hash skips the revisions that a running compaction will delete, unless no key is left to keep.
-- Healthy members then hash different remainders, and the corruption check stops all writes.
scenario "an empty store is compacted during a corruption check" {
  seeds = 10,
  cluster = { corrupt_check = 1*s, compaction_batch = 1 },
  run = function(c)
    c:await_healthy()
    local client = c:client { endpoints = c:leader() }
    if param("keep_a_key", false) then expect(client:put("kept", "x")) end
    for i = 1, 30 do expect(client:put("a", i)) end
    local revision = assert(client:delete("a"))
    c:followers()[1]:disk { sync = 50*ms }
    expect(client:compact(revision))
    sleep(3*s)
    expect(#assert(client:alarms()) == 0, "healthy members raise no alarm")
  end,
}
