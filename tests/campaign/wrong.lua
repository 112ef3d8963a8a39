scenario "sleeps too soundly" {
  strict = false,
  cluster = { members = 3 },
  run = function(c)
    slep(1*s)
  end,
}
