-- Something to be stopped in: what is done at once, and what takes seconds.
local function run(steps)
  return function()
    for _ = 1, steps do sleep(1*us) end
    record("drawn", random(1000))
    expect(random(10) > 1, "a seed in ten fails")
  end
end

scenario "at once" { seeds = 20, cluster = { members = 1 }, run = run(1) }
scenario "in its own time" { seeds = 3, cluster = { members = 1 }, run = run(param("steps", 1000000)) }

experiment "at once, and not" {
  grid = { steps = { 1, 1000000 } },
  seeds = 3,
  cluster = { members = 1 },
  run = function(_, p) run(p.steps)() end,
  figure = { kind = "cdf", x = "drawn", by = "steps" },
}
