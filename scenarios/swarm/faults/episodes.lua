-- What a walk may run in place of its random steps: one fault that lasts until its damage shows.

local changes = require "faults.changes"
local kit = require "toolkit"
local lasting = require "faults.lasting"
local passage = require "paths.passage"

---@class swarm.walk_episode
---@field needs? string a capability
---@field assumes_majorities? boolean it changes the membership, and expects three members to spare one
---@field sizes integer[] the numbers of members to draw from, the fewest first
---@field cluster? table the options that most of its seeds have
---@field quota? integer of the store
---@field loses_minority? boolean no audit follows
---@field start? fun(c: faultline.cluster) starts the members
---@field run? fun(on: swarm.stage): any returns whether the outcome of each change is known

---@type table<string, swarm.walk_episode>
local episodes = {}

for name, sequence in pairs(lasting) do
  episodes[name] = {
    sizes = { 3, 3, 4, 5 },
    run = function(on)
      sequence.run(on)
      return true
    end,
  }
end
episodes.partial_partition.cluster = { pre_vote = true, check_quorum = true }

episodes.idle_restart = { needs = "change", sizes = { 2, 3, 4, 4 }, run = changes.idle_restart }

---@param c faultline.cluster
---@return boolean is_promoted
local function grow(c)
  local added = c:add_member { learner = true, within = 10 * E }
  for _ = 1, added and 5 or 0 do
    if c:promote(added) then return true end
    sleep(E / 4)
  end
  return false
end

-- A snapshot or small messages would keep the changes out of one write.
episodes.comeback = {
  needs = "change", sizes = { 3 }, cluster = { snapshot_entries = 1000, max_message = 1*MiB },
  run = function(on)
    local c, victim = on.c, on.followers[1]
    local absence = c:inject(choose { "isolate", "isolate", "crash" }, { on = victim })
    for _ = 1, choose { 1, 2, 2, 2 } do
      if not grow(c) then
        absence:undo()
        return false
      end
    end

    local near = { victim, choose { on.followers[2], on.followers[2], c[#c] } }
    c:inject("isolate", { on = near[2] })
    -- The built-in core stores the whole batch in one write, which tears only if it has several pages.
    local size, point = 8*KiB, "before:sync"
    if not offers("model") then size, point = choose { 1, 8*KiB, 8*KiB }, nil end
    on.clients[on.leader.name]:put("k", ("x"):rep(size))
    changes.come_back(on, victim, near, function()
      absence:undo()
      sleep(E)
    end, point)
    return true
  end,
}

-- An initial member gets the first configuration from the leader, and is cut off while it does.
episodes.late_founder = {
  needs = "bootstrap", sizes = { 3, 3, 5 }, cluster = { max_message = 1 },
  start = function(c)
    local dispensable = kit.dispensable(c, c:members { removed = true })
    local has_spare = #dispensable > 0 -- Otherwise the others cannot found the cluster alone, so all start together.
    local late, is_over = choose(has_spare and dispensable or c:members { removed = true }), false
    if has_spare then
      local others = kit.others(c:members { removed = true }, late)
      c:bootstrap { only = others, member = { [late.id] = { state = "existing" } } }
      c:client { endpoints = others, timeout = 10 * E }:put("k", "founded")
    else
      c:bootstrap {}
    end

    at(choose { "commit", "after:sync" }, { member = late, nth = random(3) }, function()
      if not is_over then c:isolate(late) end
    end)
    if has_spare then late:start() end
    sleep(4 * E)
    is_over = true
    c:heal()
  end,
}

-- Only `--param episode` selects the next two episodes, since the paths have the same recoveries.

---@param c faultline.cluster
---@param voters faultline.member[]
local function request_change(c, voters)
  if #voters > 2 and offers("joint") and random(3) > 1 then
    c:change_members { remove = { table.unpack(voters, 1, #kit.bare_quorum(c, shuffle(voters)) - 1) } }
  elseif offers("change") then
    c:add_member { start = false }
  end
end

local TTL = 10*s -- A recovery lasts until the checkers have seen an inherited lease expire.
local SYNC_TIME = 1*s -- A survivor keeps what it applied this long before a power loss.

-- All members die in a change, and any one that is still a member is forced to continue alone.
episodes.forced_restart = {
  needs = "force", sizes = { 1, 1, 2, 3, 5 },
  run = function(on)
    local c, survivor, is_requesting = on.c, choose(on:voters()), true
    on:patient_client(on.leader):grant(TTL)
    sleep(SYNC_TIME)
    at(choose { "after:sync", "after:apply ConfChange" }, { member = survivor, nth = 1 }, function()
      if is_requesting then kit.kill(c:members { removed = true }) end
    end)
    spawn(function()
      request_change(c, on:voters())
      is_requesting = false
    end)
    while is_requesting do sleep(E) end

    kit.kill(c:members { removed = true })
    for _, m in ipairs(kit.others(c:members { removed = true }, survivor)) do m:wipe() end
    expect(c:force_new_cluster(survivor), "the survivor forms a new cluster")
    sleep(2 * TTL)
    expect(#(on:patient_client(survivor):members() or {}) == 1, "the survivor serves alone")
    return true
  end,
}

-- An idle cluster is lost, and is rebuilt from any member or its backup. Nothing may be missing.
episodes.recovery = {
  needs = "force", sizes = { 1, 2, 3, 3, 5 },
  run = function(on)
    local c, source, client = on.c, choose(on:voters()), on:patient_client(on.leader)
    local lease = assert(client:grant(TTL))
    expect(client:put("leased", "v", { lease = lease }))
    c:await_converged()
    sleep(SYNC_TIME)

    local backup = offers("backup") and random(2) == 1 and c:backup(source)
    kit.kill(c:members { removed = true })
    for _, m in ipairs(kit.others(c:members { removed = true }, source)) do m:wipe() end
    if backup then expect(c:restore(backup)) else expect(c:force_new_cluster(source)) end

    client = on:patient_client(c:await_leader())
    local is_renewed = random(2) == 1
    for _ = 1, 8 do
      if is_renewed then client:lease(lease.id):keepalive() end
      sleep(TTL / 4)
    end
    expect((client:get("leased") == "v") == is_renewed, "a recovered lease lasts as long as it is renewed")
    return true
  end,
}

-- Makes one change of membership, and updates `voters`.
---@param c faultline.cluster
---@param voters faultline.member[]
---@param learners faultline.member[]
---@return boolean is_done
local function change_voters(c, voters, learners)
  if #voters > 3 and random(3) == 1 then
    return c:remove_member(table.remove(voters, random(#voters)), { within = 5 * E })
  end

  local learner = table.remove(learners) or c:add_member { learner = true, within = 5 * E }
  if not (learner and c:promote(learner)) then return false end
  table.insert(voters, learner)
  return true
end

-- One member misses some changes, possibly its own promotion. It returns when a minority has failed for good.
episodes.missed_changes = {
  needs = "change", sizes = { 2, 2, 3, 4 }, loses_minority = true,
  run = function(on)
    local c, voters = on.c, on:voters()
    local learner = c:add_member { learner = true, within = 10 * E }
    if not learner then return false end
    sleep(E)

    local may_miss_voter = #voters > 2 and random(2) == 1
    local absent = may_miss_voter and choose(on.followers) or learner
    c:isolate(absent)
    local learners = { learner }
    for _ = 1, choose { 1, 1, 2, 3 } do
      if not change_voters(c, voters, learners) then break end
    end
    sleep(choose { 0, 2*ms, E, E })
    -- Recovery is hardest if the absent member survives, and the voters that it knows do not.
    local oldest = { table.unpack(kit.others(voters, absent), 1, c:spare(#voters)) }
    changes.lose_minority(c, random(3) > 1 and oldest or voters, #voters)
  end,
}

-- Every kind of state that the built-in core has goes through two paths.
episodes.paths = {
  needs = "model", sizes = { 1, 3, 3, 4, 4, 5 }, cluster = { snapshot_entries = 10, catchup_entries = 1 },
  quota = 256*KiB, assumes_majorities = true,
  run = function(on)
    local state = passage.make(on.swarm, { owns_cluster = true })
    passage.run(state, "any,any", true)
    passage.restart(state)
    return true
  end,
}

return episodes
