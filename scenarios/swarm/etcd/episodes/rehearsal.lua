-- Learns the steps of an operation by running it once: the lock sites that it passes and ordinary work does not, and
-- its syncs and renames.

local kit = require "toolkit"
local operations = require "etcd.episodes.operations"
local recovery = require "etcd.episodes.recovery"
local requests = require "etcd.episodes.requests"

local rehearsal = {}

rehearsal.BACKGROUND_ROUND = 150*ms -- etcd commits its database and serves lagging watches every 100 ms.

---@class episodes.steps
---@field sites { point: string, name: string, place: string }[]
---@field disk { point: string, nth: integer }[]

---@param m faultline.member
---@return table[] sites since the last call; none if the member is down
local function passed_sites(m) return m:lock_sites() or {} end

-- Reconnections, metrics and the transport of requests come with every operation.
---@param state episodes.state
---@param operation episodes.operation
---@param m faultline.member
---@param dice episodes.dice
---@return table<string, boolean> is_ordinary by site
local function learn_ordinary_work(state, operation, m, dice)
  local is_ordinary = {}
  if operation.is_background then return is_ordinary end

  passed_sites(m)
  for _, peer in ipairs(kit.others(state.members, m)) do state.c:reset(m, peer) end
  state.clients[m]:leases()
  if not operation.is_request then
    for _, name in ipairs { "watch", "write", "read" } do operations.run(state, name, m, dice) end
  end
  sleep(1*s)
  state.connected_at = now()

  for _, site in ipairs(passed_sites(m)) do is_ordinary[site.name] = true end
  return is_ordinary
end

---@param state episodes.state
---@param name string
---@param m faultline.member
---@param dice episodes.dice
---@return episodes.steps
function rehearsal.run(state, name, m, dice)
  local is_ordinary = learn_ordinary_work(state, operations.all[name], m, dice)
  operations.close_streams(state)
  if operations.all[name].is_request then -- Delivering its events belongs to a request.
    local watch = state.clients[m]:watch(requests.FIRST_KEY, { ["end"] = requests.KEYS_END })
    if watch then table.insert(state.watches, watch) end
  end
  for _ = 1, 4 do operations.run(state, "write", m, dice) end

  local steps, triggers = { sites = {}, disk = {} }, {}
  local function add_site(site, point, place)
    table.insert(steps.sites, { name = site, point = point .. site, place = place .. site })
  end
  local function add_sites()
    for _, site in ipairs(passed_sites(m)) do
      if not is_ordinary[site.name] then
        is_ordinary[site.name] = true
        add_site(site.name, "before:site ", "at ")
        if site.receives then add_site(site.name, "after:site ", "after ") end
      end
    end
  end

  operations.run(state, name, m, dice, function()
    passed_sites(m)
    for i, point in ipairs(operations.DISK_POINTS) do
      local count = 0
      triggers[i] = at(point, { member = m }, function()
        count = count + 1
        table.insert(steps.disk, { point = point, nth = count })
        if operations.all[name].ends_process then spawn(add_sites) end -- The record ends with the process.
      end)
    end
  end)
  sleep(rehearsal.BACKGROUND_ROUND)

  for _, trigger in ipairs(triggers) do trigger:cancel() end
  if not operations.all[name].ends_process then add_sites() end
  recovery.run(state)
  return steps
end

return rehearsal
