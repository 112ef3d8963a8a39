-- SPDX-License-Identifier: Apache-2.0
-- In each round, a member misses writes, and is then the only one that can help another to a majority.
scenario "rivals" { seeds = 1, run = function(c)
  c:await_healthy()
  local function write(member, count)
    local client = c:client { endpoints = member, timeout = 300*ms }
    for _ = 1, count do
      if not client:put("key" .. random(1, 5), unique_value()) then return end
    end
  end

  for round = 1, 6 do
    local late = c[round % 3 + 1]
    c:heal()
    c:isolate(late)
    sleep(1.2*s)
    for _, member in ipairs(c:members()) do write(member, round % 3 == 0 and 25 or 2) end
    if round % 2 == 0 then
      late:power_off()
      late:restart()
    end
  end
  c:heal()
end }
