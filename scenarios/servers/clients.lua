-- Does the built-in client keep a lease and follow a watch as etcdctl does? Both start on the same member,
-- which then fails. The figures are those of scenarios/servers/README.md.
local faults = {
  crash = function(_, m) m:crash() end,
  stop = function(_, m) m:stop() end,
  power_off = function(_, m) m:power_off() end,
  pause = function(_, m) m:pause() end,
  isolate = function(c, m) c:isolate(m) end,
  cut = function(c, m, hosts)
    for _, host in ipairs(hosts) do c:cut(host, m) end
  end,
}

for fault, strike in pairs(faults) do
  scenario(fault) {
    needs = { "processes", "etcd" }, seeds = 4,
    run = function(c)
      c:await_healthy()
      local victim, other = table.unpack(c:followers())
      local observer, hosts, leases, outputs = c:client { endpoints = other }, {}, {}, {}
      for i = 1, 4 do -- etcdctl's keepalive: gRPC raises its 2 s to 10 s.
        hosts[i] = c:client { keepalive = { every = 10*s, timeout = 6*s } }
        c:cut(hosts[i], { c:leader(), other })
      end
      for i = 1, 2 do leases[i] = observer:grant(10*s) end
      hosts[1]:lease(leases[1].id):auto(true)
      spawn(function() c:exec({ "etcdctl", "lease", "keep-alive", ("%x"):format(leases[2].id) }, { on = hosts[2] }) end)
      local watch = hosts[3]:watch("k", { require_leader = true })
      spawn(function() outputs = c:exec({ "etcdctl", "watch", "k" }, { on = hosts[4], within = 27*s }) end)
      sleep(1*s)
      c:heal()
      sleep(random(4.0, 8.0))

      strike(c, victim, hosts)
      sleep(100*ms)
      expect(observer:put("k", "after"))
      local is_seen = watch:next { within = 18*s }
      eventually(function() return outputs.stdout end, { within = 30*s })
      record("lease_kept_built_in", leases[1]:ttl() and 1 or 0)
      record("lease_kept_etcdctl", leases[2]:ttl() and 1 or 0)
      record("event_seen_built_in", is_seen and 1 or 0)
      record("event_seen_etcdctl", outputs.stdout:find("after") and 1 or 0)
    end,
  }
end
