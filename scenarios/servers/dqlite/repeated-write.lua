-- A write is committed by the next leader, and its member then sends it again. README.md has the analysis.
scenario "a leader is deposed before it hears that its write is replicated" {
  seeds = 3,
  run = function(c)
    c:await_healthy()
    local old, followers = c:leader(), c:followers()
    local writer = c:client { endpoints = old, timeout = 60*s }
    expect(writer:put("k", "before"))
    for _, m in ipairs(followers) do c:cut(m, old) end
    local write = writer:async("put", "k", "first")
    local client = c:client { endpoints = c:await_leader { other_than = old }, timeout = 1*s }
    eventually(function() return client:get("k") == "first" end, { within = 20*E })
    expect(client:put("k", "second"))
    c:heal()
    write:await()
    client:get("k")
  end,
}
