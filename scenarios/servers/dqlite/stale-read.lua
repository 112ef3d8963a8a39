-- A leader answers reads without asking a quorum. README.md has the analysis.
scenario "a leader resumes after its successor has taken a write" {
  seeds = 3,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local reader = c:client { endpoints = old }
    expect(reader:put("k", "old"))
    old:pause()
    c:isolate(old)
    local writer = c:client { endpoints = c:await_leader { other_than = old }, timeout = 1*s }
    eventually(function() return writer:put("k", "new") end, { within = 20*E })
    old:resume()
    reader:get("k")
  end,
}
