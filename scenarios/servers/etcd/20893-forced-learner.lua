-- --force-new-cluster removes the voters of the last snapshot, but not its learners.
-- https://github.com/etcd-io/etcd/issues/20893
scenario "a cluster is forced after a snapshot that lists a learner" {
  seeds = 4, cluster = { members = 1, learners = 1, snapshot_entries = 5 },
  run = function(c)
    local survivor, learner = c[1], c[2]
    local cli = c:client { endpoints = survivor }
    for i = 1, 15 do expect(cli:put("k", i)) end
    learner:crash()
    learner:wipe()
    survivor:stop()
    eventually(function() return not survivor.alive end)
    expect(c:force_new_cluster(survivor))
    expect(c:client { endpoints = c:await_leader() }:members())
  end,
}
