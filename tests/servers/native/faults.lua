-- SPDX-License-Identifier: Apache-2.0
-- Each fault must have its effect on a real process. No expectation depends on the host being fast.
local function await_write(client, value)
  eventually(function() return client:put("k", value or "v") end, { within = 60*s })
end

scenario "faults of a machine" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local m, client = c[1], c:client { timeout = 1*s }
    await_write(client)

    m:pause()
    expect(client:get("k") == false, "a paused member does not reply")
    m:resume()

    local impatient = c:client { timeout = 50*ms }
    for _ = 1, 20 do -- A thread that outlives the pause is a matter of chance.
      await_write(client)
      impatient:get("k")
      m:pause()
      expect(impatient:get("k") == false, "a pause takes effect at once")
      m:resume()
    end
    await_write(client)

    m:disk { stall = 2*s }
    expect(not client:put("k", "stalled"), "a write waits for its sync")
    await_write(client)

    at("before:syscall fdatasync /wal/", { member = m, nth = 1 }, function() m:crash() end)
    eventually(function() return not client:put("k", "interrupted") and not m.alive end, { within = 60*s })
    m:restart()
    await_write(client)

    m:power_off()
    expect(#m:list_files("/data") > 0, "the data outlives the power")
    m:restart()
    await_write(client)
  end,
}

scenario "faults of the network" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local m, client = c[1], c:client { timeout = 1*s }
    await_write(client)

    c:cut(client, m)
    expect(client:get("k") == false, "a cut drops requests")
    c:heal()
    await_write(client)

    c:link(client, m, { mtu = 600 })
    expect(not client:put("k", ("x"):rep(2000)), "a black hole drops large packets")
    c:link(client, m, { mtu = 1500, latency = 200*ms })
    await_write(client)

    local began = now()
    await_write(client)
    expect(now() - began >= 200*ms, "a slow link delays requests")
  end,
}

scenario "a leader is replaced" {
  seeds = 1,
  run = function(c)
    local leader = c:await_leader { within = 60*s }
    c:isolate(leader)
    local successor = c:await_leader { other_than = leader, within = 60*s }
    await_write(c:client { endpoints = { successor } })
    c:heal()
  end,
}
