-- Follower failures that leave a quorum. Writes continue without an election, only the
-- clients of the failed members are disconnected, reads are retried elsewhere, and the
-- survivors absorb the load.
-- See https://etcd.io/docs/v3.5/op-guide/failures/

local common, guarantees = require "common", require "faultline.guarantees"
local E, STEP_DOWN = common.E, guarantees.latest_step_down(common.E)

for _, n in ipairs { 3, 5, 7 } do
  scenario("a minority of followers fails, n=" .. n) {
    claims = { "minority.progress" },
    measures = { ["minority.progress"] = { "served", "latency_p99_before", "latency_p99_after", "step_down_time" } },
    note = "the documented bound is too strict: any n - q followers may fail, which is two of four in a cluster of "
      .. "five and one of two in a cluster of three",
    seeds = common.seeds(100, 10),
    cluster = { members = n },
    run = function(c)
      local leader = c:await_leader { within = 10*s }
      local victims = shuffle(c:minority())
      local survivors = common.others(c, victims)
      -- Clients are spread over all members; those of the survivors are counted apart.
      common.load(c, { clients = 8 * #victims // n + 1, rate = 200 * #victims / n, endpoints = victims })
      local before = common.load(c, { endpoints = survivors, rate = 200 * #survivors / n })
      sleep(2*s)
      before:stop()
      record("latency_p99_before", before:latency(0.99))

      local term, elections = leader.term, 0
      at("role:pre-candidate", {}, function() elections = elections + 1 end)
      local l = common.load(c, { endpoints = survivors, rate = 200 * #survivors / n })
      local pace = choose { "at once", "one by one" }
      for _, m in ipairs(victims) do
        common.fail(c, m, choose { "crash", "power", "pause" })
        if pace == "one by one" then sleep(random() * 500*ms) end
      end
      sleep(5*s)
      expect(l.failed + l.unknown == 0, "no request to a survivor fails")
      expect(l.ok >= 0.95 * l.offered, "throughput keeps up with the offered load")
      expect(elections == 0, "no member starts an election")
      expect(guarantees.still_leads(c, leader, term), "the leader and term are unchanged")
      record("served", l.ok / l.offered)
      record("latency_p99_after", l:latency(0.99))
      expect(l:latency(0.99) < 5 * before:latency(0.99), "p99 latency stays within five times the baseline")
      sometimes("all fail at once", pace == "at once")
      sometimes("members fail one by one", pace == "one by one")

      -- One more, and it is over: no quorum is left, nothing that comes later commits,
      -- and the leader steps down as soon as it can know.
      local extra = choose(c:followers())
      local last, t, down = leader.last_index, now(), nil
      when(function(m) return m == leader and m.role ~= "leader" end, function() down = down or now() end)
      common.fail(c, extra, choose { "crash", "pause" })
      sleep(4*E)
      expect(down and down - t <= STEP_DOWN + 10*ms, "the leader steps down after losing its quorum")
      expect(leader.commit <= last, "no entry appended after the loss of quorum commits")
      record("step_down_time", down - t)
      for _, m in ipairs(c:members()) do
        if m.paused then m:resume() elseif not m.alive then m:restart() end
      end
      c:await_healthy { within = 30*s }
    end,
  }
end

-- Exactly the clients of a failed member see it go. A crash resets their connections;
-- a machine that hangs says nothing, and only who keeps asking finds out: etcd's client asks
-- after ten seconds of silence at the earliest, whatever it is told to do.
for _, n in ipairs { 3, 5, 7 } do
  scenario("clients of the failed member lose it, the others do not, n=" .. n) {
    claims = { "minority.disconnect" },
    measures = { ["minority.disconnect"] = { "noticed_after crash", "noticed_after pause with keepalive" } },
    note = "etcd's client pings at most every 10 s, so with a 3 s ping timeout it detects a hung member after 13 s; "
      .. "without pings, only the request deadline does",
    seeds = common.seeds(50),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c)
      sleep(1*s)
      local victim, how = choose(c:followers()), choose_in_turn { "crash", "pause" }
      local clients = {}
      for _, m in ipairs(c:members()) do
        clients[m] = c:client { endpoints = { m }, timeout = 3*s }
        expect(clients[m]:put("mine", "yes"))
      end
      local pinging = c:client { endpoints = { victim }, timeout = 30*s, keepalive = { every = 10*s, timeout = 3*s } }
      expect(pinging:put("mine", "yes"))
      common.fail(c, victim, how)
      local t, noticed = now(), {}
      local function see(name, cli)
        spawn(function()
          local ok, err = cli:put("mine", "still")
          noticed[name] = { ok = ok, after = now() - t, err = err }
        end)
      end
      for _, m in ipairs(c:members()) do see(m.name, clients[m]) end
      see("pinging", pinging)
      sleep(15*s)
      for _, m in ipairs(c:members()) do
        if m ~= victim then
          expect(noticed[m.name].ok and noticed[m.name].after < 200*ms, "clients of other members are unaffected")
        end
      end
      local silent, asking = noticed[victim.name], noticed.pinging
      expect(not silent.ok and not asking.ok, "requests to the failed member fail")
      record("noticed_after " .. how, silent.after)
      record("noticed_after " .. how .. " with keepalive", asking.after)
      if how == "pause" then
        expect(silent.after >= 3*s - 1*ms, "without pings, the deadline detects a hang")
        expect(asking.after > 12*s and asking.after <= 13*s + 1*ms, "a ping detects a hang after 10 s + 3 s")
        expect(asking.err.unknown, "the write has an unknown outcome")
      else
        expect(silent.after < 100*ms and asking.after < 100*ms, "a connection reset reveals a crash immediately")
      end
      common.restore(c, victim, how)
      -- Fourteen seconds of attempts to connect: the next comes within ten more.
      eventually(function() return clients[victim]:put("mine", "again") end, { within = 20*s })
    end,
  }
end

-- Reads are repeated elsewhere behind the caller's back; writes, once sent, are not.
for _, n in ipairs { 3, 5, 7 } do
  scenario("reads outlive the followers they were sent to, n=" .. n) {
    claims = { "minority.reads-hidden" },
    measures = { ["minority.reads-hidden"] = { "slowest_read", "reads_hidden" } },
    note = "only reads are retried: a sent write returns an unknown outcome; a read in flight to a machine that "
      .. "loses power waits 10 s for a ping",
    seeds = common.seeds(50),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c, { rate = 100 })
      sleep(1*s)
      -- A reset is noticed at once; silence only by asking, which etcd's client does not do often.
      local function client() return c:client { keepalive = { every = 10*s, timeout = 1*s } } end
      local cli = client()
      cli:put("k", "v")
      local stop, reads, hidden, slowest, lost = false, 0, 0, 0, {}
      local function reader(cli, options)
        while not stop do
          local t = now()
          local value, err = cli:get("k", options)
          expect(value ~= false, "no read error reaches the caller")
          -- Who has just come back may not know yet what was committed: a serializable
          -- read is not an error for being old.
          expect(value == "v" or options.serializable, "only serializable reads may be stale")
          reads = reads + 1
          if now() - t > 50*ms then hidden = hidden + 1 end
          slowest = math.max(slowest, now() - t)
          sleep(5*ms)
        end
      end
      for _ = 1, 4 do
        spawn(reader, client(), {})
        spawn(reader, client(), { serializable = true })
      end
      spawn(function()
        for i = 1, 1000000 do
          if stop then return end
          local ok, err = cli:put("write" .. i, "once")
          if not ok then
            expect(err.unknown, "a failed write has an unknown outcome")
            lost[#lost + 1] = "write" .. i
          end
          sleep(5*ms)
        end
      end)
      for round = 1, 5 do
        local victim, how = choose(c:followers()), choose { "crash", "power", "pause" }
        common.fail(c, victim, how)
        sleep(random() * 1*s)
        common.restore(c, victim, how)
        sleep(500*ms + random() * 500*ms)
      end
      stop = true
      sleep(15*s) -- Whoever waits for a ping is answered by then.
      record("reads", reads)
      record("reads_hidden", hidden)
      record("slowest_read", slowest)
      record("writes_unknown", #lost)
      sometimes("a read is retried elsewhere", hidden > 0)
      sometimes("a write is not retried", #lost > 0)
      for _, key in ipairs(lost) do
        local value, found = cli:get(key)
        expect(value == nil or found.version == 1, "a write with an unknown outcome is applied at most once")
      end
    end,
  }
end

-- What the failed members served, the survivors serve: n / (n - f) times as much each.
for _, n in ipairs { 3, 5, 7 } do
  local share = guarantees.load_ratio(n, (n - 1) // 2)
  scenario("load on the survivors rises, n=" .. n) {
    claims = { "minority.load-shift" },
    measures = { ["minority.load-shift"] = { "load_ratio", "load_ratio_of_one" } },
    note = "requests move but connections do not: a client connects to every endpoint it knows, and one with a "
      .. "single endpoint cannot fail over",
    seeds = common.seeds(30, 5),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c, { rate = 500, mix = { get = 1 } })
      sleep(2*s)
      local victims = c:minority()
      local survivors = common.others(c, victims)
      local function served()
        local of = {}
        for i, m in ipairs(survivors) do of[i] = m.requests_served end
        return of
      end
      local t0 = served()
      sleep(5*s)
      local t1 = served()
      for _, m in ipairs(victims) do m:crash() end
      sleep(1*s)
      local t2 = served()
      sleep(5*s)
      local t3 = served()
      local before, after = 0, 0
      for i = 1, #survivors do
        before, after = before + t1[i] - t0[i], after + t3[i] - t2[i]
        expect(t1[i] > t0[i] and t3[i] - t2[i] > t1[i] - t0[i], "each survivor serves more requests")
        record("load_ratio_of_one", (t3[i] - t2[i]) / (t1[i] - t0[i]))
      end
      record("load_ratio", after / before)
    end,
    expect = {
      { stat = "mean", of = "load_ratio", near = share, within = 0.1 },
      { stat = "mean", of = "load_ratio_of_one", near = share, within = 0.1 },
      { stat = "max", of = "load_ratio_of_one", max = share * 1.25 },
    },
  }
end
