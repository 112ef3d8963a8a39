-- Tests read the "needed" and "harmless" comments.
scenario "a lease read is fresh in a partition" {
  cluster = { members = 3, read = "lease" },
  run = function(c)
    local first = c:await_leader()
    first:crash() -- harmless, although the script waits for its effect
    expect(not first.alive)
    c:await_leader { other_than = first }
    first:restart()
    c:await_healthy()
    local old = c:leader()
    local a, b = c:client { endpoints = old }, c:client { endpoints = c:followers() }
    a:put("k", "old")
    c:followers()[1]:slow(2) -- harmless
    old:clock { drift = -0.8 } -- needed
    c:isolate(old) -- needed
    c:await_leader { other_than = old, within = 20*s }
    b:put("k", "new")
    old:disk { stall = 10*ms } -- harmless
    sleep(2*s)
    a:get("k")
  end,
}
