-- When a member reads its WAL, it skips the entries up to its snapshot, and with them the truncation that they caused.
-- Its log then ends in an old term, so it votes for a candidate that lacks committed entries.
-- https://github.com/etcd-io/etcd/issues/22442

scenario "a deposed leader restarts right after a snapshot" {
  seeds = 10,
  cluster = { snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local voter = c:leader()
    local stranded = c:client { endpoints = voter, timeout = 1*s }
    stranded:put("a", 0)
    c:isolate(voter)
    for i = 1, 30 do spawn(function() stranded:put("uncommitted", i) end) end
    eventually(function() return c:leader() ~= voter and c:leader() ~= nil end)
    c:heal()
    c:await_healthy()

    local leader = c:leader()
    local followers = c:followers()
    local candidate = followers[1] == voter and followers[2] or followers[1]
    sleep(100*ms)
    candidate:crash()
    -- Any entry after the snapshot would truncate the old ones again.
    local has_snapshot = false
    at("after:syscall fsync .snap", { member = voter, nth = 1 }, function() has_snapshot = true end)
    local client = c:client { endpoints = leader }
    repeat
      client:put("a", 1)
      sleep(100*ms)
    until has_snapshot
    leader:crash()
    voter:crash()
    voter:restart()
    candidate:restart()
    c:await_leader()
    sleep(1*s)
  end,
}
