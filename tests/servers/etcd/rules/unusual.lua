-- Correct behaviour of etcd that a naive form of Raft's rules would reject.

---@param c table
---@param count integer
local function write(c, count)
  local client = c:client { endpoints = c:await_leader() }
  for i = 1, count do client:put("k", i) end
end

scenario "a cluster grows from one voter and shrinks again, under TLS" {
  seeds = 1,
  cluster = { members = 1, tls = true, election = 0.5, snapshot_entries = 5, strict_reconfig = false },
  run = function(c)
    write(c, 3)
    at("before:syscall fdatasync /wal/", { member = c[1], nth = 1 }, function(m) m:power_off() end)
    c:client { timeout = 0.2 }:put("k", "lost")
    c[1]:restart()
    write(c, 3)
    local second = assert(c:add_member { learner = true })
    write(c, 8)
    eventually(function() return c:promote(second) end)
    write(c, 8)
    second:crash()
    second:restart()
    c:await_healthy()
    local leader = c:leader()
    c:remove_member(leader)
    c:await_leader { other_than = leader }
    write(c, 8)
  end,
}

scenario "a follower dies as its sync returns, and an isolated leader stalls" {
  seeds = 1,
  cluster = { election = 0.5 },
  run = function(c)
    c:await_healthy()
    local leader, follower = c:leader(), c:followers()[1]
    at("after:syscall fdatasync /wal/", { member = follower, nth = 1 }, function(m) m:crash() end)
    -- A new commit index or entry would make it sync first. So nothing commits, and a transfer blocks proposals.
    local other = c:followers()[2]
    other:pause()
    c:client { endpoints = leader }:async("put", "k", "synced")
    sleep(50*ms)
    spawn(function() c:move_leader(follower) end)
    follower:restart()
    sleep(300*ms)
    other:resume()
    c:await_healthy()
    leader = c:await_leader()
    local stranded = c:client { endpoints = leader, timeout = 3*s }
    stranded:get("k")
    c:isolate(leader)
    leader:disk { stall = 2*s }
    stranded:put("k", "uncommitted")
    c:heal()
    c:await_healthy()
    write(c, 3)
  end,
}

if param("deep", false) then
  scenario "the WAL is cut, and read again" {
    seeds = 1,
    cluster = { members = 2 },
    run = function(c)
      local client = c:client { endpoints = c:await_leader() }
      -- A comparison fills the log, but not the database.
      local large = { compare = { { "k", "value", "=", ("x"):rep(1 << 20) } }, success = { { "put", "k", "v" } } }
      for _ = 1, 66 do expect(client:txn(large) ~= false) end
      c[1]:power_off()
      c[1]:restart()
      c:await_healthy()
      write(c, 3)
    end,
  }
end
