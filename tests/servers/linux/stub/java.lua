-- Two JVMs talk to each other.
local hook = require "hook"

local function start(c, peer)
  local app = c:app { "java", "-XX:-UsePerfData", "-Xint", "-Djava.net.preferIPv4Stack=true",
    "-cp", "/opt/classes", "Talk", peer, may_exit = true }
  hook(app)
  app:await("listening", { within = 60*s })
  return app
end

scenario "java" { cluster = { members = 1 }, intends = { "idle_trigger" }, run = function(c)
  local server = start(c)
  expect(start(c, server.name):await("done", { within = 60*s }))
end }
