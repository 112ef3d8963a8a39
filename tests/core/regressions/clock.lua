-- A tick longer than a clock has shown since its beginning: the first one never came.
-- Found by research/commit.lua.
scenario "clock: a tick may be longer than the machine is old" {
  tags = { "clock" }, seeds = 20, limit = 500*hour,
  cluster = { members = 3, heartbeat = 2*hour, election = 20*hour },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 100*hour }
    expect(c:client():put("k", "v"))
  end,
}

-- The ticks before a process stood still are behind it when it goes on: they are not added to
-- those after the leader's word that waited for it. Found by swarm/everything.lua, seed 3847.
scenario "clock: a process that goes on has not waited for its leader twice" {
  tags = { "clock", "pause", "election" }, seeds = 50,
  cluster = { members = 3, election = 600*ms, heartbeat = 100*ms, pre_vote = false },
  network = { tcp = false },
  run = function(c)
    c:await_leader { within = 10*s }
    c:load { clients = 1, rate = 5, mix = { put = 1 } }
    for _ = 1, 5 do
      local leader = c:await_leader { within = 20*s }
      local m = choose(c:followers())
      if m then
        c:cut(leader, m)
        sleep(550*ms) -- It would soon stand for election,
        m:pause()
        c:heal()
        sleep(300*ms) -- but its leader speaks again,
        c:isolate(leader)
        sleep(random(1.0, 2.0)) -- until somebody else stands,
        m:resume() -- and it hears of all that at once.
        sleep(300*ms)
        c:heal()
      end
      sleep(1*s)
    end
  end,
}
