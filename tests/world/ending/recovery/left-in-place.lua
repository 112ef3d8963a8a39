local faults = {
  none = function() end,
  disk = function(m) m:disk { sync = 4*s } end,
  link = function(m, c) c:link(m, c:leader(), { latency = 4*s }) end,
}
local fault = faults[param("fault", "none")]

scenario "a follower restarts, and a fault stays" { run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  local follower = c:followers()[1]
  follower:crash()
  follower:restart()
  c:await_healthy()
  fault(follower, c)
end }
