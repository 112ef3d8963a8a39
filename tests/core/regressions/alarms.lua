-- Alarms must be listed through the log: an isolated member's local state can miss one.
scenario "alarms: a member that is cut off does not deny one" {
  tags = { "quota", "partition" }, seeds = 10,
  cluster = { members = 3, quota = 64*KiB },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local alone = choose(c:members())
    c:isolate(alone)
    c:await_leader { other_than = alone, within = 20*s }
    local others = {}
    for _, m in ipairs(c:members()) do if m ~= alone then others[#others + 1] = m end end
    local cli = c:client { endpoints = others }
    eventually(function()
      local ok, err = cli:put("k" .. now(), ("x"):rep(8*KiB))
      return not ok and err.code == "no space"
    end, { within = 20*s })
    expect(#cli:alarms() == 1, "the alarm is raised before the write is rejected")
    local there = c:client { endpoints = { alone } }
    local list, err = there:alarms()
    expect(not list and err.code:find "timeout" or not list and err.code == "no leader",
      "listing alarms fails without a quorum")
    c:heal()
    eventually(function()
      list = there:alarms()
      return list and #list == 1
    end, { within = 30*s })
  end,
}
