-- The cause of false-corruption-alarm.lua, in the check that follows a compaction. The leader's stored hash keeps the
-- deletion of the last key, while a follower that has not compacted yet finds nothing to keep.
scenario "a follower lags behind the compaction of an empty store" {
  seeds = 2, needs = { "processes" },
  cluster = { compact_hash_check = 1*s },
  run = function(c)
    c:await_healthy()
    local client = c:client { endpoints = c:leader() }
    if param("keep_a_key", false) then expect(client:put("kept", "x")) end
    expect(client:put("a", 1))
    expect(client:compact((assert(client:put("a", 2)))))
    local revision = assert(client:delete("a"))
    sleep(1*s)

    c:followers()[1]:disk { stall = 3*s }
    expect(client:compact(revision))
    sleep(4*s)
    expect(#assert(client:alarms()) == 0, "healthy members raise no alarm")
  end,
}
