-- SPDX-License-Identifier: Apache-2.0
-- The conditions of native.csv. "leader-8" is the fault `leader` for 8 s, and "loss30" loses 30 % of all packets.
local function outage(members, fail, seconds)
  for _, m in ipairs(members) do m[fail](m) end
  sleep(seconds)
  for _, m in ipairs(members) do m:restart() end
end

local faults = {}

function faults.follower(c, seconds) outage({ choose(c:followers()) }, "crash", seconds) end
function faults.leader(c, seconds) outage({ c:await_leader() }, "power_off", seconds) end
function faults.majority(c, seconds) outage(c:followers(), "power_off", seconds) end

function faults.partition(c, seconds)
  c:isolate(c:await_leader())
  sleep(seconds)
  c:heal()
end

function faults.bootstrap(c, seconds)
  c:bootstrap { only = { c[1] } }
  sleep(seconds)
  c:start(c[2])
  c:start(c[3])
end

function faults.pause(c, seconds)
  local leader = c:await_leader()
  leader:pause()
  sleep(seconds)
  leader:resume()
end

function faults.loss(c, seconds, percent)
  c:network { loss = percent / 100 }
  sleep(seconds)
  c:network { loss = 0 }
end

for name in param("conditions", "leader-8"):gmatch("%S+") do
  local kind, percent, seconds = name:match("^(%a+)(%d*)-(%d+)$")
  scenario(name) {
    cluster = { start = kind == "bootstrap" and "none" or nil },
    network = { tcp = true },
    run = function(c)
      if kind ~= "bootstrap" then
        c:await_healthy()
        sleep(random() * s)
      end
      c:measure_failure(function() faults[kind](c, tonumber(seconds), tonumber(percent)) end)
    end,
  }
end
