-- Fails on about 2% of seeds.
scenario "a renewed lease survives a stuck leader" {
  cluster = { members = 3, lease_fencing = false },
  run = function(c)
    c:await_healthy { within = 20*s }
    local old = c:leader()
    local cli = c:client { endpoints = c:followers() }
    local lease = cli:grant(5*s)
    lease:auto(true)
    cli:put("held", "v", { lease = lease })
    c:followers()[1]:clock { jump = 3*s } -- harmless
    old:slow(1e6, "raft") -- needed
    sleep(9*s)
    old:slow(1, "raft")
    sleep(3*s)
  end,
}
