-- etcd's five failures, each such that it exposes the server's flaws of that kind. The checkers decide.
local TIMEOUT = param("election", 500) * ms -- The server's own. E is what Faultline makes of it.
local ONLY = param("only", "all") -- Names of scenarios.
-- Between Maelstrom nodes, an entry and its acknowledgement can each be E / 10 late, which stops writes without an
-- election if only one follower runs.
local HAS_LATE_MESSAGES = param("maelstrom", false)

-- A redirect could take a request to the other side of a partition.
local function client(c, m, timeout)
  return c:client { endpoints = m, timeout = timeout or 1*s, reconnect = 200*ms, redirects = false }
end

-- Returns the client that has succeeded.
local function write(c, members, key, value)
  local writers, turn = {}, 0
  for i, m in ipairs(members) do writers[i] = client(c, m) end
  eventually(function()
    turn = turn % #writers + 1
    return writers[turn]:put(key, value)
  end, { every = E / 10, within = 30*E + 10*TIMEOUT })
  return writers[turn]
end

local function without(members, victim)
  local rest = {}
  for _, m in ipairs(members) do rest[#rest + 1] = m ~= victim and m or nil end
  return rest
end

-- Returns what the server logs of its own service. The scenarios take the leader from there, not from the driver.
local function begin(c)
  local log = { term = 0, outages = {} }
  function log.lose_leader() log.leader, log.lost_at = nil, now() end
  for _, m in ipairs(c:members()) do
    m:on("^serving in term (%d+)", function(_, term)
      if tonumber(term) < log.term then return end
      table.insert(log.outages, log.lost_at and now() - log.lost_at or 0)
      log.leader, log.term, log.lost_at = m, tonumber(term), nil
    end)
    m:on("^resigning", function()
      if m == log.leader then log.lose_leader() end
    end)
  end
  eventually(function() return log.leader end, { within = 30*E + 10*TIMEOUT })
  c:await_healthy()
  write(c, { log.leader }, "k", "first")
  return log
end

local function failure(name, run)
  if ONLY == "all" or ONLY:find(name) then scenario(name) { seeds = 1, limit = 2*hour, run = run } end
end

failure("followers", function(c)
  local leader = begin(c).leader
  local follower = choose(without(c:members(), leader))
  follower:crash()
  write(c, { leader }, "k", "second")
  follower:restart()
  sleep(2*E)
end)

-- Only a member that lacks the last write gets its requests for votes through.
failure("leader", function(c)
  local leader = begin(c).leader
  local rest = without(c:members(), leader)
  local stale = choose(rest)
  c:isolate(stale)
  write(c, { leader }, "k", "second")
  sleep(6*TIMEOUT)
  leader:crash()
  for _, m in ipairs(without(rest, stale)) do m:clock { drift = -0.8 } end
  c:heal()
  sleep(3*TIMEOUT)
  for _, m in ipairs(without(rest, stale)) do m:clock { drift = 0 } end
  write(c, rest, "other", "v")
end)

-- About one power loss in six spares the unsynced log. All eight do so in about one run in a million.
failure("majority", function(c)
  begin(c)
  for round = 1, 8 do
    local writer = write(c, c:members(), "round" .. round, "v")
    for i = 1, 5 do writer:put("k" .. round .. i, "v") end
    for _, m in ipairs(c:members()) do m:power_off() end
    for _, m in ipairs(c:members()) do m:restart() end
  end
end)

failure("partition", function(c)
  local leader = begin(c).leader
  local cut_off = client(c, leader)
  c:isolate(leader)
  sleep(4*TIMEOUT)
  write(c, without(c:members(), leader), "k", "second")
  cut_off:put("alone", "v")
  cut_off:get("k")
  c:heal()
end)

-- A deposed leader has entries to replace, and then leads again.
failure("conflict", function(c)
  local log = begin(c)
  local old = log.leader
  local rest, cut_off = without(c:members(), old), client(c, old, 50*ms)
  c:isolate(old)
  for i = 1, 10 do cut_off:put("alone", "v" .. i) end
  local writer = write(c, rest, "k", "second")
  c:heal()
  sleep(2*TIMEOUT + 1*s)
  for i = 1, 30 do writer:put("later", "v" .. i) end
  sleep(TIMEOUT) -- The old leader can win only with the whole log.

  for _, m in ipairs(rest) do m:clock { drift = -0.9 } end
  if log.leader then log.leader:crash() end
  sleep(5*TIMEOUT)
  for _, m in ipairs(rest) do m:clock { drift = 0 } end
end)

failure("bootstrap", function(c)
  local rest = without(c:members(), c[1])
  for _, m in ipairs(rest) do m:crash() end
  sleep(6*TIMEOUT + 1*s)
  client(c, c[1]):put("alone", "v")
  c:isolate(c[1])
  for _, m in ipairs(rest) do c:start(m) end
  write(c, rest, "k", "v"):get("alone")
end)

-- One row of the table of failures, against the server's own log. An orderly stop follows.
failure("table", function(c)
  local log = begin(c)
  local fault = choose { "crash", "power_off", "isolate", "follower", "majority" }
  local figures = c:measure_failure(function()
    local victims = { log.leader }
    log.outages = {}
    if fault == "follower" then victims = { choose(without(c:members(), log.leader)) } else log.lose_leader() end
    if fault == "majority" then victims = c:members() end
    for _, m in ipairs(victims) do
      if fault == "isolate" then c:isolate(m) elseif fault == "crash" then m:crash() else m:power_off() end
    end

    sleep(math.max(3*TIMEOUT, 2*s))
    if fault == "isolate" then return c:heal() end
    for _, m in ipairs(victims) do m:restart() end
  end)

  local outage = math.max(0, table.unpack(log.outages))
  local tolerance = math.max(0.2 * outage, 0.5*s)
  if HAS_LATE_MESSAGES and fault == "follower" then tolerance = tolerance + 2 * E / 10 end
  expect(math.abs(figures.write_gap - outage) <= tolerance,
    ("%s: the table has %.2f s, and the log %.2f s"):format(fault, figures.write_gap, outage))

  choose(c:members()):stop()
  sleep(1*s)
end)
