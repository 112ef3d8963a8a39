-- SPDX-License-Identifier: Apache-2.0
scenario "a cancelled waiter does not get the lock" { seeds = 10, run = function(c)
  local holder = c:client()
  local held = holder:lock("job")
  local waiter = spawn(function() return c:client():lock("job") end)
  sleep(2*s)
  waiter:cancel()
  expect(holder:unlock(held))
  expect(c:client():lock("job", { within = 5*s }))
end }

scenario "a cancelled candidate is not elected" { seeds = 10, run = function(c)
  local leader = c:client()
  local election = leader:elect("job")
  local candidate = spawn(function() return c:client():elect("job") end)
  sleep(2*s)
  candidate:cancel()
  expect(leader:resign(election))
  expect(c:client():elect("job", { within = 5*s }))
end }

scenario "an older backup is restored" { seeds = 10, run = function(c)
  local cli = c:client { reconnect = 1*s }
  expect(cli:put("k", "backed up"))
  c:await_converged()
  local backup = c:backup(c:await_leader())
  expect(cli:put("later", "lost on purpose"))
  for _, m in ipairs(c:members()) do m:crash() end

  local after = c:client { endpoints = c:restore(backup) }
  expect(after:get("k") == "backed up")
  expect(after:get("later") == nil)
end }

-- A member serves clients only once its announcement (etcd's "publish") has committed, and repeats a lost one after
-- the request timeout. Here the first one goes to a paused leader, and the second to a member that has just restarted.
scenario "a member has lost its announcement twice" { seeds = 40, needs = { "internals" }, run = function(c)
  local first = c:await_leader()
  first:pause()
  local second = c:await_leader { other_than = first }
  local third
  for _, m in ipairs(c:members()) do
    if m ~= first and m ~= second then third = m end
  end
  first:resume()
  sleep(3*s)

  third:pause()
  second:power_off()
  sleep(6*s)
  second:restart()
  third:resume()
  c:audit()
end }
