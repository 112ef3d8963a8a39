-- SPDX-License-Identifier: Apache-2.0
-- Measures overlapping faults. "crash:leader:0.5:4" crashes the leader after 0.5 s, for 4 s. Victims are named by their
-- role before the first fault, since a seed does not fix who leads natively.
local function inject(c, kind, victim, seconds)
  if kind == "disk_stall" then
    victim:disk { stall = seconds }
    return sleep(seconds)
  end

  local options = { loss = { loss = 0.1 }, storm = { latency = 100*ms } }
  local fault = c:inject(kind, options[kind] or { on = victim })
  sleep(seconds)
  fault:undo()
end

local schedule = param("schedule", "crash:leader:0:4")

scenario "schedule" {
  run = function(c)
    c:await_healthy()
    sleep(random() * s)
    c:measure_failure(function()
      local victims = { leader = c:await_leader(), follower = c:followers()[1] }
      local end_time = 0
      for kind, role, start, length in schedule:gmatch "([%a_]+):(%a+):([%d.]+):([%d.]+)" do
        end_time = math.max(end_time, tonumber(start) + tonumber(length))
        spawn(function()
          sleep(tonumber(start))
          inject(c, kind, victims[role], tonumber(length))
        end)
      end
      sleep(end_time + 1*ms)
    end)
  end,
}
