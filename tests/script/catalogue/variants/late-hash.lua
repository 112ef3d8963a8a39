-- false-corruption-alarm. The leader hashes an empty store, and asks its followers only after they have compacted at
-- that revision and at a later one. The alarm shows much later.
scenario "the periodic check compares an old hash" {
  seeds = 1, cluster = { corrupt_check = 3*s }, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    local client = c:client { endpoints = c:leader() }
    if param("keep_a_key", false) then expect(client:put("kept", "x")) end
    expect(client:put("a", 1))
    expect(client:compact((assert(client:put("a", 2)))))
    local emptied = assert(client:delete("a"))

    local is_held = false
    at("before:func (*EtcdServer).getPeerHashKVs", { member = c:leader(), nth = 1, hold = 2*s }, function()
      is_held = true
    end)
    eventually(function() return is_held end)
    expect(client:compact(emptied))
    expect(client:compact((assert(client:put("b", 1)))))
    sleep(30*s)
    expect(#assert(client:alarms()) == 0, "no alarm is active")
  end,
}
