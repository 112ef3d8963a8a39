-- One scenario for each kind of result on the built-in core. The names need quotes in a shell.
scenario "it's down" { seeds = 2, run = function(c)
  local leader = c:await_leader()
  leader:crash()
  expect(c:client { endpoints = leader, timeout = 1*s }:put("k", "v"), "the put " .. param("word", "fails"))
end }

scenario "too large" { seeds = 1, run = function(c) c:client():put("k", string.rep("x", 2*MiB)) end }

scenario "a mistake" { seeds = 1, run = function(c) c:no_such_call() end }

scenario "an estimate" { seeds = 30, cluster = { members = 1 },
  expect = { { stat = "mean", of = "drawn", max = 0.1 } },
  run = function() record("drawn", random()) end,
}
