-- Cases of paths.sh, which runs them in a copy of scenarios/swarm.
local api = require "etcd.api"
local configurations = require "etcd.configurations"

scenario "a learner joins" { seeds = 1, cluster = { members = 1 }, run = function(c)
  configurations.follow(c)
  c:await_healthy()
  expect(c:add_member { learner = true })

  -- A correct etcd cannot be made to list a learner as a voter, so its reply does.
  local compare = configurations.compare
  function configurations.compare(_, lister, members)
    for _, listed in ipairs(param("hides_learner", false) and members or {}) do listed.learner = false end
    return compare(c, lister, members)
  end
  configurations.check(c)
end }

-- Each token names an index that the restored cluster's log does not reach.
scenario "simple tokens outlive their cluster" {
  seeds = 1, cluster = { auth = true, auth_token = "simple" },
  run = function(c)
    expect(c:client():put("k", "first"))
    api.batch(c:client(), 200, function() return "delete", "absent" end)
    local cli = c:client { timeout = 3*s, reconnect = 200*ms }
    expect(cli:put("k", "v"))
    expect(c:move_leader(c:followers()[1]))
    c:await_healthy()

    local backup = c:backup(c:await_leader())
    for _, m in ipairs(c:members()) do m:crash() end
    expect(c:restore(backup))
    c:await_healthy()
    expect(c:move_leader(c:followers()[1]))
    sleep(5*s) -- The client notices that its connections have ended.
    expect(cli:get("k") == "v")
  end,
}

-- With `is_stuck`, the lessor's timer never fires again.
scenario "a lease falls due during an alarm" { seeds = 1, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli, alarm = c:client(), param("alarm", "CORRUPT")
  local lease = cli:grant(2*s)
  expect(cli:put("k", "v", { lease = lease }))
  if param("is_stuck", false) then
    at("before:func (*lessor).revokeExpiredLeases", { hold = 1*hour }, function() end)
  end

  local function read_for(duration)
    for _ = 1, duration // (5*s) do
      sleep(5*s)
      cli:get("k")
    end
  end
  expect(api.post_as(c, c[1], "maintenance/alarm", { action = "ACTIVATE", alarm = alarm, memberID = api.id(c[1]) }))
  read_for(50*s)
  expect(cli:disarm())
  read_for(50*s)
end }
