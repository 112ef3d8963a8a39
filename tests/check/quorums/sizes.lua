-- SPDX-License-Identifier: Apache-2.0
-- What the built-in core does with declared sizes, and what a scenario may ask about them.

-- One follower is near, and three are 50 ms away.
local function time_write(c)
  c:await_healthy()
  local leader, followers = c:leader(), c:followers()
  for i = 2, 4 do c:link(leader, followers[i], { latency = 50*ms }) end
  local client = c:client { endpoints = leader }
  expect(client:put("k", "v"))
  local began = now()
  expect(client:put("k", "w"))
  return now() - began
end

scenario "two of five commit" {
  seeds = 3, cluster = { members = 5, quorums = "elect=4; commit=2" },
  run = function(c) expect(time_write(c) < 20*ms) end,
}

scenario "by default, three of five commit" {
  seeds = 3, cluster = { members = 5 },
  run = function(c) expect(time_write(c) > 50*ms) end,
}

scenario "a leader that commits alone also reads alone, and ends leases" {
  seeds = 3, cluster = { quorums = "elect=all; commit=1" },
  run = function(c)
    local leader = c:await_leader()
    local client = c:client { endpoints = leader }
    expect(client:put("k", "v", { lease = client:grant(3) }))
    for _, m in ipairs(c:followers()) do m:crash() end
    expect(client:get("k") == "v")
    sleep(6*s)
    expect(client:get("k") == nil)
  end,
}

scenario "the questions, with sizes" {
  seeds = 1, cluster = { members = 5, quorums = "elect=4; commit=2" },
  run = function(c)
    c:await_leader()
    expect(c:is_quorum { 1, 2, 3, 5 } and not c:is_quorum { 1, 2, 3 } and not c:is_quorum {})
    expect(c:spare() == 1 and c:spare(4) == 0 and #c:minority() == 1 and #c:majority() == 4)
    expect(not offers("change"))
  end,
}

scenario "the questions, with majorities" {
  seeds = 1, cluster = { members = 4, learners = 1 },
  run = function(c)
    c:await_healthy()
    expect(c:is_quorum { 1, 2, 3 } and not c:is_quorum { 1, 2, 5 } and c:is_quorum({ 1, 2 }, { 1, 2, 3 }))
    expect(c:spare() == 1 and c:spare(5) == 2 and c:spare(1) == 0)
    expect(offers("change"))
  end,
}
