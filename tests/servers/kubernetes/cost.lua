-- SPDX-License-Identifier: Apache-2.0
-- One simulated minute of light load, for comparing cases/sound.yaml with cost.yaml.
-- See scenarios/manual/evidence/performance.md.
scenario "cost" { seeds = 1, run = function(c)
  c:await_healthy()
  sleep(15*s - now())
  c:load { rate = 10 }
  sleep(45*s)
end }
