-- NewServer starts the periodic compactor, but proposals need a table that exists only after Start. If the initial
-- corruption check waits for a peer for longer than the compaction period, the compactor dereferences nil.
scenario "automatic compaction runs during the initial corruption check" {
  seeds = 4,
  -- Up to 3.5, a starting member knows its peers only from a snapshot.
  cluster = { compact_period = 1*s, initial_corrupt_check = true, snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m, other = table.unpack(c:followers())
    for i = 1, 6 do expect(c:client():put("k", i)) end
    sleep(500*ms)
    other:pause()
    m:crash()
    m:restart()
    sleep(3*s)
  end,
}
