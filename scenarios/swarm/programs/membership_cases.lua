-- The cases of "swarm: membership of a server". They expect only that a healed cluster makes a change, and that a
-- quorum serves. The checkers decide the rest.

local kit = require "toolkit"

local PATIENCE_ELECTIONS = 10

---@type table<string, fun(on: swarm.roster)>
local cases = {}

---@type fun(on: swarm.roster, founders: faultline.member[]): faultline.member[]
local function newcomers_of(on, founders) return kit.others(on.voters, table.unpack(founders)) end

-- The founders die one by one, m1 first, until the newcomers are a quorum. Only a snapshot then says who votes.
cases["replace the dead"] = function(on)
  local founders = on.voters
  for _, dead in ipairs(founders) do
    if on.is_stuck or on.c:is_quorum(newcomers_of(on, founders), on.voters) then break end
    if offers("crash") then kit.kill { dead } end
    on:remove(dead, "none")
    on:add(choose { "none", "isolate_leader", "kill_leader" })
  end

  on:write_past_compaction()
  on:restart_all()
  on:test_quorum_of(newcomers_of(on, founders))
  on:test_quorum_of { on.voters[1] }
end

-- The restart comes before a compaction, so only the log says who votes.
cases["grow and shrink"] = function(on)
  local founders = on.voters
  on:add()
  on:add("none")
  on:restart_all()
  on:test_quorum_of(newcomers_of(on, founders))

  for _, m in ipairs { table.unpack(shuffle { table.unpack(founders) }, 1, 2) } do
    on:remove(m)
    on:let_return(m)
  end
  on:test_quorum_of(newcomers_of(on, founders))
end

-- A founder misses a replacement, and then needs the newcomer, of which it has never heard. A server may refuse changes
-- while a voter is silent, so each has a deadline.
cases["a founder misses it"] = function(on)
  local c, leader = on.c, on:leader()
  local laggard = choose(kit.others(on.voters, leader))
  c:isolate(laggard)
  local added, err = c:add_member { within = PATIENCE_ELECTIONS * E }
  local is_replaced = added and c:remove_member(leader, { within = PATIENCE_ELECTIONS * E })
  if added then on.voters = kit.others(on.voters, leader) end
  if is_replaced and choose_evenly("a founder misses a compaction", { false, true }) then on:write_past_compaction() end

  c:heal()
  if not on:settle_addition(added, err) then return on:test_quorum_of { laggard } end
  if not is_replaced then on:insist_on_removal(leader) end
  on:serve(on:quorum_with { added, laggard })
  on:test_quorum_of { laggard }
end

-- The newcomer is cut off while it is added, and must then vote, although it has no entry yet.
cases["the newcomer misses it"] = function(on)
  local c, count, result = on.c, #on.c, nil
  spawn(function() result = table.pack(c:add_member {}) end)
  while #c == count do sleep(1*us) end

  local newcomer = c[count + 1]
  c:isolate(newcomer)
  kit.await(PATIENCE_ELECTIONS * E / 2, function() return result end)
  c:heal()
  while not result do sleep(E / 10) end

  local others = kit.others(on.voters, on:leader())
  if on:settle_addition(table.unpack(result, 1, 2)) then on:serve(on:quorum_with { newcomer, table.unpack(others) }) end
  on:test_quorum_of(others)
end

-- The removed leader returns, and is cut off together with each voter in turn.
cases["remove the leader"] = function(on)
  on:add("none")
  if on.is_stuck then return end

  local leader = on:leader()
  on:remove(leader, choose_evenly("fault of a removal", { "none", "isolate_follower", "none", "kill_leader" }))
  on:let_return(leader)
  for _, lonely in ipairs(on.voters) do on:test_quorum_of(kit.others(on.voters, lonely)) end
end

-- A leader that is cut off gets two changes. If it accepts the second while the first is uncommitted, its side becomes
-- a quorum of its own.
cases["two additions"] = function(on)
  local c, leader, count = on.c, on:leader(), #on.c
  local others, results = kit.others(on.voters, leader), {}
  c:isolate(leader)
  for slot = 1, 2 do
    spawn(function() results[slot] = table.pack(c:add_member {}) end)
  end
  while #c < count + 2 do sleep(1*us) end

  c:heal()
  on:write_on_both_sides({ leader, c[count + 1], c[count + 2] }, others)
  while not (results[1] and results[2]) do sleep(E / 10) end
  for _, result in ipairs(results) do on:settle_addition(table.unpack(result, 1, 2)) end
  on:test_quorum_of(others)
end

-- The same with removals. Their outcome stays unknown, so the cluster first grows by two members, and ends without
-- these.
cases["two removals"] = function(on)
  if not offers("live_removal") then return cases["two additions"](on) end
  on:add("none")
  on:add("none")
  if on.is_stuck then return end

  local leader = on:leader()
  local others = shuffle(kit.others(on.voters, leader))
  local near_count = math.max(on.c:spare(#on.voters), 1)
  local near, far = { leader, table.unpack(others, 1, near_count - 1) }, { table.unpack(others, near_count) }
  local open_count = 2
  on.c:partition(near, far)
  for slot = 1, open_count do
    spawn(function()
      local _ = on.c:remove_member(far[slot], { within = E / 2 })
      open_count = open_count - 1
    end)
  end
  on:write_on_both_sides(near, far)
  while open_count > 0 do sleep(E / 10) end

  on.voters = kit.others(on.voters, far[1], far[2])
  for slot = 1, 2 do on:insist_on_removal(far[slot]) end
  on:test_quorum_of { leader }
end

return cases
