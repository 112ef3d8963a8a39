-- Random sequences of an operator's steps. A plan's number determines its steps, so every target gets the same ones.

local function running(c)
  local list = {}
  for _, m in ipairs(c:members()) do
    if m.alive then list[#list + 1] = m end
  end
  return list
end

local function kill(members, how)
  for _, m in ipairs(members) do m[how](m) end
  for _, m in ipairs(members) do
    eventually(function() return not m.alive end)
  end
end

local function write(c)
  local client = c:client { endpoints = c:await_leader() }
  eventually(function() return client:put("k", now()) end)
  sleep(500*ms)
end

-- etcd refuses a change of membership until its peers have been connected for 5 s.
local function await_peers() sleep(6*s) end

local ROUTINE = {
  restart = function(c, pick)
    local m = pick(running(c))
    kill({ m }, pick { "stop", "crash", "power_off" })
    m:restart()
  end,
  blackout = function(c, pick)
    local members = running(c)
    kill(members, pick { "stop", "crash", "power_off" })
    for _, m in ipairs(members) do m:restart() end
  end,
  transfer = function(c, pick) c:move_leader(pick(running(c))) end,
  defragment = function(c, pick) pick(running(c)):defrag() end,
  add = function(c)
    await_peers()
    expect(c:add_member())
  end,
  remove = function(c, pick)
    if #running(c) < 3 then return end
    local m = pick(running(c))
    await_peers()
    c:remove_member(m)
    eventually(function() return not m.alive end)
  end,
  restore = function(c)
    local backup = assert(c:backup(c:leader()))
    kill(running(c), "crash")
    c:restore(backup)
  end,
}

local DESTRUCTIVE = {
  rebuild = function(c, pick)
    local members = running(c)
    kill(members, "crash")
    for _, m in ipairs(members) do m:wipe() end
    c:bootstrap { only = members, token = pick { "second", false } or nil }
    write(c)
  end,
  wipe = function(c, pick)
    local m = pick(running(c))
    kill({ m }, "crash")
    m:wipe()
    m:restart()
    sleep(3*s)
  end,
  force = function(c, pick)
    local survivor = pick(running(c))
    kill(running(c), "power_off")
    c:force_new_cluster(survivor)
    write(c)
  end,
  destroy = function(c, pick)
    local members = running(c)
    for i = 1, pick { 1, #members // 2 + 1 } do
      members[i]:power_off()
      members[i]:wipe()
    end
  end,
  restore_old = function(c)
    local backup = assert(c:backup(c:leader()))
    write(c)
    kill(running(c), "crash")
    c:restore(backup)
    write(c)
  end,
}

local function names_of(steps)
  local names = {}
  for name in pairs(steps) do names[#names + 1] = name end
  table.sort(names)
  return names
end

local function picker(state)
  return function(list)
    for _ = 1, 3 do state = (state ~ state >> 29) * 6364136223846793005 + 1442695040888963407 end
    return list[(state >> 33) % #list + 1]
  end
end

for plan = param("first", 1), param("last", 3) do
  local pick, steps = picker(plan), {}
  for i = 1, pick { 1, 2, 3 } do steps[i] = pick(names_of(ROUTINE)) end
  steps[#steps + 1] = pick(names_of(DESTRUCTIVE))

  -- As the manual says, only the core demands this declaration if a recovery drops writes.
  local is_lossy = pick { true, false, false } or steps[#steps] == "restore_old" or steps[#steps] == "force"
  scenario(("plan %d: %s%s"):format(plan, table.concat(steps, ", "), is_lossy and "; lossy" or "")) {
    seeds = 1, tolerance = is_lossy and "lossy" or nil, cluster = { members = pick { 1, 3, 3, 3 } },
    run = function(c)
      local pick_in_run = picker(-plan)
      for _, name in ipairs(steps) do
        c:await_healthy()
        write(c)
        local step = ROUTINE[name] or DESTRUCTIVE[name]
        step(c, pick_in_run)
      end
    end,
  }
end
