-- The discovery service, SRV records and initial learners on real etcd.

scenario "the service is no member, and is healed for the members that wait" {
  cluster = { start = "none", tls = true },
  arms = { "progress" },
  run = function(c)
    c:bootstrap { discovery = "t", only = {} }
    expect(#c == 3 and c:discovery().alive and c:discovery():registered("t") == 0)
    expect(c:discovery():registered("unknown") == 0)
    c:discovery():crash()
    expect(not c:discovery().alive)
    c:bootstrap { discovery = "t" }
  end,
}

scenario "members with one name are refused" {
  cluster = { start = "none", members = 2 },
  run = function(c)
    c:bootstrap { discovery = "t", member = { [2] = { name = "m1" } } }
    eventually(function() return c[1].exit and c[2].exit end)
    expect(c[1].exit:find("^bootstrap: "))
    for _, m in ipairs(c:members()) do m:wipe() end
    c:bootstrap { discovery = "u" }
    c:await_healthy()
  end,
}

scenario "SRV records lead members and tools to the voters" {
  cluster = { start = "none", peer_tls = true },
  run = function(c)
    c:dns { fails = true }
    c:bootstrap { srv = "Example.test", only = { 1 } }
    eventually(function() return c[1].exit end)
    c:dns(true)
    c:bootstrap { srv = "example.test" }
    c:await_healthy()
    expect(#c:followers() == 2)
    local put = { "etcdctl", "--discovery-srv=example.test", "put", "k", "v" }
    expect(c:exec(put).status == 0 and c:client():get("k") == "v")
    c:dns("_etcd-client._tcp.example.test.", { srv = {} })
    expect(c:exec(put).stderr:find("no such host"))
  end,
}

scenario "an initial learner serves when the scenario starts" {
  cluster = { members = 1, learners = 1 },
  run = function(c)
    expect(#c == 2 and c[2].role == "learner")
    c[2]:crash()
    expect(c:client { endpoints = { 1 } }:put("k", "v"), "it is no part of the quorum")
    c:start(2)
    c:await_converged()
    expect(c:promote(c[2]))
  end,
}

scenario "a learner that has forgotten the operator's login counts as healthy" {
  cluster = { members = 1, learners = 1, auth = true, snapshot_entries = 5 },
  run = function(c)
    sleep(500*ms)
    c[2]:crash()
    c[2]:restart()
    c:await_healthy { within = 5*s }
  end,
}

scenario "an initial learner joins each scripted bootstrap" {
  cluster = { start = "none", members = 2, learners = 1 },
  run = function(c)
    for _, token in ipairs { "first", "second" } do
      for _, m in ipairs(token == "second" and c:members() or {}) do
        m:crash()
        m:wipe()
      end
      c:bootstrap { discovery = token }
      c:await_healthy()
      expect(c[3].role == "learner" and c[3].cluster_id == c[1].cluster_id)
      expect(c:discovery():registered(token) == 2)
    end
  end,
}

scenario "a learner that waits for a quorum does not prolong the run" {
  cluster = { start = "none", learners = 1 },
  tolerance = "exceeded",
  run = function(c)
    c:bootstrap { only = { 1, 4 } }
    sleep(2*s)
    expect(not c[4].alive)
  end,
}
