-- Stage 1: elections. The core accepts no writes yet, so progress is not checked.

local function trial(name, run)
  scenario(name) { tags = { "tutorial" }, seeds = 100, tolerance = "exceeded", cluster = { members = 3 }, run = run }
end

trial("somebody is elected, and stays", function(c)
  local leader = c:await_leader { within = 5*s }
  sleep(10*s)
  expect(c:leader() == leader, "the leader is stable without faults")
end)

trial("a leader that is cut off is replaced", function(c)
  local old = c:await_leader { within = 5*s }
  c:isolate(old)
  local new = c:await_leader { other_than = old, within = 10*s }
  expect(new.term > old.term, "a new leader has a higher term")
  c:heal()
  eventually(function() return old.role == "follower" and old.leader == new end, { within = 5*s })
end)

trial("votes get lost, and late, and leaders do not last", function(c)
  c:network { loss = 0.2, latency = { 1*ms, 400*ms } }
  for _ = 1, 10 do
    local leader = c:leader()
    if leader then c:isolate(leader) end
    sleep(random(0.5, 4.0))
    c:heal()
  end
end)
