-- Runs the scripted sequences of cores in an otherwise healthy cluster, for bugs that need an exact order of events. A
-- sequence may leave a bare quorum running, which must then elect a leader and accept a write.

local audits = require "audits"
local choices = require "choices"
local kit = require "toolkit"
local setup = require "sequences.setup"

---@class swarm.sequence
---@field voters? integer the fewest that must run; default 2
---@field is_whole? boolean every member must be a running voter
---@field needs? string a capability
---@field changes? string likewise, for a sequence that changes the membership
---@field moves? integer so many members that clients know may leave or move
---@field applies? fun(swarm: swarm.state): any
---@field is_quiet? boolean the load and the faults of the network pause
---@field is_by_name? boolean only `--param sequence` selects it, since other cases find every mistake known to need it
---@field is_portable? boolean it asserts nothing about etcd's timing or features, nor that three members can lose one
---@field run fun(swarm: swarm.state, c: faultline.cluster, leader: faultline.member, m: faultline.member): any `m` is a
---random follower. The result is false if the sequence has found that it does not apply

local sequences = {}

-- Both are keyed by the value of `--param sequence`.
---@type table<string, swarm.sequence>, table<string, swarm.sequence>
local all, portable = {}, require "sequences.quorums"
for _, subject in ipairs {
  require "sequences.elections", require "sequences.membership", require "sequences.locks", require "sequences.leases",
  require "sequences.recovery", require "sequences.idle", require "sequences.api",
} do
  for name, sequence in pairs(subject) do
    assert(not all[name], name .. " is defined in two files")
    all[name], portable[name] = sequence, sequence.is_portable and sequence or nil
  end
end
if not offers("etcd") then all = portable end

local given = declare_param("sequence", { values = choices.keys(all, "any") }) -- Some seed must run it.
for _, name in ipairs(choices.keys(all)) do
  if all[name].is_by_name and name ~= given then all[name] = nil end
end

-- Call it at the start of a run, and again once the sequence has run.
---@param has_run boolean
function sequences.count_given(has_run)
  if given and given ~= "any" then param_used("sequence", given, has_run) end
end

-- Shuffles the sequences, and puts those last that this run has had.
---@type fun(swarm: swarm.state): swarm.sequence[]
local function shuffled(swarm)
  local fresh, known, only, voter_count = {}, {}, param("sequence", "any"), #kit.voters(swarm.c)
  local suitable = voter_count >= 3 and swarm.c:spare(voter_count) == 0 and portable or all
  for _, name in ipairs(shuffle(choices.keys(suitable))) do
    local list = swarm.played[suitable[name]] and known or fresh
    if only == "any" or only == name then table.insert(list, suitable[name]) end
  end
  return kit.join(fresh, known)
end

-- Waits for pending changes. Then each running member's role must match the list of members: a new learner briefly
-- reports itself as a voter, and a removed member runs for a moment longer.
---@type fun(swarm: swarm.state): any
local function is_undisturbed(swarm)
  local function is_busy() return swarm.operators > 0 or swarm.commands > 0 or swarm.is_changing or swarm.is_moving end
  local latest = now() + 10*s
  while is_busy() and now() < latest do sleep(100*ms) end

  local listed, learns = not (is_busy() or swarm.is_ruined) and swarm.prober:members(), {}
  for _, m in ipairs(listed or {}) do learns[m.id] = m.learner end
  for _, m in ipairs(kit.running(swarm.c)) do
    if m.member_id and learns[m.member_id] ~= (m.role == "learner") then return false end
  end
  return listed
end

---@type fun(swarm: swarm.state, row: swarm.sequence): any
local function applies(swarm, row)
  local count = #kit.voters(swarm.c)
  if count < (row.voters or 2) or row.is_whole and count ~= #swarm.c:members { removed = true } then return false end
  if row.needs and not offers(row.needs) or row.changes and not setup.may_change(swarm, row.changes) then
    return false
  end
  return not row.applies or row.applies(swarm)
end

---@type fun(swarm: swarm.state, row: swarm.sequence, leader: faultline.member): boolean
local function try(swarm, row, leader)
  if not applies(swarm, row) then return false end
  if row.is_quiet then leader = setup.quiesce(swarm) end

  local has_run = applies(swarm, row) -- A member may have been shutting down.
  if has_run then
    swarm.moves = swarm.moves + (row.moves or 0)
    has_run = row.run(swarm, swarm.c, leader, choose(kit.others(kit.voters(swarm.c), leader))) ~= false
  end
  if row.is_quiet then swarm:resume() end
  if has_run then swarm.played[row] = true end
  return has_run or row.is_quiet or false
end

-- Runs one sequence that applies. Call this right after the cluster has served a request.
---@param swarm swarm.state
function sequences.run_one(swarm)
  local c = swarm.c
  if not is_undisturbed(swarm) or now() > 7*min then return end -- The run's limit is ten minutes.
  local leader = c:leader()
  if not leader and not offers("etcd") then leader = shuffle(kit.voters(c))[1] end -- The core may not report one.
  -- With backoff, the only electable member may wait up to 1024 timeouts.
  if not leader or #kit.voters(c) < 2 or swarm.world.cluster.backoff > 1 then return end

  swarm.is_drill = true
  swarm:pace(5)
  swarm:heal() -- A pending operator task may have injected another fault.
  for _, row in ipairs(shuffled(swarm)) do
    if try(swarm, row, leader) then
      sequences.count_given(swarm.played[row] or false)
      break
    end
  end
  c:heal()
  if offers("etcd") then
    swarm:await_leader(30 * E + 30*s)
    eventually(function() -- The voters can change between attempts.
      local up = kit.voters(c)
      return #up > 0 and (c:client { timeout = 2*s, endpoints = up }:put("drill", "x"))
    end, { within = 30*s, every = 100*ms })
  else
    audits.await_write(swarm)
  end
  swarm:heal()
  swarm:pace()
  swarm.is_drill = false
end

return sequences
