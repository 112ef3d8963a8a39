-- A start takes all entries of the file for synced, although the last process may have died before its sync.
scenario "a follower is killed before a sync, acknowledges the entry, and loses power" {
  seeds = 4,
  run = function(c)
    c:await_healthy()
    local leader, pivot, absent = c:leader(), table.unpack(c:followers())
    absent:crash()
    local crash = at("before:sync", { member = pivot, nth = 1 }, function(m) m:crash() end)
    local write = c:client { endpoints = leader, timeout = 5*s }:async("put", "key", "1")
    eventually(function() return not pivot.alive end, { every = 1*ms })
    crash:cancel()

    pivot:restart()
    expect(write:await())
    pivot:power_off()
    leader:crash()
    pivot:restart()
    absent:restart()
    c:turn { absent, pivot }
    leader:restart()
    c:turn(c:members())
  end,
}
