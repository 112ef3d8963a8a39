-- One container pings Redis in another, on a new connection each time.
local hook = require "hook"

scenario "containers" { intends = { "idle_trigger" }, run = function(c)
  local services = c:compose "compose.yaml"
  hook { services.server, services.client }
  expect(services.client:await("done", { within = 30*s }))
end }
