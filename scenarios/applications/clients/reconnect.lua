-- SPDX-License-Identifier: Apache-2.0
-- Do real client libraries hide the failure of the follower that they are connected to? Each one reads every second,
-- watches a key that changes every second, and renews a lease of 10 s. The follower stays away for 20 s.
local OUTAGE, TTL = 20*s, 10

---@class reconnect.seen
---@field failed_reads integer
---@field is_over boolean

---Each starts a client that talks to `victim`, and returns the application that prints the watched values.
---@type table<string, fun(c: table, victim: table, others: table, lease: string, seen: reconnect.seen): table>
local clients = {}

function clients.etcdctl(c, _, others, lease, seen)
  local keeper = c:app { "etcdctl", "lease", "keep-alive", lease, may_exit = true }
  local watcher = c:app { "etcdctl", "watch", "tick", may_exit = true }
  c:cut({ keeper, watcher }, others) -- Until both streams are open.
  keeper:await("keepalived")
  sleep(100*ms)
  c:heal()
  -- etcdctl has no long-lived reader, so each read connects again.
  spawn(function()
    while not seen.is_over do
      if c:exec({ "etcdctl", "get", "service" }).status ~= 0 then seen.failed_reads = seen.failed_reads + 1 end
      sleep(1*s)
    end
  end)
  return watcher
end

function clients.python(c, victim, others, lease, seen)
  local function address(m) return "10.0.0." .. m.id end
  local app = c:app { "python3", "/app/client.py", lease, address(victim), address(others[1]), address(others[2]) }
  app:on("^read failed", function() seen.failed_reads = seen.failed_reads + 1 end)
  app:await("^watching")
  return app
end

local faults = {
  crash = function(_, m) m:crash() end,
  ["power loss"] = function(_, m) m:power_off() end,
  partition = function(c, m) c:isolate(m) end,
}

for name, start in pairs(clients) do
  for fault, inject in pairs(faults) do
    scenario(name .. ": " .. fault) {
      seeds = 8, needs = { "processes", "revisions" },
      run = function(c)
        c:await_healthy()
        local victim, others = c:followers()[1], { c:leader(), c:followers()[2] }
        local cli = c:client { endpoints = others }
        local lease = c:exec({ "etcdctl", "lease", "grant", TTL }).stdout:match("lease (%x+)")
        expect(c:exec({ "etcdctl", "put", "service", "up", "--lease=" .. lease }).status == 0)

        local seen, written, reported, reported_at = { failed_reads = 0, is_over = false }, 0, 0, 0
        start(c, victim, others, lease, seen):on("^(%d+)$", function(_, value)
          expect(tonumber(value) == reported + 1, "the watch skips and repeats nothing")
          reported, reported_at = reported + 1, now()
        end)
        spawn(function()
          while not seen.is_over do
            written = written + 1
            expect(cli:put("tick", written))
            sleep(1*s)
          end
        end)
        sleep(random(2.0, 12.0))
        expect(reported > 0 and seen.failed_reads == 0, "the client works before the fault")

        inject(c, victim)
        local ends, silence = now() + OUTAGE, 0
        while now() < ends do
          sleep(100*ms)
          silence = math.max(silence, now() - reported_at)
        end
        seen.is_over = true
        record("failed_reads", seen.failed_reads)
        record("watch_silence", silence)
        record("watch_lost", reported < written - 1 and 1 or 0)
        local has_lease = cli:get("service") == "up"
        record("lease_lost", has_lease and 0 or 1)
        -- Only a crash resets the connection, and only then does the documented claim hold.
        expect(fault ~= "crash" or (seen.failed_reads == 0 and has_lease), "the client hides a crash")
      end,
    }
  end
end
