-- A deposed leader must discard the entries that it could not commit. README.md has the analysis.
scenario "a deposed leader rejoins with uncommitted entries" {
  needs = { "processes" }, seeds = 20,
  run = function(c)
    c:await_healthy()
    local old, rest = c:leader(), c:followers()
    local stranded = c:client { endpoints = old, timeout = 200*ms }
    expect(stranded:put("before", "v"))
    c:isolate(old)
    for i = 1, 4 do stranded:put("uncommitted" .. i, "v") end
    c:await_leader { other_than = old }
    local client = c:client { endpoints = rest }
    for i = 1, 8 do client:put("committed" .. i, "v") end
    sleep(random() * 3*E)
  end,
}
