-- The conditions of known_bugs.lua. Each looks for the cause of one bug in a failed run, and returns what
-- that has damaged. For an entry without scopes, it ties the cause to the finding's key or lease, member and time. Log
-- patterns fit both the JSON lines and the plain lines of 3.4.
local causes = {}

for _, group in ipairs {
  (require "causes.divergence"), (require "causes.leases"), (require "causes.members"), (require "causes.permissions"),
  (require "causes.consensus"), (require "causes.snapshots"), (require "causes.store"), (require "causes.hashes"),
} do
  for name, condition in pairs(group) do
    assert(not causes[name], name)
    causes[name] = condition
  end
end

return causes
