-- etcd-io/raft#558 in etcd's server. While one member's disk stalls for a second, the cluster grows from three voters
-- to five. That member then logs both changes in one batch, and a power loss tears off the batch's end, which holds the
-- commit index. It restarts with three voters, so one vote besides its own elects it.
scenario "a power loss keeps two changes, but not their commit index" {
  seeds = 1, cluster = { members = 3 },
  run = function(c)
    c:await_healthy()
    local leader, voter, victim = c[1], c[2], c[3] -- A new member takes its list of peers from the first.
    if c:leader() ~= leader then expect(c:move_leader(leader)) end
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local fourth = assert(c:add_member { learner = true })
    sleep(6*s)

    local client = c:client { endpoints = leader }
    victim:disk { stall = 1*s }
    expect(client:put("k", "first"))
    expect(c:promote(fourth))
    local fifth = assert(c:add_member())
    c:isolate(voter)
    expect(client:put("k", ("x"):rep(8*KiB)))

    local is_torn = param("torn", true)
    at("before:syscall fdatasync /wal/", { member = victim, nth = 1 }, function(m)
      if is_torn then m:power_off { tear = "head" } else m:crash() end
    end)
    eventually(function() return not victim.alive end)

    c:partition({ leader, fourth, fifth }, { victim, voter })
    victim:restart()
    sleep(4 * E)
    c:heal()
  end,
}
