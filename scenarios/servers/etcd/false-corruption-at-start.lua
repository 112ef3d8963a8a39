-- The cause of false-corruption-alarm.lua, in the initial corruption check: a member that restarts during the
-- compaction of an empty store refuses to start.
scenario "a member restarts while an empty store is compacted" {
  seeds = 2, needs = { "processes" },
  -- Without a snapshot, 3.5 does not know its peers yet when it checks.
  cluster = { initial_corrupt_check = true, compaction_batch = 1, snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local client, m = c:client { endpoints = c:leader() }, c:followers()[1]
    if param("keep_a_key", false) then expect(client:put("kept", "x")) end
    for i = 1, 60 do expect(client:put("a", i)) end
    local revision = assert(client:delete("a"))
    client:async("compact", revision - 1)
    sleep(300*ms)
    m:crash()
    sleep(1*s)
    m:restart()
    c:await_healthy()
  end,
}
