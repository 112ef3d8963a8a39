-- Tiny runs for cores, which `fuzz` and `faultline core` try before any long one: three members, a snapshot every four
-- entries, a few writes, and one or two faults. Under load, the next snapshot would repair a member that is stuck, so
-- these runs end without any. The checkers decide, except for the one expectation of rest_during_outage.
--
-- A seed is the number of a case. The first seeds have every case with one fault, and later ones those with two.

if offers("processes") then return end
if requested_faults() and requested_faults() ~= "all" then return end -- The user's faults replace all scripted ones.

local SNAPSHOT_ENTRIES = 4

local size = declare_param("members", {}) and param("members", 3) or members_for_quorums(3)
if size < 3 then return end

---@class basics.stage
---@field c faultline.cluster
---@field leader faultline.member when the fault begins; any member if the core names none
---@field follower faultline.member
---@field absent table<integer, boolean> by id, the members that get no writes

---@class basics.fault
---@field name string
---@field begin fun(on: basics.stage): function returns the repair
---@field is_late? boolean it delays what the members send for the writes before it, which later messages overtake
---@field is_initial? boolean it begins before the first election
---@field spares_leader? boolean only a follower's machine is down, which gives the others no reason for an election

local write_count = 0

---@param client faultline.client
---@param is_async? boolean
---@return any is_acknowledged
local function put(client, is_async)
  write_count = write_count + 1
  if is_async then return client:async("put", "k" .. write_count, "v") end
  return client:put("k" .. write_count, "v")
end

-- Gives up quietly, since two faults may leave no quorum.
---@param on basics.stage
---@param count integer
local function write(on, count)
  local present = {}
  for _, m in ipairs(on.c:members()) do
    if not on.absent[m.id] then present[#present + 1] = m end
  end
  local client, deadline = on.c:client { endpoints = present, timeout = E }, now() + 8 * E
  while count > 0 and now() < deadline do
    if put(client) then count = count - 1 else sleep(E / 10) end
  end
end

---@param kind string
---@param role "leader"|"follower"
---@param lost_count integer the writes that the victim takes, and cannot commit
---@return basics.fault
local function outage(kind, role, lost_count)
  local function begin(on)
    local victim = on[role]
    if on.absent[victim.id] then return function() end end
    local fault = on.c:inject(kind, { on = victim })
    local client = lost_count > 0 and on.c:client { endpoints = victim, timeout = E / 2 }
    for _ = 1, lost_count do put(client, true) end
    on.absent[victim.id] = true
    return function()
      on.absent[victim.id] = nil
      if fault then fault:undo() end
    end
  end
  local lost = lost_count > 0 and (" with %d writes"):format(lost_count) or ""
  local spares_leader = role == "follower" and kind ~= "isolate"
  return { name = ("%s of the %s%s"):format(kind, role, lost), begin = begin, spares_leader = spares_leader }
end

-- A core that asks for ordered delivery sees a link that stalls instead.
---@param name string
---@param links fun(on: basics.stage): faultline.member[][]
---@param is_initial? boolean
---@return basics.fault
local function lateness(name, links, is_initial)
  local function begin(on)
    local chosen = links(on)
    for _, link in ipairs(chosen) do on.c:link(link[1], link[2], { latency = { 2 * E, 4 * E }, reorder = 1 }) end
    return function()
      for _, link in ipairs(chosen) do on.c:link(link[1], link[2], { latency = 1*ms, reorder = 1 }) end
    end
  end
  return { name = name, begin = begin, is_late = true, is_initial = is_initial }
end

---@type basics.fault[]
local FAULTS = {
  outage("crash", "follower", 0), outage("crash", "leader", 0),
  outage("power_off", "follower", 0), outage("power_off", "leader", 0),
  outage("isolate", "follower", 0), outage("isolate", "leader", 1), outage("isolate", "leader", 2 * SNAPSHOT_ENTRIES),
  lateness("late messages to a follower", function(on) return { { on.leader, on.follower } } end),
  lateness("late messages from a follower", function(on) return { { on.follower, on.leader } } end),
  lateness("late first messages", function(on) return { { on.c[1], on.c[3] }, { on.c[2], on.c[3] } } end, true),
}

-- Between them, these numbers of writes put a fault and its repair at each distance from a snapshot.
local BEFORE, DURING = { 1, 2, 3, 4, 0 }, { 5, 4, 3, 2, 1, 0 }
local DURING_SECOND = { 1, 5, 0 }
local JOINS = { "at once", "overlapping", "after a rest" }
local SINGLE_COUNT = #FAULTS * #BEFORE * #DURING

-- Returns the combination with this number, from 0. Consecutive numbers differ in every list, so that a few seeds
-- are a fair sample.
---@param number integer
---@param ... any[]
---@return any ... an item of each list
local function combination(number, ...)
  local items, shift = {}, 0
  for i, list in ipairs { ... } do
    shift = shift + number % #list
    items[i], number = list[shift % #list + 1], number // #list
  end
  return table.unpack(items)
end

---@param on basics.stage
local function find_roles(on)
  on.leader = on.c:leader() or on.c[1]
  on.follower = on.c[on.leader.id % size + 1]
end

---@param on basics.stage
---@param fault basics.fault
---@param before integer
---@param during integer
---@return function repair
local function strike(on, fault, before, during)
  if not fault.is_late then write(on, before) end
  find_roles(on)
  note(fault.name)
  local repair = fault.begin(on)
  if fault.is_late then
    write(on, math.max(before, 1))
    repair()
    repair = function() end
  end
  write(on, during)
  return repair
end

---@param c faultline.cluster
---@param length number
---@return boolean? is_kept nil if no member leads
local function keeps_leader(c, length)
  local leader = c:leader()
  if not leader then return nil end
  local term = leader.term
  sleep(length)
  return c:leader() == leader and leader.term == term
end

-- A member that is down must not keep the leader from serving the other one. A core may rotate its leader, though, so
-- an election counts only if the repaired cluster has none for much longer.
---@param c faultline.cluster
---@param repair function
local function rest_during_outage(c, repair)
  local is_kept = keeps_leader(c, 3 * E)
  repair()
  if is_kept ~= false then return end

  note("the leader was lost or challenged while the follower was down")
  sleep(10 * E)
  local is_needless = keeps_leader(c, 100 * E)
  expect(not is_needless, "an idle cluster holds no election because one follower is down")
end

scenario "swarm: a few writes around a snapshot" {
  tags = { "swarm", "short" }, seeds = 2 * SINGLE_COUNT, limit = 10*min,
  cluster = { members = size, snapshot_entries = SNAPSHOT_ENTRIES, catchup_entries = 1 },
  network = { tcp = param("tcp", false) },
  checks = not offers("etcd") and { ["catch-up"] = false } or nil, -- That checker assumes pipelined batches.
  note = "no load follows the faults, so a member must catch up from the leader's present log and snapshot; look at "
    .. "entries and messages on either side of a snapshot's last index",
  run = function(c)
    local number = (c:seed() - 1) & math.maxinteger
    local first, before, during, second, join, during_second
    if number < SINGLE_COUNT then
      first, before, during = combination(number, FAULTS, BEFORE, DURING)
    else
      first, second, join, before, during, during_second =
        combination(number - SINGLE_COUNT, FAULTS, FAULTS, JOINS, BEFORE, DURING, DURING_SECOND)
    end

    local on = { c = c, absent = {} }
    if not first.is_initial then write(on, 1) end
    local repairs = { strike(on, first, before, during) }
    if second then
      if join ~= "overlapping" then table.remove(repairs)() end
      if join == "after a rest" then sleep(E / 2) end
      table.insert(repairs, strike(on, second, 0, during_second))
    end
    if first.spares_leader and not second and c:spare() > 0 then rest_during_outage(c, table.remove(repairs)) end
    for _, repair in ipairs(repairs) do repair() end
    sleep(5 * E) -- The late messages arrive.
  end,
}
