-- SPDX-License-Identifier: Apache-2.0
-- One fault on Patroni's primary, for longer than its leader key lasts.
local common = require "common"

local OUTAGE = common.TTL + 12*s

-- The shell outlives Patroni, as systemd's KillMode=process leaves PostgreSQL running.
local UNSUPERVISED = { "sh", "-c", [[
patroni /etc/patroni.yml &
trap "kill -KILL $!" USR1
while :; do sleep 60 & wait; done]] }

---@param name string
---@param mode "synchronous"|"asynchronous"
---@param options { breaks: boolean?, command: string[]? } breaks: an invariant is expected to fail
---@param inject fun(c: faultline.cluster, primary: faultline.application, standby: faultline.application)
local function failover(name, mode, options, inject)
  scenario(mode .. ": " .. name) {
    seeds = 1, seeds_per_boot = 16, needs = { "processes", "revisions" },
    shows = options.breaks and { "expect" } or nil,
    run = function(c)
      local cluster = common.start(c, mode, options.command)
      local primary, struck = cluster.primary, nil
      local standby = cluster.nodes[1] == primary and cluster.nodes[2] or cluster.nodes[1]
      cluster.writer:on("^committed %d+ on " .. standby.name, function()
        if struck then record("failover_time", now() - struck) end
        struck = nil
      end)
      c:end_boot()
      sleep(random(1.0, 3.0))
      struck = now()
      inject(c, primary, standby)
      local lost = common.count_lost(c, cluster)
      record("lost_commits", lost)
      expect(lost == 0 or mode == "asynchronous", "no acknowledged commit is lost")
    end,
  }
end

---@param _ faultline.cluster
---@param primary faultline.application
local function pause(_, primary)
  primary:pause()
  sleep(OUTAGE)
  primary:resume()
  sleep(5*s)
end

---The client still reaches both nodes.
---@param c faultline.cluster
---@param primary faultline.application
---@param standby faultline.application
local function isolate(c, primary, standby)
  c:partition({ primary }, { standby, c[1], c[2], c[3] })
  sleep(OUTAGE)
  c:heal()
end

for _, fault in ipairs { "crash", "power_off" } do
  failover(fault:gsub("_off", " loss"), "synchronous", {}, function(_, primary)
    primary[fault](primary)
    sleep(OUTAGE)
    primary:restart()
    sleep(10*s)
  end)
end

failover("partition", "synchronous", {}, isolate)
failover("partition", "asynchronous", {}, isolate)
-- Patroni 3.0.2 takes back a leader key that it has lost; see ../README.md.
failover("pause", "synchronous", { breaks = true }, pause)
failover("pause", "asynchronous", { breaks = true }, pause)

failover("partition with a slow clock", "asynchronous", { breaks = true }, function(c, primary, standby)
  primary:clock { drift = -0.8 }
  isolate(c, primary, standby)
end)

failover("Patroni is killed", "asynchronous", { breaks = true, command = UNSUPERVISED }, function(_, primary)
  primary:signal("USR1")
  sleep(OUTAGE)
end)
