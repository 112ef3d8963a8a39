-- Who was cut off comes back: Ongaro 2014, sections 4.2.3 and 9.6. A follower that hears
-- nothing for k election timeouts stands for election again and again; its term is about
-- k / 1.5 higher when it returns, and plain Raft changes its leader for it, once. With
-- PreVote nothing happens at all.

local sized = require "sized"

-- Between two changes of the term lies a timeout of E to 2 E; one more is for the election
-- that follows.
local expected = {
  { where = { prevote = "on" }, stat = "max", of = "changes", max = 0 },
  { where = { prevote = "on" }, stat = "max", of = "terms", max = 0 },
  { where = { prevote = "off" }, stat = "min", of = "changes", min = 1 },
  { where = { prevote = "off" }, stat = "median", of = "changes", near = 1, within = 0, published = true },
}
for _, timeouts in ipairs { 10, 20, 40 } do
  expected[#expected + 1] = {
    where = { prevote = "off", timeouts = timeouts }, stat = "mean", of = "terms", near = timeouts / 1.5 + 0.5,
    within = 0.1,
  }
end

experiment "a follower comes back, by what it does meanwhile" (sized {
  source = "Ongaro 2014, sections 4.2.3 and 9.6; the number of terms is derived",
  tags = { "election" },
  grid = { prevote = { "off", "on" }, timeouts = { 5, 10, 20, 40 } },
  seeds = 200,
  on_server = {
    grid = { prevote = { "off", "on" }, timeouts = { 10, 20 } }, seeds = 2,
    differs = function(row)
      return row.near and "TCP connections resume one by one, and the follower goes on campaigning" or nil
    end,
  },
  cluster = function(p)
    local is_on = p.prevote == "on"
    if offers("processes") then return { members = 5, pre_vote = is_on } end -- etcd always checks the quorum.
    return {
      members = 5, tick = 10*ms, heartbeat = 100*ms, election = 1*s, pre_vote = is_on, check_quorum = is_on,
      commit_interval = 0,
    }
  end,
  network = { tcp = false }, -- In the dissertation, a follower that is back is heard at once, and there is no store.
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local leader, changes = c:leader(), 0
    local away, before = choose(c:followers()), leader.term
    c:isolate(away)
    sleep(p.timeouts * 1*s)
    at("role:leader", { every = 1 }, function() changes = changes + 1 end)
    c:heal()
    sleep(10*s)
    local after = c:await_leader { within = 10*s }
    record("changes", changes)
    record("terms", after.term - before)
  end,
  figure = {
    x = "timeouts", x_label = "time isolated (election timeouts)", y = "mean of terms", y_label = "increase in term",
    by = "prevote", by_label = "PreVote",
  },
  expect = expected,
})
