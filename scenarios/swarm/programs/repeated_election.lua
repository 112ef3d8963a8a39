-- Lets two quorums hold an election for the same term. Their common voters restart in between, so only their disks
-- know whom they have supported. Turns can reach this state too, but their independent draws rarely do.
--
--     the leader's side goes down ─▶ the others elect ─▶ the voters die before the winner's first entry
--       ─▶ the winner takes writes ─▶ the voters return with the old leader's side, and serve ─▶ the winner returns

local disk_errors = require "programs.disk_errors"
local kit = require "toolkit"
local quorums = require "programs.quorums"

local repeated_election = {}

local STATE = "the voters of a new leader restarted, and elected again without it"
local ROUND_COUNT = 3 -- In about half of them, a voter campaigns first, and so raises the term.
local WRITE_COUNT = 12 -- These take more places in the winner's log than the next leader's first writes.

---@param c faultline.cluster
---@return boolean
local function applies(c)
  return offers("leader") and kit.can_kill() and c:tolerates("crash_all") and c:spare() > 0
end

-- Returns the winner, if there is one. Its voters are down by then.
---@param quorum faultline.member[]
---@param faulty faultline.member? its writes fail
---@return faultline.member?
local function elect_and_kill_voters(quorum, faulty)
  local winner
  local trigger = at("role:leader", { member = quorum, nth = 1 }, function(m)
    winner = m
    kit.kill(kit.others(quorum, m, faulty))
    if faulty and faulty ~= m then disk_errors.take_down(faulty) end
  end)
  kit.await(4 * E, function() return winner or faulty and not faulty.alive end)
  trigger:cancel()
  return winner
end

---@param on swarm.quorums
---@param voters faultline.member[]
---@param may_fail_disk boolean
local function run_round(on, voters, may_fail_disk)
  local c = on.c
  local followers = shuffle(kit.others(voters, on.leader))
  local quorum = kit.bare_quorum(c, kit.with(followers, on.leader))
  if kit.has(quorum, on.leader) then return end

  sleep(E / 4) -- All logs become equal.
  kit.kill(kit.others(voters, table.unpack(quorum)))
  local faulty = may_fail_disk and kit.has(disk_errors.tolerated(c), "disk_error") and quorum[1] or nil
  if faulty then disk_errors.begin(faulty, "disk_error", 1) end
  local winner = elect_and_kill_voters(quorum, faulty)
  if faulty and (faulty == winner or not winner) then disk_errors.take_down(faulty) end

  reached(STATE, winner ~= nil)
  local rest = kit.others(voters, winner)
  if winner then
    on:offer(winner, WRITE_COUNT)
    sleep(on.round_trip + E / 25)
    c:turn(rest, { steps = 0, lose = true })
  end
  kit.revive(kit.others(rest, table.unpack(quorum)))
  sleep(E / 10) -- The old leader's side is then a little more likely to campaign first.
  kit.revive(voters)
  if faulty then kit.start { faulty } end

  for _, m in ipairs(voters) do on:doubt(m) end
  if winner and on:serve(rest) then on:make_lead(winner, rest) end
end

-- Follows the turns of a seed, and ends with all members connected. The last round has the failing disk, because many
-- servers have a bug there that ends the run.
---@param swarm swarm.state
function repeated_election.run(swarm)
  local c, on = swarm.c, quorums.of(swarm)
  local voters = c:members()
  for number = 1, applies(c) and ROUND_COUNT or 0 do
    for _, m in ipairs(voters) do
      if not m.alive then return end -- An exit is a finding of its own.
    end

    run_round(on, voters, number == ROUND_COUNT)
    c:turn(voters, { steps = 0 })
    sleep(E / 2) -- A member that returns may depose the leader.
    if not on:serve(c:members()) then return end
  end
end

return repeated_election
