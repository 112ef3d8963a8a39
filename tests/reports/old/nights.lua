-- The project whose memory release 0.14.0 wrote on nights 1 and 2.
local small = { members = 1 }

scenario "a rare bug" { strict = true, seeds = 5, cluster = small, run = function(c)
  expect(c:seed() ~= 10007)
end }

scenario "a rare outage" { strict = true, seeds = 5, cluster = small,
  expect = { { of = "outage_time", stat = "max", max = 3*s } },
  run = function(c) record("outage_time", c:seed() == 20009 and 9*s or 1*s) end }

scenario "a mean that one run exceeds" { strict = true, seeds = 5, cluster = small,
  expect = { { of = "latency", stat = "mean", max = 3*s } },
  run = function(c) record("latency", c:seed() % 100 == 7 and 9*s or 1*s) end }
