-- What clients see in each of the five failures. These scenarios measure; the checkers decide their verdicts.
-- scenarios/servers/claims/modes.lua injects the same faults into real servers.
local common, guarantees = require "common", require "faultline.guarantees"

local OUTAGE, SEEDS = 8*s, common.seeds(101, 11)

---@class faultline.single_failure
---@field role "follower"|"leader"
---@field fault "crash"|"power_off"
---@field title string of its row
---@field note? string
---@field is_further? boolean the role's other fault is the one that its id stands for in JSON

---@type fun(name: string, failure: faultline.single_failure)
local function lose_one(name, failure)
  scenario(name) {
    failure_mode = failure.role, seeds = SEEDS, cluster = { members = 3 },
    note = failure.note,
    run = function(c)
      record("row: " .. failure.title, 1)
      if failure.is_further then record("is_further_fault", 1) end
      c:await_healthy()
      c:measure_failure(function()
        local victim = failure.role == "leader" and c:await_leader() or choose(c:followers())
        victim[failure.fault](victim)
        sleep(OUTAGE)
        victim:restart()
      end)
    end,
  }
end

-- A crashed process's machine resets its connections at once, and a machine without power is silent. That matters more
-- to clients than the member's role, so each role gets both faults.
lose_one("a follower crashes, and restarts after 8 s",
         { role = "follower", fault = "crash", title = "A follower crashes" })
lose_one("a follower loses power for 8 s",
         { role = "follower", fault = "power_off", title = "A follower loses power", is_further = true })
lose_one("the leader loses power for 8 s",
         { role = "leader", fault = "power_off", title = "The leader loses power", note = guarantees.causes.leader })
lose_one("the leader crashes, and restarts after 8 s",
         { role = "leader", fault = "crash", title = "The leader crashes", is_further = true })

scenario "both followers lose power for 8 s" {
  failure_mode = "majority", seeds = SEEDS, cluster = { members = 3 },
  note = guarantees.causes.majority,
  run = function(c)
    record("row: A majority loses power", 1)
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
  failure_mode = "partition", seeds = SEEDS, cluster = { members = 3 },
  note = guarantees.causes.partition,
  run = function(c)
    record("row: The leader is cut off", 1)
    c:await_healthy()
    c:measure_failure(function()
      c:isolate(c:await_leader())
      sleep(OUTAGE)
      c:heal()
    end)
  end,
}

scenario "two of three members start 8 s late" {
  failure_mode = "bootstrap", seeds = SEEDS, cluster = { members = 3, start = "none" },
  run = function(c)
    record("row: Bootstrap: late start", 1)
    c:measure_failure(function()
      c:bootstrap { only = { c[1] } }
      sleep(OUTAGE)
      c:start(c[2])
      c:start(c[3])
    end)
  end,
}
