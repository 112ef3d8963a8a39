-- Stage 2: replication. There are partitions but no crashes, so votes need not be durable yet and the
-- `persisted` checker is disabled.

local function trial(name, run)
  scenario(name) {
    tags = { "tutorial" }, seeds = 100, checks = { persisted = false }, cluster = { members = 3 }, run = run,
  }
end

trial("what is written is read, at every member", function(c)
  local cli = c:client()
  cli:put("answer", "42")
  for _, m in ipairs(c:members()) do
    expect(c:client { endpoints = { m } }:get("answer") == "42", "every member returns the write")
  end
end)

trial("an acknowledged write outlives the rule of its leader", function(c)
  local cli = c:client()
  for i = 1, 5 do
    eventually(function() return (cli:put("answer", tostring(i))) end)
    local old = c:await_leader()
    c:isolate(old)
    c:await_leader { other_than = old }
    expect(cli:get("answer") == tostring(i), "the new leader has the write")
    c:heal()
  end
end)

trial("leaders change under load", function(c)
  c:load { clients = random(2, 10), keys = 3, timeout = 2*s }
  for _ = 1, 8 do
    sleep(random(0.0, 2.0))
    local pair = shuffle(c:members())
    if random(2) == 1 then c:isolate(c:leader() or pair[1]) else c:cut(pair[1], pair[2]) end
    sleep(random(0.0, 3.0))
    c:heal()
  end
end)
