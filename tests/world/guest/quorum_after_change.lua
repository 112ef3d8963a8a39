-- The leader is cut off after a membership change, so it must not commit.
scenario "a write without a quorum" {
  seeds = 3, cluster = { members = 3 }, intends = { "failed_requests" }, run = function(c)
  c:await_leader()
  local added = c:add_member { learner = true }
  if param("grow", false) then expect(c:add_member {}) end
  sleep(1*s)
  local leader = c:await_leader()
  local rest = {}
  for _, m in ipairs(c:members()) do
    if m ~= leader and m ~= added then rest[#rest + 1] = m end
  end
  if param("grow", false) then table.remove(rest) end -- Two of four voters remain.
  for _, m in ipairs(rest) do c:isolate(m) end
  c:client { endpoints = { leader }, timeout = 1*s }:put("a", "1")
end }
