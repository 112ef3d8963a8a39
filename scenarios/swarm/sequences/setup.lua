-- What only the sequences and profiles of cores share.

local kit = require "toolkit"

local setup = {}

-- Return the number of writes that compacts away the current log, or nil if that would take too long.
---@param swarm swarm.state
---@return integer?
function setup.writes_to_compact(swarm)
  local cluster = swarm.world.cluster
  local count = cluster.snapshot_entries + cluster.catchup_entries + 5
  return count <= 70 and count or nil
end

---@param c faultline.cluster
---@param members faultline.member[]
---@param count integer
function setup.write(c, members, count)
  if #members == 0 then return end
  local cli = c:client { endpoints = members, timeout = 2*s }
  for i = 1, count do
    if not cli:put("drill/" .. random(4), "all " .. i) and random(10) == 1 then return end
  end
end

-- Crash voters until a bare quorum is left, starting with `first` and sparing `...`. Does nothing during a
-- membership change.
---@param swarm swarm.state
---@param first faultline.member
---@param ... faultline.member
function setup.crash_to_quorum(swarm, first, ...)
  local listed, is_voter, total = swarm.prober:members(), {}, 0
  if not listed or swarm.operators > 0 then return end
  for _, m in ipairs(listed) do
    is_voter[m.id] = not m.learner
    total = total + (m.learner and 0 or 1)
  end
  -- Unlike kit.voters, this includes candidates.
  local up = kit.filter(kit.running(swarm.c), function(m) return kit.has_joined(m) and is_voter[m.member_id] end)
  local spare = swarm.c:spare(total) - (total - #up)
  for _, m in ipairs { first, table.unpack(kit.others(up, first, ...)) } do
    if spare <= 0 then return end
    if m.alive then
      m:crash()
      spare = spare - 1
    end
  end
end

-- True if no other change is pending, no disk may fail permanently, and a majority of the original endpoints would
-- remain.
---@param swarm swarm.state
---@param what string
---@return boolean
function setup.may_change(swarm, what)
  local left = swarm.c:spare(swarm.world.cluster.members) - swarm.moves
  local is_offered = offers("change") and offers(what) -- Declared quorums may make any change unsafe.
  return is_offered and swarm.operators == 0 and swarm.commands == 0 and left > 0 and #swarm.doomed == 0
end

-- Run an operator request in the background. It is counted because its retries can outlast the sequence.
---@param swarm swarm.state
---@param action fun()
function setup.command(swarm, action)
  swarm.commands = swarm.commands + 1
  spawn(function()
    action()
    swarm.commands = swarm.commands - 1
  end)
end

-- An earlier attempt may have succeeded, although its response was lost.
---@type fun(c: faultline.cluster, m: faultline.member)
function setup.remove_member(c, m)
  eventually(function()
    local is_removed, err = c:remove_member(m)
    return is_removed or err.code == "member not found"
  end, { within = 60*s + 30 * E, every = 100*ms })
end

-- The options of a wait for an election or a recovery.
---@return { within: number }
function setup.patience() return { within = 30 * E + 30*s } end

-- Makes the network fast and reliable, and waits until every member is healthy.
---@param c faultline.cluster
function setup.await_calm(c)
  c:network { latency = { E / 2000, E / 400 }, loss = 0, duplicate = 0, reorder = 0, corrupt = 0 }
  c:await_healthy(setup.patience())
end

-- Stop other traffic and network faults, wait for pending requests, and return the leader.
---@param swarm swarm.state
---@return faultline.member
function setup.quiesce(swarm)
  swarm:pause_clients()
  swarm:clean_network()
  sleep(7*s + E)
  local within = { within = 30 * E + 10*s }
  local leader = swarm.c:await_leader(within)
  for _ = 1, 60 do -- A low-throughput configuration may still have a backlog.
    local before = leader.commit
    sleep(0.5*s)
    leader = swarm.c:await_leader(within)
    if leader.commit - before < 10 then break end
  end
  return leader
end

return setup
