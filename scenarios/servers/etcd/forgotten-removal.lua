-- A cluster shrinks to one member, and stays idle. After a crash, the survivor waits for the removed member's vote.
-- See reports/forgotten-removal.md.
scenario "the last member restarts after an acknowledged removal" {
  seeds = 2, cluster = { members = 2 },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local survivor, removed = c:leader(), c:followers()[1]
    expect(c:remove_member(removed))
    eventually(function() return not removed.alive end)
    expect(#c:client { endpoints = survivor }:members() == 1)
    sleep(3*s)

    survivor:crash()
    survivor:restart()
  end,
}
