-- SPDX-License-Identifier: Apache-2.0
-- What Kubernetes' control plane decides: which pods exist, which are endpoints, and which may be evicted.
--
-- This module uses nothing of the simulation, so tests/servers/kubernetes/controllers.py can compare it with the
-- real controllers.
local controller = {}

---One ordinal of a StatefulSet, and the pod that has it now.
---@class faultline.ordinal
---@field pod table POD of sim/servers/deployment/kubernetes/kubernetes.h
---@field exists? boolean
---@field revision? integer Of the template from which it was made.
---@field has_address? boolean
---@field is_pending? boolean Its main container has not started yet.
---@field ready_since? number
---@field is_terminating? boolean

---@class faultline.stateful_set
---@field settings table `set` of a POD
---@field revision integer
---@field ordinals faultline.ordinal[] Ascending.

---@param ordinal faultline.ordinal
---@return boolean
function controller.is_healthy(ordinal)
  return ordinal.exists == true and ordinal.ready_since ~= nil and not ordinal.is_terminating
end

---@type fun(set: faultline.stateful_set, ordinal: faultline.ordinal, time: number): boolean
local function is_available(set, ordinal, time)
  return controller.is_healthy(ordinal) and time >= ordinal.ready_since + set.settings.min_ready
end

---Creates pods, and marks one as terminating if a rolling update needs that. After processReplica and updateStatefulSet
---in pkg/controller/statefulset/stateful_set_control.go, without the feature gate MaxUnavailableStatefulSet.
---@param set faultline.stateful_set
---@param time number
---@return faultline.ordinal[] created
---@return faultline.ordinal? deleted
function controller.sync(set, time)
  local settings, created = set.settings, {}
  for _, ordinal in ipairs(set.ordinals) do
    if not ordinal.exists then
      ordinal.exists, ordinal.is_pending, ordinal.revision = true, true, set.revision
      created[#created + 1] = ordinal
    end
    if settings.policy == "OrderedReady" and not is_available(set, ordinal, time) then return created end
  end
  for slot = settings.update == "RollingUpdate" and #set.ordinals or 0, settings.partition + 1, -1 do
    local ordinal = set.ordinals[slot]
    if ordinal.revision ~= set.revision and not ordinal.is_terminating then
      ordinal.is_terminating = true
      return created, ordinal
    end
    if not is_available(set, ordinal, time) then break end
  end
  return created
end

---The kubelet has confirmed the pod's end.
---@param ordinal faultline.ordinal
function controller.remove(ordinal)
  ordinal.exists, ordinal.is_terminating, ordinal.has_address, ordinal.ready_since = false, false, false, nil
end

---Whether a rolling update has pods left to replace.
---@param set faultline.stateful_set
---@return boolean
function controller.is_updating(set)
  for slot = set.settings.update == "RollingUpdate" and #set.ordinals or 0, set.settings.partition + 1, -1 do
    if set.ordinals[slot].revision ~= set.revision then return true end
  end
  return false
end

---The condition `ready` of an EndpointSlice.
---@param ordinal faultline.ordinal
---@param service table
---@return boolean
function controller.is_endpoint(ordinal, service)
  return ordinal.has_address == true and (service.publishes_unready or controller.is_healthy(ordinal))
end

---Its conditions `serving` and `terminating` together.
---@param ordinal faultline.ordinal
---@return boolean
function controller.is_draining(ordinal)
  return ordinal.has_address == true and ordinal.is_terminating == true and ordinal.ready_since ~= nil
end

---After Create in pkg/registry/core/pod/storage/eviction.go.
---@param ordinal faultline.ordinal which exists
---@param all faultline.ordinal[] of all StatefulSets
---@return boolean
function controller.may_evict(ordinal, all)
  local budgets = ordinal.pod.budgets
  if ordinal.is_pending or ordinal.is_terminating or #budgets == 0 then return true end
  if #budgets > 1 then return false end
  local budget, healthy = budgets[1], 0
  for _, other in ipairs(all) do
    for _, its in ipairs(other.pod.namespace == ordinal.pod.namespace and other.pod.budgets or {}) do
      if its.name == budget.name and controller.is_healthy(other) then healthy = healthy + 1 end
    end
  end
  local desired = budget.desired_healthy
  if not ordinal.ready_since and (budget.evicts_unready or (desired > 0 and healthy >= desired)) then return true end
  return healthy > desired and not budget.has_no_limit -- For such a budget, the controller expects no pod.
end

return controller
