-- Which of etcd's two fuzzers a campaign's parameters ask for. Without one of the parameters below, both run.

local choices = require "choices"
local dimensions = require "dimensions"
local kit = require "toolkit"
local operations = require "etcd.episodes.operations"

local parameters = {}

local OF_EPISODES = { "operation", "meanwhile", "interruption", "episodes" }
-- The parameters of servers.lua that episodes lack.
local OF_SERVERS = {
  "administration", "audit", "bootstrap_faults", "chains", "condition", "discovery", "downgrade", "duration", "ending",
  "faults", "features", "handovers", "holds", "lasting_holds", "learners", "length", "lock_holds", "objects", "path",
  "revoke_leases", "rounds", "sequence", "socket_buffer", "timed_faults", "timer", "triggered", "turns", "upgrade",
  "workloads",
}

---@return string? # the option or parameter that asks for servers.lua
local function choice_of_servers()
  if (requested_faults() or "all") ~= "all" then return "--faults" end
  local name = choices.first_given(OF_SERVERS)
  return name and "--param " .. name
end

---@return boolean
function parameters.select_episodes()
  local own = choices.first_given(OF_EPISODES)
  if own and choice_of_servers() then
    error(("--param %s: found %s too, which episodes do not take"):format(own, choice_of_servers()), 0)
  end
  return own ~= nil
end

-- Without a parameter of episodes, a dimension asks for the paths.
---@return any
function parameters.exclude_episodes()
  return not parameters.select_episodes() and (choice_of_servers() or dimensions.declare())
end

---@return string[]? meanwhile
---@return string? interruption
function parameters.read()
  declare_param("operation", { values = operations.NAMES })
  declare_param("meanwhile", { values = { "any", table.unpack(operations.NAMES) }, list = true })
  declare_param("interruption", { values = { "hold", "kill", "any" } })

  local meanwhile, interruption = kit.split(param("meanwhile", "any")), param("interruption", "any")
  return not kit.has(meanwhile, "any") and meanwhile or nil, interruption ~= "any" and interruption or nil
end

return parameters
