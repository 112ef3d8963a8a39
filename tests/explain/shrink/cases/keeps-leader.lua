-- The flaw is pre_vote = false. With true, the scenario holds.
scenario "the leader stays when a follower returns" {
  cluster = { members = 5, pre_vote = false }, run = function(c)
  c:await_healthy()
  local old = c:leader()
  c:isolate(c:followers()[1])
  sleep(5*s)
  c:heal()
  sleep(5*s)
  expect(c:leader() == old)
end }
