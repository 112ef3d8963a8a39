-- SPDX-License-Identifier: Apache-2.0
-- Each scenario fails, on the built-in core and on etcd. A comment is a pattern that its diagnosis must have,
-- or must never have; @ stands for the number of the comment's line.

scenario "a full database" { cluster = { quota = 1*MiB }, run = function(c)
  c:await_healthy()
  local cli = c:client()
  for _ = 1, 100 do
    expect(cli:put("k", string.rep("x", 100000))) -- why: the setting quota limits its database to 1 MiB
  end
end }

scenario "a compacted revision" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  local first = cli:put("k", "1")
  local last = cli:put("k", "2")
  cli:compact(last) -- why: compact up to revision 3 succeeded at line @
  expect(cli:get("k", { rev = first }) == "1")
end }

scenario "a watch on a member that is cut off" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local w = c:client { endpoints = f }:watch("k")
  c:isolate(f) -- why: m1 was cut off at line @
  expect(c:client { endpoints = c:leader() }:put("k", "v")) -- why: put "k" = "v" of line @
  local event = w:next { within = 10*s } -- why: does not set require_leader
  expect(event)
end }

scenario "a lease that outlives its leader" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:followers() }
  local lease = cli:grant(10*s) -- why: granted for 10 s at .* (line @)
  cli:put("k", "v", { lease = lease })
  sleep(8*s)
  c:leader():crash() -- why: crashed at line @
  sleep(5*s)
  expect(cli:get("k") == nil) -- why: a new leader restarts every TTL
end }

scenario "a lease whose renewals fail" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local holder = c:client { endpoints = f }
  local lease = holder:grant(5*s)
  lease:auto(true) -- why: last renewed at .* through m1, for 5 s
  holder:put("k", "v", { lease = lease }) -- why: attached to lease .* at line @
  sleep(3*s)
  c:isolate(f) -- why: m1 was cut off at line @
  sleep(10*s)
  expect(c:client { endpoints = c:leader() }:get("k") == "v")
end }

scenario "a request that a follower forwards to a dead leader" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:followers()[1], timeout = 3*s }
  c:leader():power_off() -- why: lost power at line @
  local ok = cli:put("k", "v") -- why: m1 followed m. until
  expect(ok)
end }

scenario "a follower that disrupts its leader" { cluster = { pre_vote = false }, run = function(c)
  c:await_healthy()
  local old = c:leader()
  local term = old.term
  local f = c:followers()[1]
  c:isolate(f) -- why: m1 was cut off at line @, until
  sleep(10*s)
  c:heal() -- why: the setting pre_vote is off
  sleep(10*s)
  expect(c:leader().term == term)
end }

scenario "a leader with a slow disk" { run = function(c)
  c:await_healthy()
  local old = c:leader()
  c:load { rate = 10, mix = { put = 1 } }
  old:disk { sync = 3*s } -- why: is slow (sync 3 s), since line @
  always(function() return c:leader() == old end, { during = 20*s }) -- why: waiting for its disk since
end }

scenario "a second member that never starts" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c[1], timeout = 5*s }
  expect(c:add_member { start = false }) -- why: m2 was added at line @, and has never
  sleep(3*s)
  expect(cli:put("k", "v")) -- why: 1 of 2 voters is up, and 2 are needed
end }

scenario "a write after the backup" { tolerance = "lossy", run = function(c)
  c:await_healthy()
  local cli = c:client()
  cli:put("k", "old")
  local b = c:backup(c:leader()) -- why: taken at line @, so it lacks what followed, up to the put "k" = "new"
  cli:put("k", "new") -- why: without the put "k" = "new" of line @
  for _, m in ipairs(c:members()) do m:crash() end
  c:restore(b) -- why: restored from a backup at line @
  c:await_healthy()
  expect(c:client():get("k") == "new")
end }

scenario "a wiped member" { intends = { "refused_start" }, run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  c:client():put("k", "v")
  f:crash()
  f:wipe() -- why: the data of m1 was wiped at line @
  f:restart() -- why: m1 exited at .*already been bootstrapped
  sleep(10*s)
  expect(f.alive)
end }

scenario "an old copy of the data" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local cli = c:client { endpoints = c:leader() }
  local copy = f:image()
  for i = 1, 10 do expect(cli:put("k", tostring(i))) end
  f:crash()
  f:restart { image = copy } -- why: replaced by an older copy at line @
  sleep(5*s)
  expect(f.alive) -- why: m1 exited at .* out of range
end }

scenario "a load during a pause" { run = function(c)
  c:await_healthy()
  local load = c:load { rate = 20, mix = { put = 1 }, timeout = 2*s }
  sleep(1*s)
  c:leader():pause() -- why: was paused at line @
  sleep(8*s)
  expect(load.failed + load.unknown == 0)
end }

scenario "a split into three" { run = function(c)
  c:await_healthy()
  local old = c:leader()
  c:partition({c[1]}, {c[2]}, {c[3]}) -- why: m1 is split from m2 and m3, since line @
  c:await_leader { other_than = old, within = 10*s } -- why: 1 of 3 voters is available
end }

scenario "a wait without an end" { limit = 60*s, run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c[1] }
  local w = cli:watch("k")
  c[1]:pause() -- why: m1 was paused at line @
  w:next() -- why: has had no event from m1
end }

scenario "a learner that never starts" { run = function(c)
  c:await_healthy()
  sleep(6*s)
  local cli = c:client()
  for _ = 1, 30 do cli:put("k", "v") end
  local m = c:add_member { learner = true, start = false } -- why: m4 was added at line @
  expect(c:promote(m)) -- why: "learner not ready"
end }

scenario "a paused holder" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  local lease = cli:grant(3*s)
  lease:auto(true)
  sleep(5*s)
  cli:pause() -- why: client cli was paused at line @
  sleep(6*s)
  cli:resume()
  expect(cli:put("k", "v", { lease = lease })) -- why: expired on m
end }

scenario "a slow reply" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  for _, m in ipairs(c:members()) do m:disk { sync = 300*ms } end -- why: is slow (sync 300 ms), since line @
  local t = now()
  cli:put("k", "v") -- why: of line @ took
  expect(now() - t < 100*ms)
end }

scenario "a removal while a member is down" { run = function(c)
  c:await_healthy()
  sleep(6*s)
  local f = c:followers()
  f[1]:crash() -- why: m1 crashed at line @
  sleep(1*s)
  expect(c:remove_member(f[2], { within = 3*s })) -- why: m1 was not connected to
end } -- why: the setting strict_reconfig is on

scenario "another token" { cluster = { start = "none" }, intends = { "several_clusters" }, run = function(c)
  c:bootstrap { member = { [3] = { token = "other" } } } -- why: m3 was started with the token "other" at line @
  c:await_healthy { within = 20*s }
end }

scenario "a lock that is held" { run = function(c)
  c:await_healthy()
  local first, second = c:client(), c:client()
  expect(first:lock("job")) -- why: client first had held it since .* (line @)
  expect(second:lock("job", { within = 3*s })) -- why: client second did not get the lock "job" in 3 s
end }

scenario "an election that is won" { run = function(c)
  c:await_healthy()
  local first, second = c:client(), c:client()
  expect(first:elect("boss")) -- why: client first had held it since .* (line @)
  expect(second:elect("boss", { within = 3*s }))
end }

scenario "a deleted key" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  cli:put("k", "v")
  cli:delete("k") -- why: delete "k" succeeded at line @
  expect(cli:get("k") == "v")
end }

scenario "a write that was to fail" { run = function(c)
  c:await_healthy()
  c:followers()[1]:crash() -- why: crashed at line @
  expect(not c:client { endpoints = c:leader() }:put("k", "v")) -- why: 2 of 3 voters are available to it
end }

scenario "a count of holders" { run = function(c)
  c:await_healthy()
  local a, b = c:client(), c:client()
  local holders = 0
  local function enter(cli)
    expect(cli:lock("job", { ttl = 3*s })) -- why: client a had got it at .* (line @), and had not released it
    holders = holders + 1
  end
  enter(a)
  spawn(enter, b) -- why: ^why: client b got the lock "job"
  c:isolate(a) -- why: client a was cut off at line @
  sleep(8*s)
  expect(holders == 1)
end }

scenario "a flag that a task has not set" { run = function(c)
  c:await_healthy()
  local a, b = c:client(), c:client()
  local has_lock = false
  a:lock("job") -- why: that was an automatic renewal by client a
  spawn(function()
    b:lock("job") -- why: ^why: client b has waited for the lock
    has_lock = true
  end)
  a:pause() -- why: meanwhile, client a was paused at line @
  sleep(3*s)
  expect(has_lock)
end }

scenario "a write by a former holder" { run = function(c)
  c:await_healthy()
  local a, b = c:client(), c:client()
  a:lock("job", { ttl = 3*s }) -- why: client a had lost the lock "job" by the time of that write.*(line @)
  a:pause() -- why: client a was paused at line @
  b:lock("job")
  b:put("k", "b")
  a:resume()
  a:put("k", "a")
  expect(b:get("k") == "b")
end }

scenario "a count of failures" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:followers(), timeout = 1*s }
  local failures = {}
  for i = 1, 10 do
    if i == 3 then c:leader():power_off() end -- why: lost power at line @
    local ok = cli:put("k", tostring(i)) -- why: the put "k" = "3" of line @
    if not ok then
      table.insert(failures, i)
    end
  end
  expect(#failures == 0)
end }

scenario "a count of stale reads" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local writer, reader = c:client { endpoints = c:leader() }, c:client { endpoints = f }
  local stale = 0
  for i = 1, 6 do
    if i == 3 then c:isolate(f) else c:heal() end -- why: was cut off at line @
    writer:put("k", tostring(i)) -- why: without the put "k" = "3" of line @
    sleep(500*ms)
    if reader:get("k", { serializable = true }) ~= tostring(i) then
      stale = stale + 1
    end
  end
  expect(stale == 0)
end }

scenario "the time of a failover" { run = function(c)
  c:await_healthy()
  local began = now()
  c:leader():crash() -- why: crashed at line @
  c:await_leader()
  local took = now() - began
  expect(took < 100*ms)
end }

scenario "renewals through a member without power" { run = function(c)
  c:await_healthy()
  for i = 1, 6 do
    local holder = c:client { endpoints = c:followers() }
    local lease = holder:grant(5*s)
    lease:auto(true)
    holder:put("k" .. i, "v", { lease = lease })
  end
  c[1]:power_off() -- why: stayed on m1, although it has other endpoints
  sleep(10*s)
  local reader = c:client { endpoints = c:leader() }
  for i = 1, 6 do expect(reader:get("k" .. i) == "v") end
end }

scenario "a transfer to a member that is down" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  f:crash() -- why: m1 crashed at line @
  expect(c:move_leader(f))
end }

scenario "a leader that hands over" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  cli:put("k", "v", { lease = cli:grant(1*s) })
  local old = c:leader() -- why: handed the leadership of term 2 to
  old:stop() -- why: was stopped at line @$
  sleep(500*ms)
  expect(cli:get("k") == nil) -- why: the grant had asked for 1 s, which the server raised
end }

scenario "a removed member that starts again" { run = function(c)
  c:await_healthy()
  sleep(6*s)
  local f = c:followers()[1]
  c:remove_member(f) -- why: ^ *remove a member (m1) succeeded at line @
  sleep(2*s)
  f:restart() -- why: ^ *m1 was started again at line @
  sleep(3*s)
  expect(f.alive)
end }

scenario "a removal without a quorum" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local new = c:add_member { start = false }
  sleep(5*s)
  expect(c:remove_member(new, { within = 15*s })) -- why: ^why: remove a member (m2)
end }

scenario "a learner as the only endpoint" { run = function(c)
  c:await_healthy()
  local new = c:add_member { learner = true } -- why: m4 is a learner, added at line @
  sleep(1*s)
  expect(c:client { endpoints = new }:put("k", "v")) -- why: m4 is the only endpoint of
end }

scenario "a full disk" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client { timeout = 1*s }
  c[1]:disk { full = c[1].disk_used } -- why: ^ *the size of the disk of m1 was limited at line @
  for i = 1, 30 do
    if c[1].alive then cli:put("k" .. i, string.rep("x", 10*KiB)) end
  end
  sleep(1*s)
  expect(c[1].alive) -- why: the disk of m1 refused an operation
end }

scenario "a survivor that was behind" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  c:isolate(f) -- why: m1 was cut off at line @
  c:client { endpoints = c:leader() }:put("k", "v") -- why: put "k" = "v" of line @
  for _, m in ipairs(c:members()) do m:crash() end
  c:heal()
  c:force_new_cluster(f) -- why: m1 was forced to start a new cluster from its own log at line @
  expect(c:client { endpoints = f }:get("k") == "v")
end }

scenario "a wait for the leader's index" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  f:pause() -- why: m1 was paused at line @
  c:client { endpoints = c:leader() }:put("k", "v")
  sleep(1*s)
  c:await_applied(c:leader().commit, { on = { f }, within = 3*s })
end }

scenario "a disk whose syncs vary" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:leader(), timeout = 2*s }
  for _, m in ipairs(c:followers()) do m:disk { sync = { 5*s, 15*s } } end -- why: (median sync 10 s), since line @
  sleep(1*s) -- why: m1 has been waiting for its disk since 3\.
  expect(cli:put("k", "v"))
end }

scenario "a serializable read without a fault" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  for i = 1, 200 do
    cli:put("k", tostring(i))
    expect(cli:get("k", { serializable = true }) == tostring(i)) -- why: did not wait for m. to apply that write
  end
end }

scenario "a database that is emptied, but not defragmented" { cluster = { quota = 1*MiB }, run = function(c)
  c:await_healthy()
  local cli, value = c:client(), string.rep("x", 100000)
  for i = 1, 100 do
    if not cli:put("k" .. i, value) then break end
  end
  cli:compact(cli:delete("k", { prefix = true })) -- why: no client defragmented m. after the compaction of line @
  sleep(2*s)
  expect(cli:disarm())
  expect(cli:put("k", value))
end }

scenario "a watch that resumes below a compaction" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client()
  local watch = c:client():watch("k")
  expect(cli:put("k", "1"))
  expect(watch:next { within = 5*s })
  for i = 1, 4 do expect(cli:put("other", tostring(i))) end
  expect(cli:compact(6))
  c[1]:crash()
  c[1]:restart()
  expect(watch:next { within = 30*s }) -- why: the watch waited for revision 3
end }

scenario "a learner that cannot reach its peer" { cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  sleep(6*s)
  local m = c:add_member { learner = true, start = false }
  c:partition({ c[1] }, { m }) -- why: m1 is split from m2, since line @
  m:start()
  sleep(30*s)
  expect(c:promote(m))
end }

scenario "a patient client without a quorum" { run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c:leader(), timeout = 60*s }
  for _, m in ipairs(c:followers()) do m:crash() end
  expect(cli:put("k", "v")) -- why: itself gave up after 7 s, although the timeout of client cli is 60 s
end }

scenario "a quorum is lost before the leader has announced itself" { run = function(c)
  local leader = c:await_leader() -- why: has not yet announced itself
  for _, m in ipairs(c:followers()) do m:crash() end -- why: m1 crashed at line @
  expect(c:client { endpoints = leader }:put("k", "v")) -- why: 1 of 3 voters is up
end }

scenario "a member that is stopping" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local cli = c:client { endpoints = f, timeout = 500*ms }
  f:disk { stall = 5*s }
  expect(c:client { endpoints = c:leader() }:put("a", "v"))
  f:stop() -- why: m1 was told to stop at line @, and is still shutting down
  expect(cli:put("k", "v"))
end }

scenario "the call that failed, among calls in flight" { run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local pinned, cli = c:client { endpoints = f, timeout = 1*s }, c:client { endpoints = c:leader() }
  f:stop() -- why: m1 was \(told to stop\|stopped\) at line @
  local call = pinned:async("put", "lost", "v") -- why: ^why: put "lost" = "v"
  spawn(function() while true do cli:async("put", "healthy", "v") sleep(2*ms) end end) -- never: healthy
  sleep(1.5*s)
  expect(call:await())
end }

scenario "two members bootstrap alone" { cluster = { start = "none" }, run = function(c)
  local alone = { [1] = { peers = { 1 } }, [2] = { peers = { 2 } } } -- never: term
  c:bootstrap { only = { 1, 2 }, member = alone } -- why: m1 was bootstrapped at line @ with only itself as peer
  sleep(5*s) -- why: m2 was bootstrapped at line [0-9]* with only itself as peer
  expect(c:client { endpoints = c[1] }:put("k", "v"))
  expect(c:client { endpoints = c[2] }:get("k") == "v")
end }

scenario "a learner that was never started" { cluster = { members = 2 }, run = function(c)
  c:await_healthy()
  sleep(6*s)
  expect(c:add_member { learner = true, start = false }) -- why: m3 was added at line @, and has never been started
  sleep(1*s)
  expect(c:add_member { learner = true })
end }

scenario "a key of a range that a client has deleted" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  expect(cli:put("job/1", "v"))
  expect(cli:delete("job/1")) -- why: delete "job/1" succeeded at line @
  expect(#cli:range("job/", "job0") == 1)
end }

scenario "a fuzzer's wait for a request" { tags = { "fuzzer" }, run = function(c)
  c:await_healthy()
  local f = c:followers()[1]
  local cli = c:client { endpoints = f, timeout = 1*s }
  c:client():async("get", "") -- never: key is not provided
  c:isolate(f) -- why: m1 was cut off at
  eventually(function() return cli:get("k") ~= false end, { within = 3*s }) -- why: ^why: get "k" got no reply from m1
end }

scenario "a fuzzer's wait for a member" { tags = { "fuzzer" }, run = function(c)
  c:await_healthy()
  local f, leader = c:followers()[1], c:leader()
  f:pause() -- why: m1 was paused at
  expect(c:client { endpoints = leader }:put("k", "v"))
  local index = leader.commit
  eventually(function() return f.applied > index end, { within = 2*s })
end }

scenario "an addition that succeeded on a retry" { run = function(c)
  c:await_healthy()
  local m = c:add_member { start = false } -- why: m4 was added at line @
  expect(c:client { endpoints = m }:get("k") == nil) -- never: unhealthy cluster
end }
