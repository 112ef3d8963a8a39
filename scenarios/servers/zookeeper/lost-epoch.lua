-- A member replaces its epoch files by renames, and does not sync their folder. README.md has the analysis.
scenario "a member loses power soon after an election" {
  seeds = 8, seeds_per_boot = 8,
  cluster = { members = 1, ordered_names = param("ordered_names", false) },
  run = function(c)
    c:await_healthy()
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    expect(c:client():put("k", "v"))
    c:end_boot()
    c[1]:power_off()
  end,
}
