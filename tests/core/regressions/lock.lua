-- Lock attempts with the same lease share a key. An attempt that gives up must not delete it while another waits
-- or holds the lock.
local function three(c)
  c:await_healthy { within = 10*s }
  local x, y, z = c:client(), c:client(), c:client()
  return x, y, z, y:grant(60*s), x:lock("door")
end

scenario "lock: a try that gives up leaves the lock to the next one with its lease" {
  tags = { "lock" }, seeds = 60,
  cluster = { members = 3 }, network = { tcp = false, latency = { 1*ms, 10*ms } },
  run = function(c)
    local x, y, z, lease, held = three(c)
    local again
    spawn(function() local _ = y:lock("door", { lease = lease, within = 2*s }) end)
    sleep(1*s)
    spawn(function() again = y:lock("door", { lease = lease, within = 20*s }) end)
    sleep(1*s - 60*ms + random() * 80*ms)
    x:unlock(held)
    local third = z:lock("door", { within = 3*s })
    expect(again, "the remaining attempt acquires the lock")
    expect(not third, "no other client acquires the lock")
  end,
}

scenario "lock: a later try that gives up first takes nothing with it" {
  tags = { "lock" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local x, y, z, lease, held = three(c)
    local first, why
    spawn(function() first, why = y:lock("door", { lease = lease }) end)
    sleep(500*ms)
    local later, err = choose { y, z }:lock("door", { lease = lease.id, within = 1*s })
    expect(not later and err.code == "timeout", "the lock is still held by x")
    expect(why == nil, "the first attempt is still waiting")
    x:unlock(held)
    eventually(function() return first end, { within = 5*s })
  end,
}

scenario "lock: who gives up leaves no key in the way of others" {
  tags = { "lock" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    local x, y, z, lease, held = three(c)
    for i = 1, 3 do
      spawn(function() local _ = y:lock("door", { lease = lease, within = i * 400*ms }) end)
    end
    sleep(2*s)
    x:unlock(held)
    expect(z:lock("door", { within = 1*s }), "no abandoned waiter blocks the lock")
  end,
}

-- On a slow disk, one attempt gives up while the other wins the lock after its deadline.
scenario "lock: an attempt that wins too late leaves no key, although another shared it" {
  tags = { "lock" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false }, disk = { sync = { 10*ms, 40*ms } },
  run = function(c)
    c:await_healthy()
    local holder, waiter = c:client(), c:client()
    local lease = waiter:grant(600)
    for round = 1, 10 do
      local name = "door" .. round
      local held = holder:lock(name)
      local first = waiter:async("lock", name, { lease = lease, within = 300*ms })
      local second = waiter:async("lock", name, { lease = lease, within = 360*ms })
      sleep(random(250*ms, 350*ms))
      expect(holder:unlock(held))
      local early, late = first:await(), second:await()
      if early or late then expect(waiter:unlock(early or late)) end
      expect(holder:lock(name, { within = 5*s }), "no abandoned waiter blocks the lock")
    end
  end,
}
