-- Conditions of the shipped drivers' catalogues on made-up runs: each holds for its cause, and not when one fact
-- differs.
local made_up = require "made_up"

local event, leads, log, run_of = made_up.event, made_up.leads, made_up.log, made_up.run_of

-- `build` makes a run from the usual facts. Each of the `changes` replaces one of them.
local function condition(server, id, usual, changes, build)
  made_up.case(server .. ": " .. id, function()
    local cause
    for _, bug in ipairs(require(server .. "_bugs")) do
      if bug.id == id:match "^[^,]+" then cause = bug.cause end
    end
    expect(cause(build(usual)), "the cause is not seen")
    for fact, value in pairs(changes) do
      expect(usual[fact] ~= nil, "there is no fact " .. fact)
      expect(not cause(build(setmetatable({ [fact] = value }, { __index = usual }))), "it accepts another " .. fact)
    end
  end)
end

local function monitors(time, member)
  return log(time, member, "Starting stream monitor for '$G > KV_main' [S-R3F-kv]")
end

local function leads_stream(time, member, stream) return log(time, member, "new stream leader for '$G > " .. stream) end

local function follows(time, member) return event(time, member, "role", { role_name = "follower", leader = 3 }) end

local function operation(time, member) return { member = member, sent_at = time, returned_at = time + 0.1 } end

condition("nats", "kept-tail", { member = "m2", time = 99, term = 1, group = "kv" },
  { member = "m1", time = 90, term = 2, group = "other" }, function(f)
    local refusal = ("RAFT [S-R3F-%s] AppendEntry detected pindex less than ours: 2:5 vs %d:9"):format(f.group, f.term)
    return run_of({ member = "m2" }, { monitors(1, "m2"), log(f.time, f.member, refusal) }, 100)
  end)

condition("nats", "kept-tail, in a turn", { absent = "m3", term = 1 }, { absent = "m1", term = 2 }, function(f)
  local refusal = "RAFT [S-R3F-kv] AppendEntry detected pindex less than ours: 2:5 vs " .. f.term .. ":9"
  return run_of({ member = "m2", step = "turn", absent = f.absent },
    { event(0, "m1", "start"), monitors(1, "m1"), log(99, "m1", refusal) }, 100)
end)

condition("nats", "kept-tail, as 2.15 logs it", { term = 1 }, { term = 2 }, function(f)
  local refusal = "RAFT [S-R3F-kv] AppendEntry detected pindex less than/equal to ours: [2:5] vs [" .. f.term .. ":9]"
  return run_of({ member = "m2" }, { monitors(1, "m2"), log(99, "m2", refusal) }, 100)
end)

condition("nats", "lost-assignment, passed on", { sender = "m3", sent = 42, lost = 18 },
  { sender = "m1", sent = 30, lost = 5 }, function(f)
    local run = run_of({}, {
      event(0, "m1", "start"), event(0, "m2", "start"), event(0, "m3", "start"), monitors(8, "m2"), monitors(8, "m3"),
      event(f.lost, "m3", "disk lost", { text = "/_meta_/msgs/1.blk" }),
      log(f.sent, f.sender, "RAFT [x - _meta_] Snapshot sent"),
      log(42.1, "m2", "Exiting stream monitor for '$G > KV_main'"),
    }, 200)
    run.signature = "progress: but there is no leader"
    return run
  end)

condition("redis", "endless-failover", { absent = "m2", lost = "2", switched = 5 },
  { absent = "m3", lost = "1", switched = 30 }, function(f)
    return run_of({ absent = f.absent }, {
      log(10, "m3", "+promoted-slave slave 10.0.0.2:6379"), log(20, "m3", "+sdown slave 10.0.0." .. f.lost .. ":6379"),
      log(f.switched, "m3", "+switch-master"),
    }, 200)
  end)

condition("zookeeper", "repeated-epoch", { lost = 88, epoch = 8 }, { lost = 50, epoch = 9 },
  function(f)
    return run_of({ member = "m3", other_member = "m2", term = 9 }, {
      event(87, "m2", "role", { role_name = "leader", term = 9 }),
      event(f.lost, "m1", "power off"), log(90, "m1", "n.sid:1, n.peerEpoch:0x" .. f.epoch),
    }, 93)
  end)

condition("nats", "lost-assignment, in a turn", { absent = "m3" }, { absent = "m2" }, function(f)
  return run_of({ member = "m1", step = "turn", absent = f.absent }, {
    event(0, "m2", "start"), monitors(8, "m2"), event(18, "m2", "disk lost", { text = "/_meta_/msgs/1.blk" }),
  }, 200)
end)

condition("nats", "lost-assignment, with its snapshot's name", { started = 8, saved = 70, recovered = 128 },
  { started = 129, saved = 30, recovered = 8 }, function(f)
    return run_of({ member = "m2" }, {
      monitors(f.started, "m2"), log(f.saved, "m2", "RAFT [x - _meta_] Installing snapshot of 625 bytes"),
      event(97, "m2", "power off"), log(f.recovered, "m2", "Recovered JetStream cluster metadata"),
    }, 200)
  end)

condition("nats", "abandoned-catch-up", { absent = "m3", waited = 165, granted = "false", campaigned = 60 },
  { absent = "m2", waited = 70, granted = "true", campaigned = 170 }, function(f)
    return run_of({ member = "m1", step = "turn", absent = f.absent }, {
      event(0, "m2", "start"), monitors(8, "m2"), log(f.waited, "m2", "kv] Not switching to candidate, catching up"),
      log(f.campaigned, "m2", "kv] Sending out voteRequest {term:9 lastTerm:2 lastIndex:14"),
      log(198, "m2", "kv] Sending a voteResponse &{granted:" .. f.granted),
    }, 200)
  end)

condition("nats", "longer-log-refuses", { absent = "m3", term = 4, index = 11, granted = "false", asked = 190 },
  { absent = "m2", term = 2, index = 14, granted = "true", asked = 70 }, function(f)
    return run_of({ member = "m1", step = "turn", absent = f.absent }, {
      event(0, "m1", "start"), event(0, "m2", "start"), monitors(8, "m1"), monitors(8, "m2"),
      log(f.asked, "m2", ("kv] Sending out voteRequest {term:9 lastTerm:%d lastIndex:%d"):format(f.term, f.index)),
      log(191, "m1", "kv] Sending a voteResponse &{granted:" .. f.granted),
      log(195, "m1", "kv] Sending out voteRequest {term:10 lastTerm:2 lastIndex:14"),
      log(196, "m2", "kv] Sending a voteResponse &{granted:false"),
    }, 200)
  end)

condition("nats", "short-snapshot", { absent = "m3", ran = 8, group = "_meta_" },
  { absent = "m2", ran = 60, group = "kv" }, function(f)
    return run_of({ member = "m1", step = "turn", absent = f.absent }, {
      monitors(f.ran, "m2"), log(58, "m2", f.group .. "] Snapshot corrupt, too short"),
    }, 200)
  end)

condition("nats", "misnumbered-log", { victim = "m2", failed = 199 }, { victim = "m1", failed = 100 }, function(f)
  return run_of({ member = "m1", step = "turn", absent = "m3" }, {
    event(0, "m2", "start"), monitors(8, "m2"), event(18, f.victim, "disk lost", { text = "S-R3F-kv/msgs/1.blk" }),
    log(f.failed, "m2", "kv] Wrong index"),
  }, 200)
end)

condition("nats", "duplicate-assignment", { member = "m3", started = 70 }, { member = "m1", started = 80 }, function(f)
  return run_of({ member = "m3" }, {
    log(f.started, "m3", "$ nats-server"), log(71, f.member, 'detected duplicate assignment for stream "KV_main"'),
    log(71, f.member, "No RAFT group for '$G > KV_main'"),
  }, 200)
end)

condition("nats", "log-behind-commit", { fault = "power off", commit = 73, failed = 199 },
  { fault = "crash", commit = 64, failed = 100 }, function(f)
    local line = ("RAFT [S-R3F-kv] Wrong index, ae is &{term:8 commit:%d pterm:8 pindex:64"):format(f.commit)
    return run_of({}, { monitors(1, "m3"), event(24, "m3", f.fault), log(f.failed, "m3", line) }, 200)
  end)

condition("nats", "empty-vote", { fault = "power off", failed = 7, voted = 195, empty = "true", restarted = "m2" },
  { fault = "crash", failed = 70, voted = 100, empty = "false", restarted = "m3" }, function(f)
    return run_of({}, {
      event(0, "m3", "start"), monitors(6, "m1"), event(7, "m3", "crash"), event(f.failed, "m1", f.fault),
      event(89, f.restarted, "restart"),
      log(f.voted, "m1", "RAFT [S-R3F-kv] Sending a voteResponse &{term:35 granted:true empty:" .. f.empty .. "}"),
    }, 200)
  end)

condition("nats", "reset-replica", { loser = "m1", stream = "logs", lost = 83, failed = 99 },
  { loser = "m2", stream = "KV_main", lost = 20, failed = 90 }, function(f)
    return run_of({ member = "m1" }, {
      event(83, "m1", "power off"), event(f.lost, f.loser, "disk lost", { text = "/streams/" .. f.stream .. "/msgs/" }),
      log(f.failed, "m1", "Error applying stream entries to '$G > logs': last sequence mismatch"),
    }, 99)
  end)

condition("nats", "lost-commits", { loser = "m3", group = "kv", lost = 77, voted = 87 },
  { loser = "m1", group = "other", lost = 88, voted = 80 }, function(f)
    return run_of({ member = "m1" }, {
      event(f.lost, f.loser, "disk lost", { text = "/_js_/S-R3F-" .. f.group .. "/msgs/1.blk" }),
      log(f.voted, "m3", "RAFT [S-R3F-kv] Sending a voteResponse &{granted:true}"),
      log(87, "m2", "RAFT [S-R3F-kv] Switching to leader"), log(89, "m1", '{"n.group":"S-R3F-kv"}'),
    }, 89)
  end)

condition("nats", "reset-replica, by its leader", { leader = "m3", group = "kv", lost = 71, replayed = 72, logged = 6 },
  { leader = "m2", group = "other", lost = 20, replayed = 30, logged = 11 }, function(f)
    return run_of({ member = "m1" }, {
      event(71, "m3", "power off"), event(f.lost, "m3", "disk lost", { text = "/S-R3F-" .. f.group .. "/msgs/2.blk" }),
      monitors(1, "m2"), monitors(72, "m3"), leads_stream(74, f.leader, "KV_main'"),
      log(f.replayed, "m3", ("for '$G > KV_main' skipping message with sequence %d with last of 11"):format(f.logged)),
      log(75, "m1", "Error applying stream entries to '$G > KV_main': last sequence mismatch"),
    }, 75)
  end)

local function ignored_leader(f)
  return run_of({ checker = "progress", member = "m1" }, {
    monitors(1, "m1"), event(77, f.loser, "disk lost", { text = "/_js_/S-R3F-kv/msgs/1.blk" }),
    log(87, "m2", "RAFT [S-R3F-kv] Switching to leader"),
    log(199, "m1", "RAFT [S-R3F-kv] AppendEntry detected pindex less than/equal to ours: [3:12] vs [2:57]"),
    log(f.ignored, "m1", "RAFT [S-R3F-kv] AppendEntry pindex 12 below commit 56, marking success"),
  }, 200)
end

condition("nats", "lost-commits, without an assertion", { loser = "m2", ignored = 199 }, { loser = "m1", ignored = 90 },
  ignored_leader)
condition("nats", "kept-tail, unless it is committed", { ignored = 90 }, { ignored = 199 }, ignored_leader)

condition("nats", "flipped-sequence", { damaged = "m3", stream = "logs", flipped = 165, restored = 50 },
  { damaged = "m1", stream = "KV_main", flipped = 180, restored = 179 }, function(f)
    return run_of({ member = "m3" }, {
      event(f.flipped, f.damaged, "fault", { text = 'bits rot in files "/streams/' .. f.stream .. '/msgs/"' }),
      log(179, "m3", "Starting restore for stream '$G > logs'"),
      log(f.restored, "m3", "Restored 6 messages for stream '$G > logs' in 0s"),
    }, 183)
  end)

condition("nats", "write-assertion", { member = "m1", time = 91, error = "input/output error" },
  { member = "m2", time = 80, error = "file already closed" }, function(f)
    return run_of({ member = "m1" }, { log(f.time, f.member, "Critical write error: sync: " .. f.error) }, 91)
  end)

condition("nats", "lost-assignment", { loser = "m2", group = "_meta_", started = 1 },
  { loser = "m1", group = "S-R3F-kv", started = 60 }, function(f)
    return run_of({ member = "m2" }, {
      monitors(f.started, "m2"), event(50, f.loser, "disk lost", { text = "/_js_/" .. f.group .. "/snapshots/1" }),
    }, 200)
  end)

condition("nats", "deposed-leader, passed on", { source = "m1", copied = 98, receiver = "m4", key = "k" },
  { source = "m3", copied = 50, receiver = "m5", key = "other" }, function(f)
    return run_of({ checker = "store", key = "k", member = "m4", other_member = "m2" }, {
      monitors(0, "m1"), monitors(0, "m3"), leads_stream(1, "m1", "KV_main"), log(2, f.receiver, " Node:  four"),
      event(76, "c1", "invoke", { operations = { { kind = "put", key = f.key } } }), leads_stream(78, "m3", "KV_main"),
      follows(82, "m1"), log(f.copied, f.source, 'RAFT [S-R3F-kv] Running catchup for "four"'),
    }, 160)
  end)

condition("nats", "deposed-leader, in a log", { sent = 73, successor = "m3", stream = "logs" },
  { sent = 83, successor = "m1", stream = "KV_main" }, function(f)
    local witness = { operation(85, "m1"), operation(f.sent + 1, "m2"), operation(f.sent, "m1") }
    return run_of({ checker = "log", rule = "inconsistent-offsets", witness = witness },
      { leads_stream(4, "m1", f.stream), leads_stream(74, f.successor, f.stream), follows(78, "m1") }, 86)
  end)

condition("nats", "deposed-leader, with a later message", { member = "m1", skipped = 90 },
  { member = "m2", skipped = 95 }, function(f)
    local witness = { operation(90, "m1"), operation(120, "m1") }
    return run_of({ checker = "log", rule = "lost-write", witness = witness }, {
      leads_stream(4, "m1", "logs"), leads_stream(74, "m2", "logs"), follows(78, "m1"),
      log(f.skipped, f.member, "Apply stream entries for '$G > logs' skipping message with sequence 31"),
    }, 120)
  end)

condition("nats", "deposed-leader, on a follower", { member = "m2", term = 1, sent = 96 },
  { member = "m3", term = 2, sent = 107 }, function(f)
    return run_of({ checker = "store", key = "k", member = "m1", other_member = "m2" }, {
      monitors(0, "m1"), event(f.sent, "c1", "invoke", { operations = { { kind = "put", key = "k" } } }),
      log(86, f.member, "RAFT [S-R3F-kv] AppendEntry detected pindex less than ours: 2:19 vs " .. f.term .. ":41"),
    }, 200)
  end)

condition("nats", "#7564", { leader = "m2", elected = 114, sent = 93 }, { leader = "m1", elected = 98, sent = 100 },
  function(f)
    local witness = { operation(f.sent, "m1"), operation(190, "m2") }
    return run_of({ checker = "log", rule = "lost-write", witness = witness }, {
      event(99, "m3", "disk lost", { text = "/streams/logs/msgs/1.blk" }), leads_stream(f.elected, f.leader, "logs"),
    }, 200)
  end)

condition("nats", "#7564, with a lost log", { group = "logs" }, { group = "kv" }, function(f)
  local witness = { operation(93, "m2"), operation(190, "m2") }
  return run_of({ checker = "log", rule = "inconsistent-offsets", witness = witness }, {
    log(1, "m2", "Starting stream monitor for '$G > logs' [S-R3F-logs]"),
    event(99, "m2", "disk lost", { text = "/_js_/S-R3F-" .. f.group .. "/msgs/1.blk" }),
  }, 200)
end)

condition("nats", "wrong-peer-removed", { peer = "four", added = 1 }, { peer = "one", added = 7 }, function(f)
  return run_of({}, {
    log(5, "m2", 'RAFT [_meta_] Removing peer "one"'), log(6, "m3", 'RAFT [S-R3F-kv] Removing peer "' .. f.peer .. '"'),
    log(f.added, "m3", 'RAFT [S-R3F-kv] Added peer "four"'),
  })
end)

condition("nats", "#7549", { member = "m2", sent = 130, stream = "logs" },
  { member = "m3", sent = 210, stream = "KV_main" }, function(f)
    local witness = { operation(250, "m1"), operation(251, "m2"), operation(f.sent, "m3") }
    return run_of({ checker = "log", rule = "replica-divergence", witness = witness },
      { event(200, f.member, "fault", { text = 'bits rot in files "/streams/' .. f.stream .. '/msgs/"' }) }, 260)
  end)

condition("redis", "torn-aof", { fault = "power off", member = "m2", refused = 24 },
  { fault = "crash", member = "m1", refused = 21 }, function(f)
    return run_of({ member = "m2" },
      { event(20, "m2", f.fault), log(f.refused, f.member, "# Bad file format reading the append only file") }, 24)
  end)

condition("galera", "lost-donor", { from = "m1", to = "m2", time = 11 }, { from = "m3", to = "c1", time = 9 },
  function(f)
    return run_of({ member = "m2" }, {
      log(10, "m2", "Member 1.0 (m2) requested state transfer from '*any*'. Selected 0.0 (m1)(SYNCED) as donor."),
      event(f.time, nil, "cut", { from = f.from, to = f.to }), log(19, "m2", "Donor 5e1f is no longer in the group"),
    }, 20)
  end)

condition("dqlite", "stale-read", { reader = "m1", written = 8, crashed = "m3", elected = 7 },
  { reader = "m2", written = 5, crashed = "m1", elected = 9.9 }, function(f)
    local read = { action = "get", sent_at = 9, returned_at = 9.1 }
    local first, second = leads(1, "m1", 1), leads(f.elected, "m2", 2)
    first.leader, second.leader = 1, 2
    return run_of({ member = f.reader, other_returned_at = f.written, witness = { read } },
      { first, event(4, f.crashed, "crash"), second })
  end)

condition("mariadb", "skipped-sync", { page = 45, checkpoint = 750, outage = 17, assertion = "tail.trx_no" },
  { page = 100, checkpoint = 350, outage = 19, assertion = "other" }, function(f)
    return run_of({ member = "m1" }, {
      log(16, "m1", "InnoDB: Starting crash recovery from checkpoint LSN=350"),
      event(17, "m1", "disk lost", { text = "/data/db/ibdata1 ", offset = f.page * 16384 }),
      event(f.outage, "m1", "power off"),
      log(22, "m1", "InnoDB: Starting crash recovery from checkpoint LSN=" .. f.checkpoint),
      log(22, "m1", "InnoDB: Failing assertion: " .. f.assertion .. " <= last_trx_no"),
    }, 22)
  end)

condition("mariadb", "read-before-sync", { acknowledged = false, stall = 9, read = 11 },
  { acknowledged = true, stall = 6, read = 5 }, function(f)
    local write, read = operation(4, "m1"), operation(f.read, "m1")
    write.ok, read.ok = f.acknowledged, true
    return run_of({ witness = { read, write } },
      { event(6, "m1", "fault", { fault = "disk stalled", span = f.stall }), event(13, "m1", "power off") }, 18)
  end)

-- Three members, of which the Sentinels list m3 at `discovered`. The fuzzer wipes them at 180 s and at 190 s.
local function bootstraps(checker, f)
  return run_of({ checker = checker }, {
    event(0, "m1", "start"), event(0, "m2", "start"), event(0, "m3", "start"),
    log(f.discovered, "m2", "+slave slave 10.0.0.3:6379"),
    log(f.failover, "m2", "+switch-master main 10.0.0.1 6379 10.0.0.2"),
    log(f.failover, "m2", "+slave slave 10.0.0.1:6379"), event(180, "m1", "wipe"), event(190, "m1", "wipe"),
  }, 400)
end

condition("redis", "undiscovered-replica", { discovered = 185, failover = 5 }, { discovered = 20, failover = 195 },
  function(f) return bootstraps("expect", f) end)
condition("redis", "undiscovered-replica, in the last bootstrap", { discovered = 185, failover = 195 },
  { discovered = 192, failover = 5 }, function(f) return bootstraps("progress", f) end)

condition("redis", "stale-failover", { elected = "m1", ended = 49 }, { elected = "m3", ended = 13 }, function(f)
  return run_of({}, {
    log(16, f.elected, "+elected-leader"), log(f.ended, "m3", "+failover-end"), log(49, "m3", "+switch-master"),
  }, 200)
end)

condition("redis", "failover-loss", { promoted = 1, outage = 16 }, { promoted = 3, outage = 30 }, function(f)
  return run_of({ other_member = "m3", other_returned_at = 27 }, {
    event(f.outage, "m1", "power off"), log(41, "m2", "+promoted-slave slave 10.0.0." .. f.promoted .. ":6379"),
  }, 80)
end)

condition("dqlite", "interrupted-truncation", { first = 2, killed = "m1" }, { first = 20, killed = "m2" }, function(f)
  local refusal = ("unexpected closed segment %d-30: first index should have been 16"):format(f.first)
  return run_of({ member = "m1" }, { event(5, f.killed, "crash"), log(10, "m1", refusal) })
end)

condition("dqlite", "failed-append", { role = "leader", failed = 98, disk = "m1" },
  { role = "follower", failed = 90, disk = "m2" }, function(f)
    return run_of({ member = "m1" }, { event(1, "m1", "role", { role_name = f.role }),
      event(f.failed, f.disk, "fault", { text = "disk fails 100% of its syncs" }) }, 100)
  end)

condition("dqlite", "freed-transfer", { member = "m1", failed = 90, started = 0 },
  { member = "m2", failed = 50, started = 95 }, function(f)
    return run_of({ member = "m1" },
      { log(f.started, "m1", "$ dqlite-demo"), log(f.failed, f.member, "leadership transfer failed") }, 100)
  end)

condition("dqlite", "reply-without-leader", { role = "follower", written = 9.99 }, { role = "leader", written = 8 },
  function(f)
    return run_of({ member = "m1" },
      { event(1, "m1", "role", { role_name = f.role }), event(f.written, "m1", "disk done") })
  end)

condition("zookeeper", "unsynced-leader", { written = 20, failed = "m3", outage = 21, leader = "m3", truncated = 25 },
  { written = 18, failed = "m1", outage = 19, leader = "m2", truncated = 10 }, function(f)
    return run_of({ member = "m1", other_returned_at = f.written }, {
      log(20, f.failed, "Severe unrecoverable error, from thread : SyncThread:3"), event(f.outage, "m3", "power off"),
      log(f.truncated, "m2", "Truncating log to get in sync with the leader"), leads(26, f.leader, 3),
    }, 30)
  end)

condition("zookeeper", "first-snapshot", { synced = 1, outage = 24 }, { synced = 3.5, outage = 70 }, function(f)
  return run_of({ member = "m2" }, {
    log(f.synced, "m2", "$ sync"), log(3, "m2", "Snapshotting: 0x0 to snapshot.0"), follows(4, "m2"),
    event(f.outage, "m2", "power off"),
  }, 80)
end)

condition("zookeeper", "interrupted-diff", { key = "k", written = 11, diff = "0x81", adopter = "m1", kept = "0x5b" },
  { key = "other", written = 3, diff = "0x5b", adopter = "m2", kept = "0x5" }, function(f)
    return run_of({ key = "k" }, {
      log(4, "m1", "received NEWLEADER"),
      event(f.written, "c1", "invoke", { operations = { { kind = "put", key = f.key } } }),
      log(15, "m1", "Getting a diff from the leader " .. f.diff), log(15, f.adopter, "received NEWLEADER"),
      log(17, "m1", "New election. My id = 1, proposed zxid=0x5b"),
      log(18, "m3", "Truncating log to get in sync with the leader " .. f.kept),
    }, 56)
  end)

condition("zookeeper", "unsynced-leader, with a gap in its log", { stale = "m3", failed = 12, lost = "55" },
  { stale = "m1", failed = 5, lost = "5" }, function(f)
    return run_of({ member = f.stale, other_returned_at = 12.1 }, {
      log(f.failed, "m3", "Severe unrecoverable error, from thread : SyncThread:3"),
      log(13, "m3", "Snapshotting: 0x55 to /data/snapshot.55"),
      event(14, "m3", "disk lost", { text = "/data/snapshot." .. f.lost .. " at 0" }),
    }, 22)
  end)

condition("zookeeper", "unsaved-epoch", { zxid = "0x300000098", saved = 3, crashed = 19.2, member = "m2" },
  { zxid = "0x200000098", saved = 19.1, crashed = 21, member = "m1" }, function(f)
    return run_of({ member = f.member, message = "The current epoch, 2, is older than the last zxid, 12884902040" }, {
      log(19, "m2", "Getting a snapshot from leader " .. f.zxid), log(f.saved, "m2", "Set the current epoch to 2"),
      event(f.crashed, "m2", "crash"),
    }, 23)
  end)

condition("zookeeper", "overwritten-snapshot", { rewritten = "2d", lost = "2d", acknowledged = 1, member = "m5" },
  { rewritten = "2e", lost = "2d0", acknowledged = 29, member = "m4" }, function(f)
    return run_of({ member = f.member, other_returned_at = f.acknowledged }, {
      log(28, "m5", "Getting a snapshot from leader 0x2d"), log(28, "m5", "Snapshotting: 0x2d to"),
      log(31, "m5", "Snapshotting: 0x" .. f.rewritten .. " to"),
      event(43, "m5", "disk lost", { text = "/data/snapshot." .. f.lost .. " at 0" }),
    }, 57)
  end)

condition("zookeeper", "overwritten-snapshot, of a leased key", { key = "k", written = 1 }, { key = "j", written = 29 },
  function(f)
    return run_of({ member = "m5", key = "k" }, {
      event(f.written, "c1", "invoke", { operations = { { kind = "put", key = f.key } } }),
      log(28, "m5", "Getting a snapshot from leader 0x2d"), log(28, "m5", "Snapshotting: 0x2d to"),
      log(31, "m5", "Snapshotting: 0x2d to"), event(43, "m5", "disk lost", { text = "/data/snapshot.2d at 0" }),
    }, 57)
  end)

condition("zookeeper", "diff-across-gap", { peer = "0x135", receiver = "m3", acknowledged = 27, stale = "m2" },
  { peer = "0x233", receiver = "m1", acknowledged = 34, stale = "m1" }, function(f)
    return run_of({ member = f.stale, other_returned_at = f.acknowledged }, {
      log(33, f.receiver, "Getting a snapshot from leader 0x233"),
      log(39, "m3", "Synchronizing with Learner sid: 2 maxCommittedLog=0x238 peerLastZxid=" .. f.peer),
      log(39, "m3", "Use txnlog and committedLog for peer sid: 2"),
    }, 40)
  end)

condition("zookeeper", "empty-epoch", { saved = 3, crashed = 19.2, member = "m2" },
  { saved = 19.1, crashed = 21, member = "m1" }, function(f)
    return run_of({ member = f.member }, {
      log(f.saved, "m2", "Set the current epoch to 2"), event(f.crashed, "m2", "crash"),
      log(19, "m2", "Peer state changed: following - synchronization"),
    }, 23)
  end)

condition("zookeeper", "torn-log-header", { file = "log.2", offset = 0, member = "m1" },
  { file = "log.20", offset = 16, member = "m2" }, function(f)
    return run_of({ member = "m1", message = "Transaction log: /data/log.2 has invalid magic number" },
      { event(5, f.member, "disk lost", { text = "/data/" .. f.file .. " at", offset = f.offset }) })
  end)

condition("zookeeper", "lost-membership", { changed = 90, fault = "power off" }, { changed = 30, fault = "crash" },
  function(f)
    return run_of({ member = "m1" }, { event(f.changed, "m1", "configuration"), event(95, "m1", f.fault) }, 100)
  end)

condition("galera", "unsynced-transfer", { received = 80, written = 90, ruined = "m3" },
  { received = 30, written = 96, ruined = "m2" }, function(f)
    return run_of({ rule = "lost-write", witness = { operation(f.written, "m3") } }, {
      log(f.received, "m3", "rsync SST completed on joiner"), event(95, "m3", "power off"),
      log(99, f.ruined, "InnoDB: Plugin initialization aborted with error"),
    }, 200)
  end)

condition("galera", "MDEV-38974", { died = 5.5, fault = "crash", flag = "" },
  { died = 7.5, fault = "stopped", flag = "--innodb-flush-log-at-trx-commit=1" }, function(f)
    return run_of({ other_returned_at = 5 }, {
      event(0, "m1", "start"), event(0, "m2", "start"), log(0, "m1", "$ mariadbd " .. f.flag),
      event(5.5, "m1", "power off"), event(f.died, "m2", f.fault),
    })
  end)

condition("nats", "stalled-restore", { member = "m2", completed = 41.4, monitored = 41.1 },
  { member = "m1", completed = 43, monitored = 50 }, function(f)
    return run_of({}, {
      monitors(f.monitored, "m1"), log(f.completed, f.member, "Completed restore of 1 KB for stream 'KV_main > $G'"),
      log(42, "m2", "Stream restore failed: restore for stream '$G > KV_main' is stalled"),
    }, 240)
  end)

condition("nats", "replayed-writes", { member = "m3", rejecter = "m3", rejected = 19, written = 23, key = "k" },
  { member = "m2", rejecter = "m1", rejected = 25, written = 40, key = "other" }, function(f)
    local reply = { time = f.written + 0.1, status_name = "ok" }
    return run_of({ checker = "store", key = "k", member = f.member, other_member = "m1" }, {
      log(f.rejected, f.rejecter, "'$G > KV_main' got error processing message: last sequence by subject mismatch"),
      event(f.written, "c1", "invoke", { operations = { { kind = "put", key = f.key } }, reply = reply }),
      log(31, "m3", "Apply stream entries for '$G > KV_main' skipping message with sequence 1 with last of 23"),
    }, 150)
  end)

condition("nats", "lost-assignment, on a majority", { second = "m2", lost = 84 }, { second = "m1", lost = 0.5 },
  function(f)
    local text = "/_js_/_meta_/msgs/1.blk"
    local run = run_of({}, {
      event(0, "m1", "start"), event(0, "m2", "start"), event(0, "m3", "start"), monitors(1, "m1"), monitors(1, "m2"),
      event(84, "m1", "disk lost", { text = text }), event(f.lost, f.second, "disk lost", { text = text }),
    }, 300)
    run.signature = "progress: N of N voters have been connected, but there is no leader"
    return run
  end)

local function put(time, status, returned)
  local reply = status and { status_name = status, time = returned or time + 0.1 }
  return event(time, "c1", "invoke", { operations = { { kind = "put" } }, reply = reply })
end

condition("dqlite", "mirrored-term", { stored = 10, led = 5, searched = 99 }, { stored = 9, led = 8, searched = 50 },
  function(f)
    return run_of({ member = "m2" }, {
      event(5, "m1", "role", { leader = 3, term = f.led }), event(35, "m2", "role", { leader = 3, term = 8 }),
      event(38, "m1", "restart"), event(38, "m2", "restart"), log(38, "m1", "starts in term " .. f.stored),
      log(99, "m1", "no known leader"), log(f.searched, "m2", "no known leader"),
    }, 100)
  end)

condition("dqlite", "mirrored-term, of a deposed leader", { role = "leader" }, { role = "follower" }, function(f)
  return run_of({ member = "m2" }, {
    event(5, "m1", "role", { leader = 2, term = 3 }),
    event(5, "m2", "role", { leader = 2, term = 3, role_name = f.role }),
    event(38, "m1", "restart"), event(38, "m2", "restart"), log(38, "m1", "starts in term 5"),
    log(99, "m1", "no known leader"), log(99, "m2", "no known leader"),
  }, 100)
end)

-- m2 starts at 90 s, and exits at 100 s.
local function locked_out(...) return run_of({ member = "m2" }, { log(90, "m2", "$ dqlite-demo --api"), ... }, 100) end

condition("dqlite", "locked-start", { served = 5, returned = 99.9, refused = 80 },
  { served = 95, returned = 99.1, refused = 60 }, function(f)
    return locked_out(follows(f.served, "m2"), put(99, "ok", f.returned), log(f.refused, "c2", "database is locked"))
  end)

condition("dqlite", "locked-start, by an abandoned write", { abandoned = 95, acknowledged = 10 },
  { abandoned = 60, acknowledged = 97 }, function(f)
    return locked_out(put(f.abandoned, "timeout"), put(f.acknowledged, "ok"))
  end)

condition("dqlite", "locked-start, by another start", { served = 5, crashed = "m1" }, { served = 95, crashed = "m3" },
  function(f)
    return locked_out(follows(5, "m3"), event(91, "m3", "restart"), log(91, "m3", "$ dqlite-demo --api"),
      event(92, f.crashed, "crash"), f.served > 91 and follows(f.served, "m3") or nil)
  end)

-- m2 has asked to join since its restart at 10 s.
local function join(f)
  return run_of({ member = f.member }, {
    event(0, "m1", "start"), follows(1, f.served), event(10, "m2", "restart"),
    log(f.refused, "m2", "join cluster: " .. f.refusal), log(f.asked, "m2", "join cluster: a configuration change"),
  }, 200)
end

for _, noun in ipairs { "ID", "address" } do
  condition("dqlite", "repeated-join, refused for its " .. noun,
    { member = "m2", served = "m1", refusal = "server " .. noun .. " already in use", refused = 55, asked = 199 },
    { member = "m1", served = "m3", refusal = "no known leader", refused = 5, asked = 150 }, join)
end

condition("nats", "deposed-leader, with a message at two offsets", { reader = "m1", sent = 73 },
  { reader = "m2", sent = 83 }, function(f)
    local witness = { operation(f.sent, "m3"), operation(120, f.reader) }
    return run_of({ checker = "log", rule = "duplicate-elements", witness = witness },
      { leads_stream(4, "m1", "logs"), leads_stream(74, "m2", "logs"), follows(78, "m1") }, 120)
  end)

-- m1 removes blocks at 20 s. The finding's key is the second one written.
local function returned_block(f, ...)
  local function write(time, key)
    local reply = { time = time + 0.1, status_name = "ok" }
    return event(time, "c1", "invoke", { operations = { { kind = "put", key = key } }, reply = reply })
  end
  return run_of({ checker = "store", key = "k", member = f.member, other_member = "m3" }, {
    write(1, "other"), write(2, "k"), log(19, "m1", ("Restored %d messages for stream '$G > KV_main'"):format(f.count)),
    log(20, "m1", "Truncate to snapshot sequence " .. f.kept), event(f.failed, "m1", f.fault), ...
  }, 150)
end

condition("nats", "returned-block", { member = "m1", count = 2, kept = 0, failed = 30, fault = "power off" },
  { member = "m2", count = 1, kept = 1, failed = 90, fault = "crash" }, returned_block)

condition("nats", "returned-block, passed on", { leader = "m1", copied = 50 }, { leader = "m3", copied = 25 },
  function(f)
    return returned_block({ member = "m2", count = 2, kept = 0, failed = 30, fault = "power off" },
      leads_stream(22, f.leader, "KV_main"), log(f.copied, "m2", "Catchup for stream '$G > KV_main' complete"))
  end)

condition("nats", "stop-during-start", { stopped = 9.1, monitored = 1 }, { stopped = 8, monitored = 9.05 }, function(f)
  return run_of({ member = "m1" }, {
    log(9, "m1", "$ nats-server -c"), log(f.monitored, "m1", "Starting metadata monitor"),
    log(f.stopped, "m1", "Initiating JetStream Shutdown..."),
  })
end)

condition("nats", "stop-during-assignment", { stopped = "m1", failed = 9.9 }, { stopped = "m2", failed = 6 },
  function(f)
    return run_of({ member = "m1" }, {
      log(5, f.stopped, "Initiating JetStream Shutdown..."),
      log(f.failed, "m1", 'error updating stream "KV_main" for account "$G": JetStream not enabled for account'),
    }, 10)
  end)

condition("hashicorp", "#695, with a term that falls",
  { checker = "vote", member = "m1", campaigned = 9.5, followed = 9.9, restarted = 2 },
  { checker = "store", member = "m2", campaigned = 8, followed = 3, restarted = 9.7 }, function(f)
    return run_of({ checker = f.checker, member = "m1" }, {
      event(f.restarted, "m1", "restart"), log(f.campaigned, f.member, "entering candidate state"),
      log(f.followed, "m1", "entering follower state"),
    }, 10)
  end)

condition("hashicorp", "#695, with a held goroutine", { held_in = "(*Raft).appendEntries", span = 2, leader = "m2" },
  { held_in = false, span = 0.5, leader = "m1" }, function(f)
    return run_of({ checker = "store", member = "m1" },
      { event(5, "m1", "fault", { held_in = f.held_in, span = f.span }), leads(6, f.leader, 3) }, 10)
  end)

condition("hashicorp", "#695, with the library further up the stack", { caller = "raft.(*Raft).run" },
  { caller = "serf.(*Serf).handleReap" }, function(f)
    local hold = event(5, "m1", "fault", { stack = "bbolt.(*DB).beginRWTx\n" .. f.caller, span = 2 })
    return run_of({ checker = "store", member = "m1" }, { hold, leads(6, "m2", 3) }, 10)
  end)

condition("ovsdb", "silent-rejection",
  { known = "7b13", first = 20, first_id = "8d45", last = 50, elected = 3, absent = "m1 m3", step = "turn" },
  { known = "8d45", first = 50, first_id = "a816", last = 25, elected = 30, absent = "m1 m4", step = false },
  function(f)
    local rejection = "rejecting term 3 < current term 21 received in vote_request message from server "
    return run_of({ checker = "progress", member = "m2", absent = f.absent, step = f.step }, {
      log(1, "m2", "server " .. f.known .. " added to configuration"),
      log(2, "m1", "starting to add server 8d45 (8d45 at tcp:10.0.0.4:6644)"),
      log(f.elected, "m3", "term 2: elected leader by 3+ of 4 servers"),
      log(f.first, "m2", rejection .. f.first_id), log(f.last, "m2", rejection .. "8d45"),
    }, 60)
  end)

local function ignored_snapshot(f)
  return run_of({ checker = "progress", member = "m2", absent = f.absent }, {
    log(1, "m2", "starting to add server 543c (543c at tcp:10.0.0.1:6644)"),
    log(3, "m2", "term 2: elected leader by 2+ of 3 servers"),
    log(5, "m2", "cluster 4954: installed snapshot on server 543c  up to 2:8"),
    log(f.time, f.member, "rejecting append_request because previous entry " .. f.entry .. " not in local log "
      .. "(term mismatch)"),
  }, 60)
end

condition("ovsdb", "ignored-snapshot", { time = 59, member = "m1", entry = "2,8" },
  { time = 6, member = "m3", entry = "2,9" }, ignored_snapshot)

made_up.case("ovsdb: ignored-snapshot stops the cluster only if the others are no quorum", function()
  local function damage_of(absent)
    local run = ignored_snapshot { time = 59, member = "m1", entry = "2,8", absent = absent }
    for _, bug in ipairs(require "ovsdb_bugs") do
      if bug.id == "ignored-snapshot" then return made_up.damaged(bug.cause(run)) end
    end
  end
  expect(damage_of(nil) == "m1")
  expect(damage_of("m1") == "m1")
  expect(damage_of("m3") == "m1 cluster")
end)

-- The leader m1 serves no write, and only its follower's log shows why.
local SIGNS_OF_LAG = { { "#697", "Installed remote snapshot" }, { "own-snapshot", "failed to get log: log not found" } }
for _, sign in ipairs(SIGNS_OF_LAG) do
  local id, line = table.unpack(sign)
  condition("hashicorp", id .. ", in a stalled quorum", { step = "serve", first = 90, line = line },
    { step = "converge", first = 10, line = "entering follower state" }, function(f)
      local events = { log(f.first, "m2", f.line), log(95, "m2", f.line), log(99, "m2", f.line) }
      return run_of({ member = "m1", step = f.step }, events, 100)
    end)
end

-- The leader's own lines about its compacted log are no sign that it lags.
condition("hashicorp", "#697, while a member takes the lead", { step = "lead" }, { step = "converge" }, function(f)
  local events = {}
  for time = 97, 99 do
    table.insert(events, log(time, "m2", "Installed remote snapshot"))
    table.insert(events, log(time + 0.5, "m1", "failed to get log: log not found"))
  end
  return run_of({ member = "m1", step = f.step }, events, 100)
end)

condition("nats", "abandoned-catch-up, on all members", { second = "m2", cancelled = 50, switched = 50 },
  { second = "m1", cancelled = 70, switched = 70 }, function(f)
    local timeout = "kv] Not switching to candidate, catching up"
    local run = run_of({}, {
      event(0, "m1", "start"), event(0, "m2", "start"), monitors(8, "m1"), monitors(8, "m2"),
      log(60, "m1", timeout), log(60, f.second, timeout),
      log(f.cancelled, "m1", "kv] Canceling catchup"), log(f.switched, "m2", "kv] Switching to candidate"),
    }, 200)
    run.signature = "progress: but there is no leader"
    return run
  end)

condition("nats", "stalled-restore, on another member", { deleted = 42.1, loser = "m1" },
  { deleted = 44, loser = "m3" }, function(f)
    return run_of({}, {
      monitors(41.1, "m1"), log(41.4, "m1", "Completed restore of 1 KB for stream 'KV_main > $G'"),
      log(42, "m2", "Stream restore failed: restore for stream '$G > KV_main' is stalled"),
      log(f.deleted, f.loser, "Exiting stream monitor for '$G > KV_main'"),
    }, 240)
  end)

-- An acknowledgement by the old leader shows that its earlier writes have committed. One by its successor does not.
condition("nats", "deposed-leader, with a write across the election", { acknowledged = 79 }, { acknowledged = 77.5 },
  function(f)
    local function write(time, key, reply)
      return event(time, "c1", "invoke", { operations = { { kind = "put", key = key } }, reply = reply })
    end
    return run_of({ checker = "store", key = "k", member = "m1", other_member = "m2" }, {
      monitors(0, "m1"), leads_stream(1, "m1", "KV_main"), write(40, "k", { time = 42, status_name = "timeout" }),
      write(77, "other", { time = f.acknowledged, status_name = "ok" }), leads_stream(78, "m3", "KV_main"),
      follows(82, "m1"),
    }, 160)
  end)
