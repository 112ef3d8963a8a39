-- Helpers shared by the scripted sequences.

local setup = {}

-- A member that is still joining has term 0: it counts toward the quorum size but cannot help.
---@param m faultline.member
---@return boolean?
local function has_joined(m) return m.alive and m.member_id and m.term > 0 end

---@param c faultline.cluster
---@return faultline.member[]
function setup.voters(c)
  local all = {}
  for _, m in ipairs(c:members { removed = true }) do
    if has_joined(m) and (m.role == "leader" or m.role == "follower") then all[#all + 1] = m end
  end
  return all
end

-- True if every member is in `voters` or is a live learner.
---@param c faultline.cluster
---@param voters faultline.member[]
---@return boolean
function setup.all_running(c, voters)
  for _, m in ipairs(c:members { removed = true }) do
    if not setup.has(voters, m) and not (m.alive and m.role == "learner") then return false end
  end
  return true
end

-- True if every live member's role matches the member list. A new learner briefly reports itself as a voter, and a
-- removed member runs for a moment longer.
---@param c faultline.cluster
---@param prober faultline.client
---@return boolean
function setup.is_settled(c, prober)
  local listed = prober:members()
  if not listed then return false end
  local learns = {}
  for _, m in ipairs(listed) do learns[m.id] = m.learner end
  for _, m in ipairs(c:members { removed = true }) do
    if m.alive and m.member_id and learns[m.member_id] ~= (m.role == "learner") then return false end
  end
  return true
end

-- True if `leader` still leads `term`.
---@param leader faultline.member
---@param term integer
---@return boolean
function setup.leads(leader, term) return leader.role == "leader" and leader.term == term end

---@param list any[]|false|nil
---@param wanted any
---@return boolean
function setup.has(list, wanted)
  for _, item in ipairs(list or {}) do
    if item == wanted then return true end
  end
  return false
end

---@param list faultline.member[]
---@param ... faultline.member
---@return faultline.member[]
function setup.others(list, ...)
  local left = {}
  for _, m in ipairs(list) do
    local is_left = true
    for _, out in ipairs { ... } do is_left = is_left and m ~= out end
    if is_left then left[#left + 1] = m end
  end
  return left
end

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
-- membership change, and does not count members whose disks may fail.
---@param swarm swarm.state
---@param prober faultline.client
---@param first faultline.member
---@param ... faultline.member
function setup.crash_to_quorum(swarm, prober, first, ...)
  local listed, is_voter, total, up = prober:members(), {}, 0, {}
  local doomed = swarm.is_ruined and swarm.doomed or {}
  if not listed or swarm.operators > 0 then return end
  for _, m in ipairs(listed) do
    is_voter[m.id] = not m.learner
    total = total + (m.learner and 0 or 1)
  end
  for _, m in ipairs(swarm.c:members { removed = true }) do -- Include candidates.
    if has_joined(m) and is_voter[m.member_id] then up[#up + 1] = m end
  end
  up = setup.others(up, table.unpack(doomed))
  local spare = swarm.c:spare(total) - (total - #up)
  for _, m in ipairs { first, table.unpack(setup.others(up, first, ...)) } do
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
  return offers(what) and swarm.operators == 0 and swarm.commands == 0 and left > 0 and #swarm.doomed == 0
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

-- Stop the workload and pause the clients until the next heal.
---@param swarm swarm.state
function setup.pause_clients(swarm)
  swarm.load:stop()
  for _, cli in ipairs(swarm.clients) do
    if not swarm.paused[cli.id] then
      swarm.paused[cli.id] = true
      cli:pause()
    end
  end
end

-- Write one key through some members and read it through others. Returns a function that stops both.
---@param c faultline.cluster
---@param write_to faultline.member[]
---@param read_from faultline.member[]
---@return fun()
function setup.probe_stale_reads(c, write_to, read_from)
  local writes = c:load { clients = 2, rate = 50, mix = { put = 1 }, keys = 1, endpoints = write_to }
  local reads = c:load { clients = 2, rate = 50, mix = { get = 1 }, keys = 1, endpoints = read_from }
  return function()
    writes:stop()
    reads:stop()
  end
end

-- Set the options of all links, including overridden ones.
---@param swarm swarm.state
---@param options faultline.network_options
function setup.set_network(swarm, options)
  swarm.c:network(options)
  for _, link in pairs(swarm.bent) do swarm.c:link(link[1], link[2], options) end
end

---@param swarm swarm.state
function setup.clean_network(swarm)
  local E = swarm.world.cluster.election
  setup.set_network(swarm, { latency = { E / 2000, E / 400 }, loss = 0, corrupt = 0 })
end

-- Stop other traffic and network faults, wait for pending requests, and return the leader.
---@param swarm swarm.state
---@return faultline.member
function setup.quiesce(swarm)
  local E = swarm.world.cluster.election
  setup.pause_clients(swarm)
  setup.clean_network(swarm)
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

-- Restore the run's network and workload.
---@param swarm swarm.state
function setup.resume(swarm)
  setup.set_network(swarm, swarm.world.network)
  swarm.load = swarm.c:load(swarm.world.work)
end

return setup
