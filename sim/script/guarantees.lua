-- The conditions, bounds and qualifications of the claims that the model and real etcd have in common. A scenario adds
-- its own margin, since it observes a server less exactly than the model.
-- The shipped scenarios load this module as "faultline.guarantees", so that a copy of one folder still runs.
local guarantees = {}

---Where etcd's documentation says more than is true, by claim.
---@type table<string, string>
guarantees.notes = {
  ["bootstrap.all"] = "a quorum of the initial members is enough to serve; the documentation asks for all of them",
  ["leader.queued"] = "a write is queued only if its member knows that there is no leader; a write forwarded to the "
    .. "dead leader times out after 5 s + 2E with an unknown outcome",
  ["partition.heal"] = "the time to catch up depends on the length of the cut, which varies in these scenarios: a "
    .. "connection that outlasts the cut waits for TCP's next retransmission, and one that has timed out is replaced "
    .. "at once",
}

---What explains the pictures of modes.lua, by failure mode. Other systems get no explanation.
---@type table<string, string>
guarantees.causes = {}
if offers("model") or (offers("processes") and offers("revisions")) then
  local timer = "A connection that outlasts the fault resumes only at TCP's next retransmission, up to seconds later."
  guarantees.causes = {
    leader = "Writes forwarded to the dead leader are never answered. " .. timer,
    majority = "Writes are queued while no leader is known. " .. timer,
    partition = timer,
  }
end

---Every claim about a failed member holds for a crash and for a power loss.
---@param member faultline.member
function guarantees.kill(member)
  if random(2) == 1 then member:crash() else member:power_off() end
end

---minority.progress, partition.majority-side, partition.heal and disk.slow-follower: a minority causes no election.
---@param c faultline.cluster
---@param leader faultline.member
---@param term integer the leader's term before the fault
---@return boolean
function guarantees.still_leads(c, leader, term) return c:leader() == leader and leader.term == term end

---minority.load-shift: how many times as many requests each survivor serves.
---@param members integer
---@param failed integer
---@return number
function guarantees.load_ratio(members, failed) return members / (members - failed) end

---leader.election-time: a tick may directly follow the last heartbeat, so a timeout can end one interval early.
---@param election number
---@param heartbeat number
---@return number seconds after the last heartbeat
function guarantees.earliest_campaign(election, heartbeat) return election - heartbeat end

---partition.minority-side and majority.no-writes: CheckQuorum looks back over one election timeout, and may have just
---passed when the quorum is lost.
---@param election number
---@return number seconds after the loss
function guarantees.latest_step_down(election) return 2 * election end

return guarantees
