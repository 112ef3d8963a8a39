-- What clients see in each of the five failures. These scenarios measure; the checkers decide their verdicts.
-- scenarios/servers/claims/modes.lua injects the same faults into real servers.
local common, guarantees = require "common", require "guarantees"

local OUTAGE, SEEDS = 8*s, common.seeds(101, 11)

scenario "a follower crashes, and restarts after 8 s" {
  failure_mode = "follower", seeds = SEEDS, cluster = { members = 3 }, network = { tcp = true },
  run = function(c)
    c:await_healthy()
    c:measure_failure(function()
      local follower = choose(c:followers())
      follower:crash()
      sleep(OUTAGE)
      follower:restart()
    end)
  end,
}

scenario "the leader loses power for 8 s" {
  failure_mode = "leader", seeds = SEEDS, cluster = { members = 3 }, network = { tcp = true },
  note = guarantees.causes.leader,
  run = function(c)
    c:await_healthy()
    c:measure_failure(function()
      local leader = c:await_leader()
      leader:power_off()
      sleep(OUTAGE)
      leader:restart()
    end)
  end,
}

scenario "both followers lose power for 8 s" {
  failure_mode = "majority", seeds = SEEDS, cluster = { members = 3 }, network = { tcp = true },
  note = guarantees.causes.majority,
  run = function(c)
    c:await_healthy()
    c:measure_failure(function()
      local followers = c:followers()
      for _, m in ipairs(followers) do m:power_off() end
      sleep(OUTAGE)
      for _, m in ipairs(followers) do m:restart() end
    end)
  end,
}

scenario "the leader is cut off for 8 s" {
  failure_mode = "partition", seeds = SEEDS, cluster = { members = 3 }, network = { tcp = true },
  note = guarantees.causes.partition,
  run = function(c)
    c:await_healthy()
    c:measure_failure(function()
      c:isolate(c:await_leader())
      sleep(OUTAGE)
      c:heal()
    end)
  end,
}

scenario "two of three members start 8 s late" {
  failure_mode = "bootstrap", seeds = SEEDS, cluster = { members = 3, start = "none" }, network = { tcp = true },
  run = function(c)
    c:measure_failure(function()
      c:bootstrap { only = { c[1] } }
      sleep(OUTAGE)
      c:start(c[2])
      c:start(c[3])
    end)
  end,
}
