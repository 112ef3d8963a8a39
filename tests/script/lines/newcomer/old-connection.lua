-- SPDX-License-Identifier: Apache-2.0
scenario "a member that returns leaves the leader alone" {
  cluster = { members = 3, pre_vote = false },
  run = function(c)
    c:await_healthy()
    local a, b = c:leader(), c:followers()[1]
    local t = a.term
    expect(c:client():put("k", "v"))
    c:isolate(b)
    sleep(30*s)
    c:heal()
    sleep(15*s)
    expect(c:leader() == a and a.term == t)
  end,
}
