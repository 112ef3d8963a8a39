-- partition.lua: the network cuts off the leader, and only the majority serves.
scenario "the leader is cut off" { seeds = 10, run = function(c)
  local old = c:await_leader()
  local minority = c:client { endpoints = old, timeout = 2*s }
  local majority = c:client { endpoints = c:followers() }
  local lease = offers("leases") and minority:grant(5*s)
  if offers("leases") then
    lease:auto(true)
    expect(minority:put("owner", "a", { lease = lease }))
  end

  c:isolate(old)
  c:await_leader { other_than = old }
  expect(majority:put("color", "red"))
  -- This write times out, but may still take effect after the healing. So it has a key of its own.
  expect(not minority:put("shape", "round"), "the old leader acknowledges no write")

  if offers("leases") then
    eventually(function() return majority:get("owner") == nil end, { within = 15*s })
    expect(not lease:alive(), "the holder gave up before its lease ended")
  end

  c:heal()
  c:await_healthy()
  expect(minority:get("color") == "red", "the old leader takes the majority's data")
end }
