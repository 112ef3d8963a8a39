-- A member is killed between a write to its WAL and the sync. Its next process reads the entry from the page cache, and
-- acknowledges it without a sync. A power loss could still take the entry away.
scenario "a restarted follower acknowledges an entry from the page cache" {
  seeds = 2, needs = { "processes" }, cluster = { election = 0.5 },
  run = function(c)
    c:await_healthy()
    local leader, follower, other = c:leader(), table.unpack(c:followers())
    at("before:syscall fdatasync /wal/", { member = follower, nth = 1 }, function(m) m:crash() end)

    -- A new commit index or entry would make it sync first. So nothing commits, and a transfer blocks proposals.
    other:pause()
    c:client { endpoints = leader }:async("put", "k", "unsynced")
    sleep(50*ms)
    spawn(function() c:move_leader(follower) end)
    follower:restart()
    sleep(300*ms)
    other:resume()
  end,
}
