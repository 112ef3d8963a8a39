-- SPDX-License-Identifier: Apache-2.0
-- Each round's note has another word, so no loop folds, and the script is too long for its own view.
scenario "a key is lost early in a long script" { seeds = 1, tags = { param("tag", "plain") }, run = function(c)
  c:await_healthy()
  local holder, cli = c:client { endpoints = c[1] }, c:client { endpoints = c[2] }
  local lease = holder:grant(5*s)
  lease:auto(true)
  holder:put("k", "v", { lease = lease })
  if param("by", "lease") == "delete" then cli:delete("k") end

  for round = 1, param("faults", 20) do
    local m = round == 1 and c[1] or c[3]
    m:power_off()
    sleep(round == 1 and 15*s or 1*s)
    m:restart()
    c:await_healthy()
    for letter = 1, 10 do
      note(string.char(96 + letter):rep(round))
      cli:put("other", round)
    end
  end
  expect(cli:get("k") == "v")
end }
