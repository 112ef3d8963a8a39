-- Stage 4: snapshots. Logs are compacted, and a lagging member catches up from a snapshot.

local function trial(name, run)
  scenario(name) {
    tags = { "tutorial" }, seeds = 100,
    cluster = { members = 3, snapshot_entries = 20, catchup_entries = 1 },
    run = run,
  }
end

trial("the beginning of the log is gone", function(c)
  local cli = c:client()
  for i = 1, 100 do cli:put("answer", tostring(i)) end
  c:await_converged()
  for _, m in ipairs(c:members()) do
    expect(not m:term_at(2), "entry 2 is compacted")
    expect(m:term_at(m.last_index), "the last entry is retained")
  end
end)

trial("who was away for long catches up", function(c)
  c:load { clients = random(2, 10), keys = 3, timeout = 2*s }
  for _ = 1, 5 do
    local m = choose(c:members())
    if random(2) == 1 then c:isolate(m) else m:crash() end
    sleep(random(0.0, 4.0))
    c:heal()
    if not m.alive then m:restart() end
    sleep(random(0.0, 1.0))
  end
end)
