-- What the cases of all fuzzers are made of: lists, waiting, members, the sides of a fault, kills and requests. Nothing
-- here expects anything.

local kit = {
  IS_DRIVER = offers("processes") and not offers("revisions"),
  STAGES = offers("internals") and { "raft", "storage", "apply", "lessor", "reads" } or {}, -- Those of m:slow.
}

-- --- lists ---

---@type fun(list: any[]|false|nil, wanted: any): boolean
function kit.has(list, wanted)
  for _, item in ipairs(list or {}) do
    if item == wanted then return true end
  end
  return false
end

---@generic T
---@param list T[]
---@param test fun(item: T): any
---@return T[]
function kit.filter(list, test)
  local kept = {}
  for _, item in ipairs(list) do
    if test(item) then table.insert(kept, item) end
  end
  return kept
end

---@type fun(list: faultline.member[], ...: faultline.member?): faultline.member[]
function kit.others(list, ...)
  local left_out = { ... }
  return kit.filter(list, function(m) return not kit.has(left_out, m) end)
end

-- Returns a new list.
---@type fun(first: any[], second: any[]): any[]
function kit.join(first, second) return table.move(second, 1, #second, #first + 1, { table.unpack(first) }) end

-- Returns a new list, which ends with `last`.
---@type fun(list: any[], last: any): any[]
function kit.with(list, last) return kit.join(list, { last }) end

-- Splits the value of a parameter at its commas. `none` stands for the empty list.
---@type fun(text: string): string[]
function kit.split(text)
  local words = {}
  for word in text:gmatch "[^,]+" do words[#words + 1] = word ~= "none" and word or nil end
  return words
end

-- Returns `list`, filled up with `value` to this length.
---@type fun(list: any[], length: integer, value: any): any[]
function kit.pad(list, length, value)
  for place = #list + 1, length do list[place] = value end
  return list
end

local decks = {} ---@type table<string, integer[]>

-- Deals the numbers from 1 to `count` like cards, so that a run draws each before it repeats one.
---@type fun(name: string, count: integer): integer
function kit.deal(name, count)
  local deck = decks[name] or {}
  decks[name] = deck
  if #deck == 0 then
    for card = 1, count do deck[card] = card end
    shuffle(deck)
  end
  return table.remove(deck)
end

-- Returns one repair for all of these.
---@type fun(repairs: function[]): function
function kit.together(repairs)
  return function()
    for _, repair in ipairs(repairs) do repair() end
  end
end

-- --- waiting ---

-- Unlike `eventually`, it gives up quietly.
---@param duration number
---@param is_done fun(): any
---@return any
function kit.await(duration, is_done)
  local deadline = now() + duration
  repeat
    local result = is_done()
    if result then return result end
    sleep(E / 50)
  until now() >= deadline
end

local task_count = 0

-- Starts a task that the audit and a disaster must wait for.
---@param task function
---@param ... any its arguments
function kit.spawn(task, ...)
  task_count = task_count + 1
  spawn(function(...)
    task(...)
    task_count = task_count - 1
  end, ...)
end

function kit.await_tasks()
  while task_count > 0 do sleep(E / 10) end
end

-- --- members ---

---@type table<string, boolean> by name, the members that an operator has taken out of service
kit.retired = {}

---@alias swarm.selection fun(c: faultline.cluster): faultline.member[] it may include removed members

---@type swarm.selection
function kit.in_service(c)
  return kit.filter(c:members { removed = true }, function(m) return not kit.retired[m.name] end)
end

---@type swarm.selection
function kit.running(c) return kit.filter(c:members { removed = true }, function(m) return m.alive end) end

-- Unlike `voters`, this needs no roles from a driver.
---@type swarm.selection
function kit.serving(c) return kit.filter(kit.running(c), function(m) return m.role ~= "learner" end) end

---@type fun(m: faultline.member?): boolean?
function kit.is_active(m) return m and m.alive and not m.paused end

-- A member that is still joining has term 0: it counts toward the size of a quorum, but cannot help.
---@type fun(m: faultline.member): boolean?
function kit.has_joined(m) return m.alive and m.member_id and m.term > 0 end

---@type swarm.selection
function kit.voters(c)
  return kit.filter(kit.running(c), function(m)
    return kit.has_joined(m) and (m.role == "leader" or m.role == "follower")
  end)
end

---@type fun(leader: faultline.member, term: integer): boolean
function kit.leads(leader, term) return leader.role == "leader" and leader.term == term end

-- Returns the leader, if all members in service that run follow one.
---@type fun(c: faultline.cluster): any
function kit.is_led(c)
  for _, m in ipairs(kit.in_service(c)) do
    if m.alive and not m.leader then return false end
  end
  return c:leader()
end

---@param group faultline.member[]
---@return faultline.member? leader
function kit.leader_among(group)
  for _, m in ipairs(group) do
    if m.role == "leader" and not m.paused then return m end
  end
end

---@param group faultline.member[]
---@param within? number
---@return faultline.member? leader
function kit.elect(group, within)
  if not offers("leader") and not kit.leader_among(group) then -- Any member passes a request on to the new leader.
    sleep(within or 3 * E)
    return group[1]
  end
  return kit.await(within or 8 * E, function() return kit.leader_among(group) end)
end

-- --- the sides of a fault ---

-- These size a side by the cluster's quorums, so that no fuzzer assumes a majority. They take members from the start of
-- a list, whose order is the caller's draw.

-- Returns the shortest start of `members` that can serve, or all of them if none can.
---@param c faultline.cluster
---@param members faultline.member[]
---@param voters? faultline.member[] default: `members`
---@return faultline.member[]
function kit.bare_quorum(c, members, voters)
  local side = {}
  for _, m in ipairs(members) do
    table.insert(side, m)
    if c:is_quorum(side, voters or members) then break end
  end
  return side
end

-- Returns the longest start of `members` without which the other voters can serve. It may be empty.
---@param c faultline.cluster
---@param members faultline.member[]
---@param voters? faultline.member[] default: `members`
---@return faultline.member[]
function kit.minority(c, members, voters)
  voters = voters or members
  local side = {}
  for _, m in ipairs(members) do
    if not c:is_quorum(kit.others(voters, m, table.unpack(side)), voters) then break end
    table.insert(side, m)
  end
  return side
end

-- Returns those of the `voters` that can fail alone.
---@type fun(c: faultline.cluster, voters: faultline.member[]): faultline.member[]
function kit.dispensable(c, voters)
  return kit.filter(voters, function(m) return #kit.minority(c, { m }, voters) == 1 end)
end

-- --- kills and restarts ---

---@param c faultline.cluster
---@param list string[]
---@param options? table as for c:tolerates
---@return string[] # the kinds that may hit any member
function kit.tolerated(c, list, options)
  local rows = fault_kinds()
  return kit.filter(list, function(name) return not rows[name] or c:tolerates(name, options) end)
end

---@type string[]? nil allows all
kit.chosen_faults = nil

---@type fun(kind: string): boolean
function kit.allows(kind) return not kit.chosen_faults or kit.has(kit.chosen_faults, kind) end

---@return boolean
local function can_cut_power() return offers("power_loss") and kit.allows("power_off") end

---@return boolean
function kit.can_kill() return offers("crash") and kit.allows("crash") or can_cut_power() end

---@return "crash"|"power_off"
function kit.draw_kill()
  if not can_cut_power() then return "crash" end
  return choose { "power_off", "power_off", kit.allows("crash") and "crash" or nil }
end

-- Each member gets its own kind of kill, since some losses need one page cache that survives and one that does not.
---@param members faultline.member[]
function kit.kill(members)
  for _, m in ipairs(members) do
    local method = kit.draw_kill()
    if m.alive then m[method](m) end
  end
end

-- A power loss that mostly keeps the unsynced data, except for a part of the last write.
---@param m faultline.member
function kit.tear(m)
  local tear = not offers("native") and choose { "head", "head", "head", "page", "tail", false }
  m:power_off { tear = tear or nil }
end

---@param m faultline.member
---@param nth integer
---@param point? string default: any sync
---@return fun() disarm
function kit.kill_at_sync(m, nth, point)
  local is_armed = true
  at(point or "before:sync", { member = m, nth = nth }, function()
    if not is_armed then return end
    if can_cut_power() then kit.tear(m) else m:crash() end
  end)
  return function() is_armed = false end
end

---@param members faultline.member[]
function kit.crash(members)
  for _, m in ipairs(members) do
    if m.alive then m:crash() end
  end
end

---@param members faultline.member[]
function kit.wipe(members)
  for _, m in ipairs(members) do
    kit.crash { m }
    m:wipe()
  end
end

-- Restarts the members that have crashed or lost power.
---@param members faultline.member[]
function kit.revive(members)
  for _, m in ipairs(members) do
    if not m.alive and (m.exit == "crashed" or m.exit == "powered off") then m:restart() end
  end
end

-- Also restarts those that have exited by themselves, unless they are out of service.
---@param members faultline.member[]
function kit.start(members)
  for _, m in ipairs(members) do
    if not (m.alive or kit.retired[m.name] or m.exit == "removed") then m:restart() end
  end
end

-- A new member that found no peer to ask, or asked one that did not know of it yet, counts in the quorum all the same.
-- Its operator starts it again.
---@type fun(m: faultline.member): boolean
function kit.asks_again(m)
  local exit = m.exit or ""
  return exit:find("bootstrap: cannot fetch cluster info", 1, true) == 1
    or exit:find("bootstrap: no quorum confirms", 1, true) == 1
    or exit:find("bootstrap: error validating peerURLs: member count is unequal", 1, true) == 1
    or exit:find("bootstrap: error validating peerURLs {", 1, true) == 1 -- Real etcd lists the members first.
end

-- A member stays away if it no longer trusts its disk, or has been taken out of the cluster.
---@type fun(m: faultline.member): boolean
function kit.comes_back(m)
  if kit.retired[m.name] then return false end
  local exit = m.exit or ""
  return exit == "crashed" or exit == "powered off" or exit:find("stopped", 1, true) == 1 or kit.asks_again(m)
end

---@param m faultline.member
function kit.bring_back(m)
  if not m.alive and kit.comes_back(m) then m:restart() end
end

-- Crash each running member, and restart it at once.
---@param members faultline.member[]
function kit.restart(members)
  for _, m in ipairs(members) do
    if m.alive then
      m:crash()
      m:restart()
    end
  end
end

---@param members faultline.member[]
function kit.reboot(members)
  kit.kill(members)
  kit.revive(members)
end

-- --- requests ---

-- A large value for a real server, which a failure's report can follow by its start.
---@type fun(size: integer): string
function kit.padded_value(size)
  local value = unique_value()
  return value .. ("x"):rep(size - #value)
end

-- Send writes to one member without waiting for responses.
---@param c faultline.cluster
---@param m faultline.member
---@param count integer
function kit.async_writes(c, m, count)
  local cli = c:client { endpoints = { m }, timeout = 3*s }
  for i = 1, count do cli:async("put", "lonely/" .. random(4), m.id .. " alone " .. i) end
end

---@type fun(handles: faultline.handle[]): boolean
function kit.has_success(handles)
  return #kit.filter(handles, function(handle) return handle.done and handle.value end) > 0
end

local SLOTS_PER_CLIENT = 4

---@type table<string, { client: faultline.client, handles: faultline.handle[] }[]> by member, cluster and timeout
local pools = {}

---@type fun(handles: faultline.handle[]): integer?
local function find_free_slot(handles)
  if offers("revisions") then return 1 end
  for slot = 1, SLOTS_PER_CLIENT do
    if not handles[slot] or handles[slot].done then return slot end
  end
end

-- Sends a request to one member at once. A driver's client may have only a few in flight, and the others would wait in
-- the client until the fault has passed. So each request gets a client with a free slot. That client follows no
-- redirect, and partitions leave it alone.
---@param c faultline.cluster
---@param m faultline.member
---@param timeout number
---@param ... any as for cli:async
---@return faultline.handle
function kit.send(c, m, timeout, ...)
  local name = ("%s %s %g"):format(m.name, m.cluster_id, timeout)
  pools[name] = pools[name] or {}
  local pool = pools[name]

  for place = 1, #pool + 1 do
    if not pool[place] then
      local client = c:client { endpoints = m, redirects = false, timeout = timeout, reconnect = E / 10 }
      pool[place] = { client = client, handles = {} }
    end
    local slot = find_free_slot(pool[place].handles)
    if slot then
      pool[place].handles[slot] = pool[place].client:async(...)
      return pool[place].handles[slot]
    end
  end
end

return kit
