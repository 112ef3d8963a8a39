-- SPDX-License-Identifier: Apache-2.0
-- Election time across a wide area, with equal and with different logs: Ongaro 2014, sections 9.4 and 9.5. No number is
-- fitted. The mean of 475 ms is in the text; the other means and the curves are model-labelled readings of the figure.
-- The bounds were fixed before the first run: each mean within 10 %, and a distance of at most 0.1 from each curve.

local sized = require "sized"

local MEANS = { [0] = 493*ms, 550*ms, 715*ms } -- With different logs, by how many members are down.

-- The dissertation's simulator delivers single messages, and has neither a disk nor a store.
local network, disk = { tcp = false, latency = { 30*ms, 40*ms } }, { sync = 0 }

---@type fun(rule: "granted"|"asked"): table
local function cluster_with(rule)
  return {
    members = 5, election = 300*ms, heartbeat = 30*ms, tick = 1*ms, commit_interval = 0,
    pre_vote = false, check_quorum = false, vote_resets = rule, first_timeout = "full",
  }
end

---Stops all members, and measures the election among those that start again. Their timers begin together.
---@type fun(c: faultline.cluster, has_different_logs: boolean, down: integer)
local function measure(c, has_different_logs, down)
  c:await_healthy()
  local leader, members = c:leader(), c:followers()
  local cli = c:client { endpoints = leader }
  cli:put("k", "v")

  for _, m in ipairs(members) do -- Each member stops one entry after the previous one.
    sleep(200*ms)
    m:crash()
    if has_different_logs then cli:async("put", "k", m.name) end
  end
  sleep(200*ms)
  leader:crash()
  table.insert(members, leader)
  sleep(200*ms) -- No message of the old leader is in flight any more.

  for i = 1, #members - down do members[i]:restart() end
  local began = now()
  c:await_leader()
  record("election_time", now() - began)
end

---@type fun(where: table, mean: number): table
local function published(where, mean)
  return { of = "election_time", stat = "mean", where = where, near = mean, published = true }
end

experiment "different logs" (sized {
  source = "Ongaro 2014, sections 9.4 and 9.5",
  tags = { "election" },
  intends = { "no_quorum", "failed_requests" },
  grid = { logs = { "same", "different" }, rule = { "granted", "asked" } },
  seeds = 300,
  cluster = function(p) return cluster_with(p.rule) end,
  network = network,
  disk = disk,
  run = function(c, p) measure(c, p.logs == "different", 1) end,
  expect = {
    published({ logs = "same", rule = "granted" }, 475*ms),
    published({ logs = "different", rule = "granted" }, MEANS[1]),
  },
  figure = { kind = "cdf", x = "election_time", x_unit = "ms", by = "logs", panels = "rule" },
})

local expected, curves = {}, {}
for down = 0, 2 do
  local curve = { file = "published/ongaro-different-logs.csv", x = "ms", x_unit = "ms", y = "share",
                  rows = { down = tostring(down) }, where = { down = down }, title = "Ongaro 2014" }
  table.insert(curves, curve)
  table.insert(expected, published({ down = down }, MEANS[down]))
  table.insert(expected, { of = "election_time", where = { down = down }, curve = curve, max = 0.1 })
end

experiment "different logs, by members down" (sized {
  source = "Ongaro 2014, section 9.5",
  tags = { "election" },
  intends = { "no_quorum", "failed_requests" },
  grid = { down = { 0, 1, 2 } },
  seeds = 500,
  cluster = cluster_with("granted"),
  network = network,
  disk = disk,
  run = function(c, p) measure(c, true, p.down) end,
  expect = expected,
  figure = { kind = "cdf", x = "election_time", x_unit = "ms", by = "down", curves = curves, x_range = { 0, 1.5 } },
})
