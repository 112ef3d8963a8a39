-- Static bootstrap with missing, crashing or misconfigured members, and a second attempt
-- with empty directories and a fresh token. etcd documents that every member has to start;
-- in practice a quorum serves and late members join it (README.md S26).
-- See https://etcd.io/docs/v3.5/op-guide/failures/

scenario "a member is missing: the quorum serves, the late one completes it" {
  claims = { "bootstrap.all" }, note = require("faultline.guarantees").notes["bootstrap.all"],
  seeds = 20,
  cluster = { members = 3, start = "none" },
  run = function(c)
    local late = random(3)
    local first = {}
    for i = 1, 3 do
      if i ~= late then first[#first + 1] = i end
    end
    c:bootstrap { only = first }
    local t = now()
    c:await_leader { within = 10*s }
    local cli = c:client { endpoints = first }
    expect(cli:put("k", "1"), "two of three members accept writes")
    record("serving_after", now() - t)
    sleep(random() * 10*s)
    c:start(c[late])
    eventually(function() return c[late].applied >= c:leader().commit end, { within = 10*s })
    expect(c[late].cluster_id == c:leader().cluster_id, "the late member joins the same cluster")
    expect(c:client { endpoints = { late } }:get("k") == "1", "the late member serves earlier writes")
  end,
}

scenario "a quorum is missing: nobody serves, nothing is lost by waiting" {
  claims = { "bootstrap.all" },
  seeds = 20,
  cluster = { members = 5, start = "none" },
  run = function(c)
    local order = shuffle { 1, 2, 3, 4, 5 }
    c:bootstrap { only = { order[1], order[2] } }
    sleep(choose { 5*s, 30*s })
    expect(c:leader() == nil, "two of five members elect no leader")
    local cli = c:client { endpoints = { order[1], order[2] }, timeout = 5*s }
    expect(cli:put("k", "1") == false, "two of five members accept no write")
    expect(c[order[1]].alive and c[order[2]].alive, "members without a quorum keep running")
    local t = now()
    c:start(c[order[3]])
    c:await_leader { within = 10*s }
    record("elected_after_third", now() - t)
    expect(c:client { endpoints = { order[1], order[2], order[3] } }:put("k", "2"),
      "the third member completes the quorum")
    c:start(c[order[4]])
    c:start(c[order[5]])
    c:await_healthy { within = 10*s }
  end,
}

-- After a failed bootstrap: wipe all, new token. Every id is new, so whoever was
-- forgotten with its old directory is refused and does no harm.
scenario "wipe all and start anew with a new token" {
  claims = { "bootstrap.anew" },
  seeds = 20,
  cluster = { members = 3, start = "none", token = "first" },
  run = function(c)
    c:bootstrap { only = choose { { 1 }, { 1, 2 } } }
    sleep(3*s + random() * 5*s)
    local old = c[1].cluster_id
    local stale = choose { true, false } and c[2].alive
    for i = 1, 3 do
      if c[i].alive and not (stale and i == 2) then
        c[i]:crash()
        c[i]:wipe()
      end
    end
    if stale then
      -- One was forgotten and runs on with its old directory and token.
      c:bootstrap { token = "second", only = { 1, 3 } }
    else
      c:bootstrap { token = "second" }
    end
    c:await_leader { within = 10*s }
    local cli = c:client { endpoints = stale and { 1, 3 } or { 1, 2, 3 } }
    expect(cli:put("k", "1"), "the new cluster accepts writes")
    eventually(function() return c[1].cluster_id ~= old end, { within = 10*s })
    if stale then
      local before = c[2].commit
      sleep(5*s)
      expect(c[2].cluster_id == old and c[2].role ~= "leader",
        "the unwiped member keeps the old cluster id and does not lead")
      expect(c[2].commit == before, "the unwiped member commits nothing")
      c[2]:crash()
      c[2]:wipe()
      c:bootstrap { token = "second", only = { 2 } }
      eventually(function() return c[2].applied >= c:leader().commit end, { within = 10*s })
    end
  end,
}

-- Another token, or another list of members, is another cluster: refused on every
-- message, on both sides, for ever.
scenario "a member with another token is refused" {
  claims = { "bootstrap.anew" },
  seeds = 20,
  cluster = { members = 3, start = "none" },
  run = function(c)
    c:bootstrap { member = { [3] = { token = "elsewhere" } } }
    c:await_leader { within = 10*s }
    sleep(5*s)
    expect(c[3].alive, "the misconfigured member is running")
    expect(c[3].leader == nil, "the misconfigured member has no leader")
    expect(c[3].commit <= 3, "the misconfigured member receives no entries")
    expect(c[3].cluster_id ~= c[1].cluster_id, "the misconfigured member has a different cluster id")
    expect(c:client { endpoints = { 1, 2 } }:put("k", "1"), "the other two members accept writes")
  end,
}

-- The same members, and one that was told of a fourth: its peers know it by id and
-- address, and still it is of another cluster.
scenario "a member with another list of peers is refused" {
  claims = { "bootstrap.anew", "bootstrap.all" },
  seeds = 50,
  cluster = { members = 3, start = "none" },
  run = function(c)
    local m = choose(c:members())
    c:bootstrap { member = { [m.id] = { peers = { 1, 2, 3, "m4" } } } }
    local others = {}
    for _, other in ipairs(c:members()) do
      if other ~= m then others[#others + 1] = other end
    end
    expect(c:client { endpoints = others }:put("k", "1"), "the other two members accept writes")
    sleep(10*s)
    expect(m.alive and m.leader == nil, "the member is running without a leader")
    expect(m.commit <= 4 and m.cluster_id ~= others[1].cluster_id,
      "the misconfigured member has a different cluster id")
  end,
}
