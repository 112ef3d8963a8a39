-- SPDX-License-Identifier: Apache-2.0
-- A leader returns while its peers take 100 writes a second. At 70 ms, its pipeline carries only 57 messages a second.
-- In the first case, etcd 3.5.30 needs 22 s in the simulation, and 23 s natively.
local FAR = { tcp = true, rtt = 70*ms }

for _, case in ipairs {
  { name = "at the first keepalive probe", least = 19, most = 24 },
  { name = "at the second probe, if it missed the first", down = 33*s, least = 9, most = 14 },
  { name = "at once if it is near", network = { tcp = true, rtt = 2*ms } },
  { name = "at once under a light load", rate = 10 },
  { name = "at once if only its process died", fault = "crash" },
  { name = "at once after a read timeout", network = { tcp = true, rtt = 70*ms, read_timeout = 5*s } },
  { name = "at once without tcp", network = { tcp = false, rtt = 70*ms } },
} do
  scenario("a former leader serves again " .. case.name) {
    network = case.network or FAR,
    run = function(c)
      c:await_healthy()
      local old = c:await_leader()
      local load = c:load { rate = case.rate or 100, mix = { put = 1 }, clients = 10, endpoints = c:followers() }
      old[case.fault or "power_off"](old)
      sleep(case.down or 8*s)
      old:restart()

      local repaired, failed = now(), now()
      local client = c:client { endpoints = old, timeout = 1*s }
      while now() < repaired + 28*s do
        if not client:put("key", "value") then failed = now() end
        sleep(0.5*s)
      end
      load:stop()
      local delay = failed - repaired
      expect(delay >= (case.least or 0) and delay <= (case.most or 2), ("it failed for %.1f s"):format(delay))
    end,
  }
end

scenario "a default deadline waits for the stream" {
  cluster = { election = 500*ms }, network = FAR,
  run = function(c)
    c:await_healthy()
    local old = c:await_leader()
    c:load { rate = 100, mix = { put = 1 }, clients = 10, endpoints = c:followers() }
    old:power_off()
    sleep(3*s)
    old:restart()
    sleep(5*s)

    local began, client = now(), c:client { endpoints = old, timeout = 1*s }
    eventually(function() return client:put("key", "value") end)
    expect(now() - began > 30 * E, "the usual deadline would have sufficed")
  end,
}
