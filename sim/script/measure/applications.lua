-- SPDX-License-Identifier: Apache-2.0
-- The further clients of a measurement on a described cluster: its load, and controllers that elect a leader.
--
-- A controller follows `renew` and `tryAcquireOrRenew` of client-go 0.34 (tools/leaderelection), with the defaults of
-- Kubernetes. It gives up 10 s into a renewal, before any rival could take its lease of 15 s. All controllers share one
-- client, as they do behind an API server (k8s.io/apiserver, storagebackend/factory/etcd3.go). Each request goes to the
-- next endpoint, so the others' requests can bring a retry back to the member that has just failed it.
local _, probes = ...
local applications = {}

local RENEW_DEADLINE, RETRY_PERIOD = 10, 2
local CONTROLLERS = 10

---An update that fails is followed by a read and a second update.
---@type fun(client: faultline.client, key: string): boolean
local function try_to_renew(client, key)
  if client:put(key, now()) then return true end
  return client:get(key) ~= false and client:put(key, now()) ~= false
end

---@type fun(client: faultline.client, key: string): boolean
local function renew(client, key)
  local deadline = now() + RENEW_DEADLINE
  repeat
    local began = now()
    if try_to_renew(client, key) then return now() < deadline end
    sleep(math.max(began + RETRY_PERIOD - now(), 0))
  until now() >= deadline
  return false
end

---@type fun(probe: faultline.probe): faultline.client
local function connect(probe)
  return probe.c:client { timeout = RENEW_DEADLINE / 2, keepalive = probes.keepalive(probe), site = probe.site }
end

---@type fun(probe: faultline.probe, client: faultline.client, number: integer)
local function run_controller(probe, client, number)
  local key = "measure/controller/" .. number
  sleep(random() * RETRY_PERIOD)

  while not probe.is_stopped do
    if not renew(client, key) then
      probe.controllers_lost = probe.controllers_lost + 1
      return
    end
    sleep(RETRY_PERIOD)
  end
end

---@param probe faultline.probe
function applications.start(probe)
  probe.controllers_lost = 0
  local shared = connect(probe)
  for number = 1, CONTROLLERS do
    -- A driver's client has only a few calls in flight, so its queue would count against the server.
    probes.launch(probe, run_controller, probe, offers("revisions") and shared or connect(probe), number)
  end

  local load = cluster_description().load
  if load and (load.rate or load.clients) then
    probe.load = probe.c:load { mix = load.mix or { put = 1 }, clients = load.clients or #probe.c }
  end
end

---Call it once the controllers have ended.
---@param probe faultline.probe
function applications.record(probe)
  probes.record(probe, "controllers_lost_share", probe.controllers_lost / CONTROLLERS)
end

return applications
