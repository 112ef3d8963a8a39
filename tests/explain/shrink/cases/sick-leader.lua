-- The flaw is the election timeout of 5 s. With 1 s, the scenario holds.
scenario "killing a slow leader restores writes within 4.5 s" {
  cluster = { election = 5*s }, run = function(c)
  c:await_healthy()
  local leader = c:leader()
  local cli = c:client { endpoints = c:followers(), timeout = 300*ms }
  c:inject("late", { on = leader, latency = 400*ms })
  sleep(2*s)
  leader:crash()
  eventually(function() return cli:put("k", "v") end, { within = 4.5*s })
end }
