-- Minimal scenarios for the bugs found in cowsql/raft 0.22.1, numbered as in README.md.
--
--   faultline run findings-0.22.lua --core ./libraft.so

---@type fun(c: faultline.cluster, leader: faultline.member, count: integer)
local function write(c, leader, count)
  local client = c:client { endpoints = leader }
  for i = 1, count do client:put("a", tostring(i)) end
end

-- After a late rejection, the leader goes back to an older index, and sends its newest commit index along.
scenario "7: a request with old entries lowers a follower's commit index" {
  -- Nothing may be lost. The bound of catch-up assumes the built-in core's batching.
  seeds = 40, cluster = { snapshot_entries = 4, catchup_entries = 1 }, checks = { ["catch-up"] = false },
  network = { tcp = false },
  run = function(c)
    local leader = c:await_leader()
    write(c, leader, 2)
    c:link(leader, c:followers()[1], { latency = { 2*s, 4*s }, reorder = 1 })
    for _ = 1, 6 do c:client { timeout = 1*s }:put("a", "late") end
    sleep(5*s)
    c:link(leader, c:followers()[1], { latency = 1*ms, reorder = 0 })
  end,
}

scenario "8: a snapshot arrives while the member writes one of its own" {
  seeds = 5, cluster = { snapshot_entries = 1, catchup_entries = 1 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    write(c, leader, 1)
    sleep(10*ms)
    follower:disk { stall = 4 * E } -- The next heartbeat commits the entry, and so starts a snapshot.
    sleep(E / 5)
    c:isolate(follower)
    write(c, leader, 10)
    c:heal()
    sleep(5 * E)
  end,
}

scenario "9: a member that got a change within a batch refuses all others as the leader" {
  seeds = 5,
  network = { tcp = false },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    follower:crash()
    write(c, leader, 5)
    expect(c:add_member { learner = true })
    follower:restart()
    sleep(2 * E)
    expect(c:move_leader(follower))
    c:audit { steps = { "membership" } }
  end,
}
