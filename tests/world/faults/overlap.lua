-- The follower misses the write only because the second isolation outlasts the first.
scenario "overlap" { seeds = 1, run = function(c)
  c:await_healthy()
  local m = c:followers()[1]
  local first = c:inject("isolate", { on = m })
  local storm = c:inject("storm", { latency = 20*ms })
  sleep(1*s)
  c:inject("isolate", { on = m })
  first:undo()
  storm:undo()
  c:client { endpoints = c:leader() }:put("k", "v")
  eventually(function() return m.revision == 2 end)
end }
