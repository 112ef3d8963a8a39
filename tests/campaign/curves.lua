-- Figures with all there is, rows about two points, and one about a published distribution.
experiment "lags" {
  grid = { size = { 3, 5 }, lag = { 1, 10, 100 }, mode = { "a", "b" } },
  seeds = 8,
  intends = { "ignored_option" }, -- `mode` only makes panels.
  cluster = { members = 1 },
  run = function(_, p)
    for _ = 1, 4 do record("wait", p.lag * ms * (1 + random() / p.size)) end
  end,
  figure = {
    {
      kind = "line", x = "lag", y = "median of wait", by = "size", panels = "mode",
      log_x = true, log_y = true, x_unit = "ticks", y_unit = "ms",
      curves = {
        { file = "curves.csv", x = "at", y = "half", y_unit = "ms", title = "Nobody 1999", rows = { who = "me" } },
      },
    },
    { name = "by lag", kind = "cdf", x = "wait", where = { mode = "a", size = 3 }, x_unit = "ms", y_unit = "%" },
  },
  expect = {
    { where = { lag = 10, mode = "a" }, over = { lag = 100 }, of = "wait", max = param("most", 0.5) },
    { where = { lag = 100, mode = "b" }, over = { lag = 1 }, stat = "mean", of = "wait", near = 100 },
    {
      where = { lag = 1, mode = "a", size = 3 }, of = "wait", max = 0.5,
      curve = { file = "curves.csv", x = "value", y = "share", x_unit = "ms", rows = { who = "me" }, title = "Nobody" },
    },
  },
}
