-- New voters start only after their addition, so too many at once would leave no running quorum.
scenario "concurrent additions survive leader crashes" {
  seeds = 20, limit = 10*min, cluster = { members = choose { 1, 2, 3 } },
  run = function(c)
    local pending = 3
    for _ = 1, 3 do
      local leader = c:await_leader { within = 1*min }
      sleep(50*ms)
      spawn(function()
        c:add_member {}
        pending = pending - 1
      end)
      sleep(random(0.0, 0.015))
      leader:crash()
      leader:restart()
    end
    eventually(function() return pending == 0 end, { within = 5*min })
  end,
}
