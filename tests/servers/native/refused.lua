-- SPDX-License-Identifier: Apache-2.0
-- Each scenario needs something that only the simulation has.
local function case(name, options, run)
  options.seeds, options.cluster = 1, options.cluster or {}
  options.cluster.members = 1
  options.run = run or function(c) c:await_leader() end
  scenario(name)(options)
end

case("date", { cluster = { date = "2026-02-28" } })
case("strict_names", { cluster = { strict_names = true } })
case("memory", { cluster = { memory = 512*MiB } })
case("drift", { clock = { drift = 0.1 } })
case("skew", {}, function(c) c[1]:clock { jump = 5*s } end)
case("slow", {}, function(c) c[1]:slow(10) end)
case("disk_error", {}, function(c) c[1]:disk { error = { write = 1 } } end)
case("disk_lie", {}, function(c) c[1]:disk { lie = true } end)
case("bit_flip", {}, function(c) c[1]:disk { rot = 1 } end)
case("dns", {}, function(c) c:dns(c[1], false) end)
case("reset", {}, function(c) c:reset(c[1], c:client()) end)
case("disk_used", {}, function(c) record("bytes", c[1].disk_used) end)
case("goroutines", {}, function(c) record("count", c[1].goroutines) end)
case("hold_at", {}, function(c) c[1]:hold_at("mvcc/kvstore.go:210") end)
case("system call", {}, function(c) at("syscall write", function() c[1]:crash() end) end)
case("encrypted", { cluster = { peer_tls = true } }, function(c) at("send MsgApp", function() c[1]:crash() end) end)
case("disk.write", { disk = { write = 5*ms } })
case("latency of writes", {}, function(c) c[1]:disk { latency = 5*ms } end)
case("lock_sites", {}, function(c) c[1]:lock_sites() end)
