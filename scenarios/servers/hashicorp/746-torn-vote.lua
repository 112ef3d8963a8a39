-- hashicorp/raft#746. A vote takes two writes. A crash between them pairs the new term with the previous candidate,
-- who then gets that vote without a comparison of logs.
scenario "a member crashes in the middle of storing its vote" {
  needs = { "processes" }, seeds = 3,
  run = function(c)
    c:await_healthy()
    local leader, stale, voter = c:leader(), c:followers()[1], c:followers()[2]
    local function elect(m)
      c:move_leader(m)
      eventually(function() return c:leader() == m end)
      sleep(E / 8)
    end
    elect(stale) -- This is the voter's last complete vote.
    voter:crash()
    elect(leader)
    voter:restart()
    sleep(E)
    stale:crash()
    expect(c:client { endpoints = leader }:put("k", "acknowledged"))

    -- A candidate stores its term, the term of its vote, and then its own name.
    at("before:func (*BoltStore).Set", { member = voter, nth = 3 }, function(m) m:crash() end)
    leader:crash()
    eventually(function() return not voter.alive end)
    stale:restart()
    sleep(0.48 * E)
    voter:restart()
    sleep(3 * E)
    leader:restart()
  end,
}
