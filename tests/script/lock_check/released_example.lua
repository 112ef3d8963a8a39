-- Two copies of lead.sh elect a leader with an etcd lock. Only the newest leader may work.
-- To test your own program, replace the command line and the patterns, and name it with --program.
scenario "one leader at a time" {
  strict = true,
  run = function(c)
    c:await_healthy()

    local leader
    for _ = 1, 2 do
      local app = c:app { "lead.sh" }
      app:on("^became leader", function(a) leader = a end)
      app:on("^working", function(a) expect(a == leader, "only the newest leader works") end)
    end

    sleep(30*s) -- `faultline fuzz` injects its faults meanwhile.
    expect(leader, "someone leads")
  end,
}
