-- Run from a copy of scenarios/swarm.
local faults = require "faults"

scenario "the fuzzer restarts a member that stops after the fault has ended" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local swarm = faults.begin(c, {})
    local m = c:followers()[1]
    m:disk { stall = 12*s }
    expect(c:client { endpoints = c:leader() }:put("k", "v"))
    local stopped
    when(function(other) return other == m and not m.alive end, function() stopped = now() end)
    local began = now()
    faults.kinds.stop.act(swarm, m)()
    eventually(function() return stopped end, { within = 30*s })
    expect(stopped - began > 9*s, "the shutdown is late")
    eventually(function() return m.alive end, { within = 1*s })
  end,
}
