-- Rules of elections on which papers and etcd differ: whose timeout a request for a vote
-- restarts, and how soon a candidate may stand again.

-- A member was cut off while the others wrote. It returns with a later term and an old log: it
-- cannot win, and deposes whoever leads. It stands again sooner than the others wait. By
-- etcd's rule each of its requests restarts their timeouts, so nobody who could win ever
-- stands, or only by luck; by the paper's it does not, and one of them does.
for _, rule in ipairs { "asked", "granted" } do
  scenario("election: a candidate that cannot win is impatient, votes reset when " .. rule) {
    tags = { "election", "partition" }, seeds = 100,
    cluster = {
      members = 3, pre_vote = false, check_quorum = false,
      candidate_timeout = { 0.3*s, 0.6*s }, vote_resets = rule,
    },
    checks = { progress = rule == "granted" }, -- What is shown by the other is that there may be none.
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

-- Two are left whose timeouts hardly differ: they stand together and tie, again and again.
-- With pauses that double, and the range with them, it takes fewer elections.
for _, backoff in ipairs { 1, 2 } do
  scenario("election: candidates tie, and wait " .. backoff .. " times as long each time") {
    tags = { "election" }, seeds = 200,
    cluster = {
      members = 3, tick = 10*ms, pre_vote = false, check_quorum = false,
      election_spread = 20*ms, candidate_timeout = { 200*ms, 220*ms }, backoff = backoff,
    },
    network = { latency = 15*ms },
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
