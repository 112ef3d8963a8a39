-- Helpers for experiments that measure elections from freshly reset timers.

local elections = {}

local is_server = offers("processes")

-- Width of the timeout range, and also the minimum timeout.
elections.range = is_server and 500*ms or 100*ms
-- Elections in each run.
elections.rounds = param("rounds", is_server and 10 or 50)

-- Cluster options under which only timeouts and messages take time.
function elections.cluster(members, least, range)
  if is_server then -- etcd's range equals its minimum, it ticks once for each heartbeat, and it checks the quorum.
    return { members = members, election = least, heartbeat = least / 10, pre_vote = false, first_timeout = "full" }
  end
  return {
    members = members, tick = 100*us, election = least, election_spread = range, heartbeat = least / 2,
    pre_vote = false, check_quorum = false, first_timeout = "full", commit_interval = 0,
  }
end

-- The dissertation's simulator delivers single messages, and its members need no time for anything.
elections.network = { tcp = false }
elections.disk = { write = 0, sync = 0 }
elections.cpu = { message = 0, entry = 0, request = 0 }

-- True if all members follow one leader and have its whole log.
local function are_even(c)
  local leader = c:leader()
  if not leader then return false end
  for _, m in ipairs(c:members()) do
    local follows = m == leader or m.leader == leader
    if not follows or m.commit ~= leader.last_index or m.last_index ~= leader.last_index then return false end
  end
  return true
end

-- Run `count` elections. The leader and `down - 1` followers stop right after a simultaneous heartbeat; with
-- `down` = 0, all members restart together. Calls each{ took=, terms=, first= } with the election time, the
-- increase in term and the time of the first candidacy.
function elections.hold(c, down, latency, count, each)
  local began, first, stop
  at("role:candidate", function() first = first or now() end)
  at("after:receive MsgHeartbeat", function()
    if stop then stop() end
  end)
  for _ = 1, count do
    c:network { latency = constant(0) }
    eventually(function() return are_even(c) end, { within = 1*min, every = 25*ms })
    local leader, lost = c:leader(), shuffle(c:followers())
    local term = leader.term
    began = nil
    local function begin()
      stop, began, first = nil, now(), nil
      c:network { latency = latency }
    end
    if down == 0 then
      for _, m in ipairs(c:members()) do m:crash() end
      for _, m in ipairs(c:members()) do m:restart() end
      begin()
    else
      stop = function()
        leader:pause()
        for i = 1, down - 1 do lost[i]:pause() end
        begin()
      end
      eventually(function() return began end, { within = 1*min, every = 25*ms })
    end
    local new = c:await_leader { within = 10*min }
    each { took = now() - began, terms = new.term - term, first = first - began }
    for _, m in ipairs(c:members()) do
      if m.paused then m:resume() end
    end
  end
end

-- Parse "n/f": n members, of which f are down.
function elections.parse(size)
  local members, down = size:match("(%d)/(%d)")
  return tonumber(members), tonumber(down)
end

local function choose_of(n, k)
  local ways = 1
  for i = 1, k do ways = ways * (n - k + i) / i end
  return ways
end

-- Probability of a split vote in the first term, with a constant `latency` given as a fraction of the range. With
-- s of n members alive and c = s - n//2 + 1, it is the sum over k from c - 1 to s of C(s,k) latency^k
-- (1-latency)^(s-k).
function elections.split_probability(size, latency)
  local n, f = elections.parse(size)
  local alive, p = n - f, 0
  for k = alive - n // 2, alive do p = p + choose_of(alive, k) * latency^k * (1 - latency)^(alive - k) end
  return p
end

return elections
