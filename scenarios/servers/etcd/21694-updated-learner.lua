-- An update of a learner's URL clears its learner flag in the member list, although Raft gives it no vote.
-- https://github.com/etcd-io/etcd/issues/21694
scenario "a learner's URL is updated" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    sleep(5*s) -- etcd rejects an addition until its peers have been connected for this long.
    local learner = assert(c:add_member { learner = true })
    expect(c:update_member(learner))
    expect(c:client { endpoints = c:leader() }:members())
  end,
}
