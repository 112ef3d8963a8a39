-- The audit of etcd's state, after one thing has gone wrong.
local api = require "etcd.api"
local state_audit = require "etcd.state_audit"

local FLAWS = {}

function FLAWS.none() end

function FLAWS.writes(swarm) swarm.c:load { rate = 40, mix = { put = 1 } } end

function FLAWS.alarm(swarm, m)
  api.post(swarm, m, "maintenance/alarm", { action = "ACTIVATE", alarm = "NOSPACE", memberID = api.id(m) })
end

function FLAWS.silence(_, m) m:pause() end

-- A correct etcd cannot be made to lose a role, so its reply does.
function FLAWS.lost_role(_, m)
  local post_as = api.post_as
  function api.post_as(c, asked, path, ...)
    if asked == m and path == "auth/role/list" then return {} end
    return post_as(c, asked, path, ...)
  end
end

function FLAWS.unhealthy(swarm, m)
  local c, http = swarm.c, swarm.c.http
  swarm.c = setmetatable({}, { __index = function(_, name)
    return function(_, ...) return c[name](c, ...) end
  end })
  function swarm.c.http(_, method, url, ...)
    if method == "GET" and url:find(c:endpoints { m }, 1, true) then
      return { status = 503, body = '{"health":"false","reason":"RAFT NO LEADER"}\n' }
    end
    return http(c, method, url, ...)
  end
end

scenario "audit" { seeds = 1, cluster = { heartbeat = 500*ms, election = 2500*ms }, run = function(c)
  c:await_healthy()
  local swarm = { c = c, world = { cluster = {} } }
  expect(api.post(swarm, c[1], "auth/role/add", { name = "reader" }))
  FLAWS[param("flaw", "none")](swarm, c:followers()[1])
  state_audit.run(swarm)
end }
