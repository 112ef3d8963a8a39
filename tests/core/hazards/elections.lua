-- Election rules that differ between the papers and etcd: which vote requests reset the timer, and how soon a
-- candidate retries.

-- A member rejoins with a higher term and a stale log. It deposes the leader, cannot win, and retries faster than
-- the others time out. Under etcd's rule each request resets their timers, so an electable member rarely
-- campaigns. Under the paper's rule one does.
for _, rule in ipairs { "asked", "granted" } do
  scenario("election: a candidate that cannot win is impatient, votes reset when " .. rule) {
    tags = { "election", "partition" }, seeds = 100,
    cluster = {
      members = 3, pre_vote = false, check_quorum = false,
      candidate_timeout = { 0.3*s, 0.6*s }, vote_resets = rule,
    },
    checks = { progress = rule == "granted" }, -- The "asked" case demonstrates a loss of liveness.
    network = { tcp = false },
    run = function(c)
      c:await_healthy { within = 10*s }
      local away = c:followers()[1]
      c:isolate(away)
      expect(c:client { endpoints = { c:leader() } }:put("k", "v"), "the other members keep running")
      sleep(5*s)
      local began, leads = now(), nil
      c:heal()
      at("role:leader", { every = 1 }, function() leads = leads or now() - began end)
      sleep(1*min)
      record("leaderless", leads or 1*min)
    end,
    expect = rule == "granted" and { { stat = "max", of = "leaderless", max = 10*s } }
      or { { stat = "median", of = "leaderless", min = 10*s } },
  }
end

-- Two survivors with nearly equal timeouts keep splitting the vote. Exponential backoff widens the range and needs
-- fewer elections.
for _, backoff in ipairs { 1, 2 } do
  scenario("election: candidates tie, and wait " .. backoff .. " times as long each time") {
    tags = { "election" }, seeds = 200,
    cluster = {
      members = 3, tick = 10*ms, pre_vote = false, check_quorum = false,
      election_spread = 20*ms, candidate_timeout = { 200*ms, 220*ms }, backoff = backoff,
    },
    network = { tcp = false, latency = 15*ms },
    run = function(c)
      local old = c:await_leader { within = 1*min }
      sleep(1*s)
      local term, began = old.term, now()
      old:crash()
      local new = c:await_leader { other_than = old, within = 10*min }
      record("elections", new.term - term)
      record("leaderless", now() - began)
    end,
    expect = { { stat = "p90", of = "elections", min = backoff == 1 and 8 or 1, max = backoff == 1 and 100 or 6 } },
  }
end

scenario "elections: a deposed leader's queued entries keep their term" {
  tags = { "election" }, seeds = 3, cluster = { members = 5 }, network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local witness, cli = c:followers()[1], c:client { endpoints = old, timeout = 10 * E }
    expect(cli:put("k", "0"))
    for _, m in ipairs(c:followers()) do
      if m ~= witness then
        c:cut(m, witness)
        c:cut(witness, m)
      end
    end

    old:disk { stall = 6 * E }
    cli:async("put", "k", "1") -- The sync of this write blocks the leader's output.
    sleep(E / 10)
    cli:async("put", "k", "2") -- This write's entry waits until the leader has heard of its successor.
    local new = c:await_leader { other_than = old }
    for _ = 1, 80 do
      sleep(E / 10)
      expect(witness.leader ~= old or witness.term < new.term, "the follower rejects the deposed leader")
    end
  end,
}
