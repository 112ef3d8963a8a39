local func = param("func", "raft.(*node).ReadIndex")
local max_request = param("max_request", 1000)

-- The final reads wait for half of the limit, which must outlast the 40 s of the final probes.
scenario "a follower's goroutine is still held at the end" { limit = 150*s, run = function(c)
  c:await_healthy()
  local follower = c:followers()[1]
  follower:crash()
  follower:restart { args = "--max-request-bytes=" .. max_request }
  c:await_healthy()

  at("before:func " .. func, { member = follower, nth = 1, hold = 3600*s }, function() end)
  c:client { endpoints = follower }:get("k")
end }
