-- Stands in for etcd's catalogue. It adds to a real run the one event that a broken Demote would cause: the first
-- leader proposes to revoke the lease. Only the first entry sees what that member has applied.
local causes = require "causes"

---@param run table
---@param has_facts boolean
---@return any
local function blames_race(run, has_facts)
  local lease = run:select("invoke", { request_name = "Grant" })[1].reply.lease_id
  local former = run:select("role", { role_name = "leader" })[1].machine
  local view = setmetatable({ finding = { lease = lease, ttl = 3 } }, { __index = run })
  function view.select(_, kind, ...)
    if kind == "revocation" then return { { machine = former, time = run.time, role_name = "follower" } } end
    return (has_facts or kind ~= "applied") and run:select(kind, ...) or {}
  end
  return causes.promotion_after_demotion(view)
end

return {
  { id = "with-facts", title = "t", symptoms = { "expect: *" },
    cause = function(run) return blames_race(run, true) end },
  { id = "without", title = "t", symptoms = { "expect: *" },
    cause = function(run) return blames_race(run, false) end },
}
