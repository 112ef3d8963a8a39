-- Crash recovery writes pages while it syncs their files, and then forgets to sync them. README.md has the analysis.
scenario "the power fails after a crash recovery" {
  seeds = 32, seeds_per_boot = 32,
  cluster = { thread_delay = 1*ms },
  run = function(c)
    c:await_healthy()
    c:end_boot()
    for round = 1, 2 do
      expect(c:client():put("k", round))
      c[1]:power_off()
      c[1]:restart()
      c:await_healthy()
    end
  end,
}
