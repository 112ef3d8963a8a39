-- The conformance checks of `faultline core`, simplest first. `note` is the hint shown on failure.
-- A metric that is 0 on all seeds is reported with the verdict. Tags: "basis" skips the later checks
-- on failure; "twice" runs each seed twice to test determinism; any other names a required capability.

local long_timeout = { timeout = 5*s }

-- Retries for 30 s. The failure message includes the client's last error.
local function retry(what, ask)
  local deadline, ok, answer = now() + 30*s, false, "none"
  while not ok and now() <= deadline do
    local result, err = ask()
    ok = result or false
    if not ok then
      answer = err and err.code or answer
      sleep(50*ms)
    end
  end
  expect(ok, what .. " in 30 s; last client error: " .. answer)
end

local function write(cli, key, value)
  retry("no write was acknowledged", function() return cli:put(key, value) end)
end

local function expect_value(cli, key, value)
  local found
  retry("an acknowledged write was not read back", function()
    local err
    found, err = cli:get(key)
    return found == value, found == false and err -- After a value comes its record, not an error.
  end)
end

local function check(name, options)
  options.limit, options.seeds = 10*min, 10
  options.cluster = options.cluster or { members = 3 }
  scenario(name)(options)
end

check("one member answers a write", {
  cluster = { members = 1 },
  note = "a single member is a quorum: it must elect itself and commit without receiving a message, "
    .. "then `apply` the entry and `answer` the request",
  run = function(c) write(c:client(long_timeout), "k", "v") end,
})

check("three members elect a leader and answer a write", {
  tags = { "basis" },
  note = "start elections from an `after` timer, and exchange messages with `send` and `receive`. A "
    .. "follower answers a write with FL_REFUSED (\"refused\"); Faultline then retries at the leader "
    .. "that `state` reports",
  run = function(c)
    write(c:client(long_timeout), "k", "v")
    record("members that reported leadership", c:leader() and 1 or 0)
  end,
})

check("what was written is read back", {
  note = "`apply` each committed command once, in log order, on every member; `answer` only "
    .. "after that",
  run = function(c)
    local cli = c:client(long_timeout)
    for i = 1, 20 do
      write(cli, "k" .. i, "v" .. i)
      expect_value(cli, "k" .. i, "v" .. i)
    end
    c:await_converged { within = 30*s }
  end,
})

-- Fails every member in turn, which includes the leader even if the core does not report one.
local function fail_each(c, fail)
  local cli = c:client(long_timeout)
  for i, m in ipairs(shuffle(c:members())) do
    write(cli, "before" .. i, "v")
    fail(m)
    write(cli, "after" .. i, "v")
    m:restart()
    sleep(2*s)
  end
  for i = 1, #c do
    expect_value(cli, "before" .. i, "v")
    expect_value(cli, "after" .. i, "v")
  end
end

check("a member crashes, the others go on", {
  note = "two of three members must elect a leader; `start` gives a restarted member its persisted "
    .. "term, vote, snapshot and entries",
  run = function(c) fail_each(c, function(m) m:crash() end) end,
})

check("the power fails, and nothing answered is lost", {
  note = "votes and entries must be durable before they are acknowledged: call `set_vote` and `append` "
    .. "without `done` before `send`, or delay `send` until `done`",
  run = function(c)
    fail_each(c, function(m) m:power_off() end)
    local cli = c:client(long_timeout)
    write(cli, "last", "v")
    for _, m in ipairs(c:members()) do m:power_off() end
    sleep(1*s)
    for _, m in ipairs(c:members()) do m:restart() end
    expect_value(cli, "last", "v")
  end,
})

local function rejoin(c)
  local cli, away = c:client(long_timeout), c[random(3)]
  write(cli, "first", "v")
  away:crash()
  for i = 1, 50 do write(cli, "k" .. i % 7, "v" .. i) end
  away:restart()
  c:await_converged { within = 30*s }
end

check("a member that was away catches up", {
  note = "a follower rejects an append that does not match its log, and the leader resends from an "
    .. "earlier index; on a conflict, `truncate` before `append`",
  run = rejoin,
})

check("a member that was away catches up by a snapshot", {
  cluster = { members = 3, snapshot_entries = 10, catchup_entries = 1 },
  note = "every `snapshot_entries` entries, `take` and `save` a snapshot. A follower that needs compacted "
    .. "entries gets it: `save` it with `first_kept` = UINT64_MAX, `restore` it, and continue from its index",
  run = function(c)
    local snapshots = 0
    at("before:sync Snapshot", {}, function() snapshots = snapshots + 1 end)
    rejoin(c)
    record("snapshots saved", snapshots)
  end,
})

local function random_faults(c)
  c:load { clients = 4, keys = 5, timeout = 2*s, mix = { put = 3, get = 2, txn = 1 } }
  c:network { loss = 0.02 }
  c:nemesis { kinds = { "crash", "power_off", "partition", "isolate", "cut" }, every = uniform(0.5, 2),
              heal_after = uniform(0.1, 3), during = 15*s }
  sleep(15*s)
end

check("cuts, losses and crashes at random", {
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 5 },
  note = "a violation here usually indicates a bug in the core rather than in the adapter",
  run = random_faults,
})

check("the same seed twice is the same run", {
  tags = { "twice" },
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 5 },
  note = "look for uninitialised memory, ordering that depends on addresses or hash tables, and state "
    .. "kept outside the member",
  run = random_faults,
})

check("reads: no member answers with what is out of date", {
  tags = { "read" },
  note = "answer `read` only after a quorum has confirmed leadership since the request arrived; "
    .. "a follower answers FL_REFUSED (\"refused\")",
  run = function(c)
    local cli = c:client(long_timeout)
    write(cli, "k", "old")
    for _, m in ipairs(shuffle(c:members())) do
      local isolated = c:client { endpoints = { m }, timeout = 5*s }
      c:isolate(m)
      write(cli, "k", "new" .. m.id)
      isolated:get("k")
      c:heal()
      expect_value(isolated, "k", "new" .. m.id)
    end
  end,
})

check("changes of the membership: one comes, one goes", {
  tags = { "change" },
  note = "answer `change` once the configuration is in effect; an added member starts with an empty "
    .. "store and `is_new` false, and learns the membership from the log or a snapshot",
  run = function(c)
    local cli = c:client(long_timeout)
    write(cli, "k", "v")
    local new
    retry("no member was added", function()
      local err
      new, err = c:add_member { within = 60*s }
      return new, err
    end)
    write(cli, "k", "w")
    retry("no member was removed", function() return c:remove_member(c[random(3)]) end)
    write(cli, "k", "x")
    c:await_converged { within = 30*s }
  end,
})

check("transfer: leadership is handed over", {
  tags = { "transfer" },
  note = "`transfer` names the next leader: once its log is up to date, tell it to start an election",
  run = function(c)
    local cli = c:client(long_timeout)
    write(cli, "k", "v")
    local successor = choose(c:followers())
    c:move_leader(successor)
    retry("the transfer target did not become leader", function() return c:leader() == successor end)
    write(cli, "k", "w")
  end,
})

check("leave: a member stops when it is asked to", {
  tags = { "leave" },
  note = "`leave` must eventually call `stop`",
  run = function(c)
    local cli = c:client(long_timeout)
    for _, m in ipairs(shuffle(c:members())) do
      write(cli, "k", "v" .. m.id)
      m:stop()
      retry("the member did not stop", function() return not m.alive end)
      m:restart()
      expect_value(cli, "k", "v" .. m.id)
    end
  end,
})
