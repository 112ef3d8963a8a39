-- Run it with unsynced-driver.lua. README.md has the analysis.
scenario "a new server restarts after a power loss" {
  needs = { "processes", "power_loss" }, seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:client {}:put("k", "v"))
    c[1]:power_off()
  end,
}
