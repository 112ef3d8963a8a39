-- SPDX-License-Identifier: Apache-2.0
-- etcd handles a stream's renewals one at a time, and a follower forwards each to the leader. With a round trip of
-- 100 ms, that allows 10 renewals a second, or 50 within a TTL of 5 s.
local function surviving_leases(c, m)
  local client = c:client { endpoints = m }
  for _ = 1, 100 do
    spawn(function() client:grant(5*s):auto(true) end)
  end
  sleep(20*s)
  local count = #client:leases()
  record("leases", count)
  return count
end

scenario "the leader renews all leases" { network = { latency = 50*ms }, run = function(c)
  c:await_healthy()
  expect(surviving_leases(c, c:leader()) == 100)
end }

scenario "a follower renews one lease per round trip" { network = { latency = 50*ms }, run = function(c)
  c:await_healthy()
  expect(surviving_leases(c, c:followers()[1]) <= 50)
end }
