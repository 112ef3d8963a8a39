-- Leader failure. A successor takes over after roughly one election timeout, and nothing
-- commits in between. Committed writes survive; a write in flight may be delayed, time out
-- or be overwritten. leader_lease.lua covers leases.
-- See https://etcd.io/docs/v3.5/op-guide/failures/

local common, guarantees = require "common", require "faultline.guarantees"
local H, E, REQUEST_TIMEOUT = common.H, common.E, common.REQUEST_TIMEOUT

for _, n in ipairs { 3, 5, 7 } do
  scenario("a failed leader is replaced, n=" .. n) {
    claims = { "leader.elected", "leader.no-writes" },
    measures = { ["leader.elected"] = { "election_time" }, ["leader.no-writes"] = { "commit_gap" } },
    seeds = common.seeds(100, 10),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      local last_commit
      at("commit", {}, function(m) if m.role == "leader" then last_commit = now() end end)
      common.load(c)
      sleep(2*s + random() * 1*s)
      local old = c:leader()
      local how = choose { "crash", "power", "pause", "isolate" }
      local t, committed, term = now(), old.commit, old.term
      local gap_from = last_commit

      -- Nobody commits a thing before somebody new leads and has committed in its own term.
      local first_commit, early
      when(function(m) return m ~= old and m.commit > committed end, function(m)
        if m.role == "leader" and m.term > term and m:term_at(m.commit) == m.term then
          first_commit = first_commit or now()
        elseif not first_commit then
          early = m
        end
      end)
      local leaders = {}
      at("role:leader", {}, function(m) if m ~= old then leaders[#leaders + 1] = m end end)
      common.fail(c, old, how)
      -- Writes that come from now on, one after another at every survivor.
      local first_ack
      for _, m in ipairs(common.others(c, { old })) do
        local cli = c:client { endpoints = { m } }
        spawn(function()
          for i = 1, 40 do
            spawn(function()
              if cli:put("gap" .. m.id .. "." .. i, "x") then first_ack = first_ack or now() end
            end)
            sleep(50*ms)
          end
        end)
      end

      local new = c:await_leader { other_than = old, within = 60*s }
      record("election_time", now() - t)
      expect(new.term > term, "a new leader has a higher term")
      expect(new:term_at(committed) == term, "the new leader has all committed entries")
      eventually(function() return first_commit and first_ack end, { within = 10*s })
      record("commit_gap", first_commit - gap_from)
      expect(not early, "nothing is committed between the two leaders")
      expect(first_ack >= first_commit, "no write is acknowledged before the new leader commits")
      sleep(1*s)
      expect(#leaders == 1, "exactly one new leader is elected")
      for _, m in ipairs(common.others(c, { old })) do
        expect(m.leader == new, "all other members follow the new leader")
      end
      for _, name in ipairs { "crash", "power", "pause", "isolate" } do sometimes(name, how == name) end
      common.restore(c, old, how)
      eventually(function() return old.leader == c:leader() end, { within = 10*s })
    end,
  }
end

-- How long it takes, as a distribution: no survivor's timer can end sooner than ET - 1
-- ticks after the last heartbeat, the first of m timers ends after ET + (ET - 1)/(m + 1)
-- ticks in the mean, and when two collide it takes longer, without a limit.
for _, n in ipairs { 3, 5, 7 } do
  local m = n - 1
  local mean = (10 + 9 / (m + 1)) * 100*ms
  -- The reference model of README.md §1.2 at a latency of a hundredth of a tick;
  -- it has no figures for so fast a network with seven members.
  local reference = ({ [3] = { median = 1.25, p99 = 1.87 }, [5] = { median = 1.11, p99 = 1.63 } })[n]
  local expected = { { stat = "mean", of = "since_last_heartbeat", near = mean, within = 0.1 } }
  if reference then
    expected[2] = { stat = "median", of = "since_last_heartbeat", near = reference.median, within = 0.05 }
    expected[3] = { stat = "p99", of = "since_last_heartbeat", near = reference.p99, within = 0.15 }
  end
  scenario("about an election timeout, n=" .. n) {
    claims = { "leader.election-time" },
    measures = { ["leader.election-time"] = { "election_time", "since_last_heartbeat", "timer_least", "terms" } },
    note = "the last heartbeat can precede the failure by one interval, so an election can start E - 2H after it; "
      .. "the mean with m survivors is E + (E - H)/(m + 1), and split votes leave no upper bound",
    seeds = 1000,
    cluster = { members = n },
    run = function(c)
      local timers = common.watch_timers()
      local old = c:await_leader { within = 10*s }
      sleep(1*s + random() * 1*s)
      old = c:leader()
      local t, term, stood = now(), old.term, 0
      when(function(m) return m ~= old and m.role == "pre-candidate" end, function() stood = stood + 1 end)
      common.fail(c, old, choose { "crash", "power", "pause", "isolate" })
      local new = c:await_leader { other_than = old, within = 5*min }
      record("election_time", now() - t)
      record("since_last_heartbeat", now() - timers.last_heard(old))
      record("terms", new.term - term)
      if timers.least() then
        record("timer_least", timers.least())
        expect(timers.least() >= guarantees.earliest_campaign(E, H) - 1*us, "no member campaigns before its timeout")
      end
      if n > 3 then sometimes("two members campaign at once", stood > 1) end
    end,
    expect = expected,
  }

  -- A graceful stop hands leadership over: no timeout has to pass first.
  scenario("a leader that is stopped hands over at once, n=" .. n) {
    claims = { "leader.elected" },
    seeds = common.seeds(50),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c)
      sleep(2*s)
      local old = c:leader()
      local t = now()
      old:stop()
      c:await_leader { other_than = old, within = 5*s }
      record("handover_time", now() - t)
      expect(now() - t < 200*ms, "a leadership transfer does not wait for an election timeout")
    end,
  }

  -- True for what a member without a leader takes. What was passed on to the dead
  -- leader is not sent again: it ends in a timeout that does not say whether it
  -- happened. (a) to (d) are the phases of README.md §1, S13.
  scenario("writes sent during the election wait for the new leader, n=" .. n) {
    claims = { "leader.queued" },
    measures = { ["leader.queued"] = { "queued_for", "forwarded_error_after",
                                       "forwarded_present" } },
    note = guarantees.notes["leader.queued"],
    seeds = common.seeds(100, 20),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      local old = c:leader()
      local other = choose(c:followers())
      local cli = c:client { endpoints = { other } }
      expect(cli:put("before", "1"))
      old:crash()
      local t = now()
      -- (a) before anybody notices: forwarded to the dead leader.
      local early = cli:async("put", "early", "1")
      -- (b) once the follower knows of no leader, (c) when it has stood for election.
      local late, candidate, late_at
      when(function(m) return m == other and m.leader == nil and m.role ~= "candidate" end, function()
        if late then return end
        late_at = now()
        late = cli:async("put", "late", "1")
        spawn(function()
          if late:await() then record("queued_for", now() - late_at) end
        end)
      end)
      when(function(m) return m == other and m.role == "candidate" end, function()
        candidate = candidate or cli:async("put", "candidate", "1")
      end)
      c:await_leader { other_than = old, within = 60*s }
      sleep(1*s)
      sometimes("a write reaches a leaderless member", late ~= nil)
      sometimes("a write reaches a candidate", candidate ~= nil)
      if late then
        expect(late:await(), "a write that was queued is processed after the election")
        local value, found = cli:get("late")
        expect(found.version == 1, "the queued write is applied exactly once")
      end
      if candidate then
        local ok, err = candidate:await()
        local value, found = cli:get("candidate")
        expect(ok and found.version == 1 or not ok and err.unknown,
          "a write to a candidate is applied once or has an unknown outcome")
      end
      local ok, err = early:await()
      local value, found = cli:get("early")
      expect(value == nil or found.version == 1, "a forwarded write is present once or not at all")
      record("forwarded_present", value and 1 or 0)
      if not ok then
        expect(err.code:find("timeout") or err.code:find("timed out"), "the forwarded write times out")
        expect(err.unknown, "the timeout reports an unknown outcome")
        record("forwarded_error_after", now() - t)
        expect(now() - t <= REQUEST_TIMEOUT + 100*ms, "the error arrives within the request timeout")
      end
      -- (d) while leadership is being transferred nothing is taken.
      local leader = c:leader()
      local to = choose(c:followers())
      local there = c:client { endpoints = { leader } }
      expect(there:put("there", "1"))
      local handles = {}
      spawn(function() c:move_leader(to) end)
      for i = 1, 8 do
        handles[i] = there:async("put", "moving" .. i, "1")
        sleep(1*ms)
      end
      for i = 1, 8 do
        local done, why = handles[i]:await()
        local moved, kept = cli:get("moving" .. i)
        expect(moved == nil or kept.version == 1, "a write during a transfer happens once or not at all")
        expect(not done or moved, "a write acknowledged during a transfer is applied")
        sometimes("a write is dropped during a transfer", not done)
      end
      old:restart()
    end,
  }

  -- What was not committed may be lost, what was acknowledged is not: the leader is
  -- cut off with writes that reach nobody, and then loses its power.
  scenario("uncommitted writes of a lost leader vanish whole, or stay whole, n=" .. n) {
    claims = { "leader.uncommitted" },
    measures = { ["leader.uncommitted"] = { "uncommitted_present" } },
    note = "the next leader commits any uncommitted write in its log, even if the client saw a timeout",
    seeds = common.seeds(100, 20),
    cluster = { members = n },
    run = function(c)
      c:await_leader { within = 10*s }
      common.load(c)
      sleep(1*s)
      local old = c:leader()
      local cli = c:client()
      for i = 1, 10 do expect(cli:put("kept" .. i, "yes")) end
      local lonely = c:client { endpoints = { old }, timeout = 3*s }
      local other = c:leader() == old and choose(c:followers())
      local lost = {}
      local function write(from, to)
        for i = from, to do lost[i] = lonely:async("put", "lost" .. i, "perhaps") end
      end
      -- Some may have got to one follower, some are with the leader only.
      write(1, 5)
      if random(2) == 1 then sleep(random() * 3*ms) end
      for _, m in ipairs(c:members()) do
        if m ~= old and m ~= other then c:cut(old, m) end
      end
      write(6, 10)
      sleep(random() * 10*ms)
      c:isolate(old)
      write(11, 15)
      sleep(random() * 300*ms)
      if random(3) == 1 then old:crash() else old:power_off() end
      local new = c:await_leader { other_than = old, within = 60*s }
      c:heal()
      old:restart()
      eventually(function() return old.leader == c:leader() end, { within = 10*s })
      for i = 1, 10 do expect(cli:get("kept" .. i) == "yes", "acknowledged writes survive") end
      local present = 0
      for i = 1, 15 do
        local ok, err = lost[i]:await()
        local value, found = cli:get("lost" .. i)
        expect(ok and value or not ok and err.unknown,
          "each write is either acknowledged and present, or has an unknown outcome")
        expect(value == nil or value == "perhaps" and found.version == 1,
          "an uncommitted write is applied once or not at all")
        expect(i <= 10 or not ok, "an unreplicated write is not acknowledged")
        if value and not ok then present = present + 1 end
        sometimes("an uncommitted write is lost", not value)
      end
      record("uncommitted_present", present)
      sometimes("an uncommitted write is committed by the next leader", present > 0)
    end,
  }
end
