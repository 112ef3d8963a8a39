experiment "three members start no later than one" {
  grid = { n = { 1, 3 } },
  seeds = 5,
  cluster = function(p) return { members = p.n } end,
  expect = { { of = "start", where = { n = 3 }, over = { n = 1 }, max = param("max", 1) } },
  run = function(c)
    expect(c:client():put("k", "v"))
    record("start", now())
  end,
}
