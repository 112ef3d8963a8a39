-- The findings of NATS whose causes README.md explains.

local ELECTION_TIME = 20 -- A cut-off leader accepts writes for at most that long before it has a successor.

---@param run table
---@param from number
---@param to number
---@return boolean is_written a client tried to change the finding's key in that period
local function is_written(run, from, to)
  for _, call in ipairs(run:select("invoke")) do
    for _, op in ipairs(call.operations or {}) do
      if op.key == run.finding.key and (op.kind == "put" or op.kind == "delete") and call.time <= to
        and (not call.reply or call.reply.time >= from) then
        return true
      end
    end
  end
  return false
end

---@param run table
---@param member string
---@param since number
---@return number time at which the member next followed a leader
local function rejoined(run, member, since)
  for _, role in ipairs(run:select("role", { role_name = "follower" }, member)) do
    if role.time >= since and role.leader ~= 0 then return role.time end
  end
  return run.time
end

return {
  {
    -- The release is the oldest on which the reproduction has been seen to hold.
    id = "deposed-leader", title = "A deposed leader keeps its uncommitted entries", fixed = { "2.10.27" },
    link = "https://github.com/nats-io/nats-server/pull/5957", reproductions = { "deposed-leader.lua" },
    symptoms = { "store: members disagree" },
    -- One of the two members lost its leadership, and the key was written while their logs could differ.
    cause = function(run)
      local elections = run:select("role", { role_name = "leader" })
      for i = 2, #elections do
        local deposed, time = elections[i - 1].machine, elections[i].time
        if deposed ~= elections[i].machine and (deposed == run.finding.member or deposed == run.finding.other_member)
          and is_written(run, time - ELECTION_TIME, rejoined(run, deposed, time)) then
          return true
        end
      end
      return false
    end,
  },
}
