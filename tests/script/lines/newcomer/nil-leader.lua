-- SPDX-License-Identifier: Apache-2.0
scenario "a follower that returns leaves the leader alone" {
  cluster = { pre_vote = false },
  run = function(c)
    c:await_healthy()
    local leader, away = c:leader(), c:followers()[1]
    local term = leader.term
    c:isolate(away)
    expect(c:client { endpoints = leader }:put("k", "v"))
    sleep(6*s)
    c:heal()
    always(function() return c:leader() == leader and leader.term == term end, { during = 15*s, every = 100*ms })
  end }
