-- Each kind of damage that makes etcd exit must be recognised by its message.
local faults = {
  { file = "/wal/", rot = 40 }, { file = "/wal/", truncate = 0 }, { file = "/snap/db", truncate = 10*KiB },
  { file = "/snap/db", remove = true }, { error = { sync = 1 } },
}
for i, fault in ipairs(faults) do
  scenario("damage " .. i) { seeds = 1, tolerance = "exceeded", cluster = { members = 1, snapshot_entries = 5 },
    run = function(c)
      c:await_healthy()
      local m, client = c[1], c:client { timeout = 1*s }
      for k = 1, 12 do expect(client:put("k" .. k, ("v"):rep(200))) end
      if fault.file then
        m:stop()
        eventually(function() return not m.alive end)
      end
      m:disk(fault)
      if not m.alive then m:restart() end
      client:put("last", "v")
      eventually(function() return not m.alive end)
    end }
end
