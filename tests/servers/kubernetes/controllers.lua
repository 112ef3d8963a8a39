-- SPDX-License-Identifier: Apache-2.0
-- Draws events for one StatefulSet, and prints each with what the model makes of it. controllers.py replays them
-- against the real controllers. It copies the model, controller.lua, beside this file, and writes manifests.lua.
local controller = require "controller"
local manifests = require "manifests"

local EVENT_COUNT = param("events", 30)

---Each changes the pod as the kubelet or a user would, or returns false if it cannot happen now.
---@type table<string, fun(ordinal: faultline.ordinal, set: faultline.stateful_set): boolean?>
local events = {}

function events.place(ordinal)
  if ordinal.has_address or ordinal.is_terminating then return false end
  ordinal.has_address = true
end

function events.ready(ordinal)
  if ordinal.ready_since or ordinal.is_terminating then return false end
  ordinal.has_address, ordinal.is_pending, ordinal.ready_since = true, false, 0
end

function events.unready(ordinal)
  if not ordinal.has_address then return false end
  ordinal.is_pending, ordinal.ready_since = false, nil
end

function events.delete(ordinal)
  if ordinal.is_terminating then return false end
  ordinal.is_terminating = true
end

function events.evict(ordinal, set)
  ordinal.is_terminating = controller.may_evict(ordinal, set.ordinals) or ordinal.is_terminating
end

function events.finish(ordinal)
  if not ordinal.is_terminating then return false end
  controller.remove(ordinal)
end

function events.rollout(_, set) set.revision = set.revision + 1 end

local DRAWN = {
  "place", "ready", "ready", "ready", "ready", "ready", "ready", "ready", "ready", "unready", "delete", "evict",
  "finish", "finish", "finish", "finish", "finish", "rollout",
}

---@param set faultline.stateful_set
---@return table
local function settle(set)
  repeat
    local created, deleted = controller.sync(set, 0)
  until #created == 0 and not deleted
  local state = { pods = {}, terminating = {}, endpoints = {}, evictable = {} }
  for _, ordinal in ipairs(set.ordinals) do
    local facts = ordinal.exists and {
      pods = true, terminating = ordinal.is_terminating, evictable = controller.may_evict(ordinal, set.ordinals),
      endpoints = controller.is_endpoint(ordinal, ordinal.pod.services[1]),
    }
    for name, is_true in pairs(facts or {}) do
      if is_true then table.insert(state[name], ordinal.pod.name) end
    end
  end
  for name, list in pairs(state) do state[name] = table.concat(list, " ") end
  return state
end

scenario "events" { seeds = 1, run = function()
  for number, containers in ipairs(manifests) do
    local set = { settings = containers[1].pod.set, revision = 1, ordinals = {} }
    for slot, container in ipairs(containers) do set.ordinals[slot] = { pod = container.pod } end
    print("STEP " .. json.encode { manifest = number, event = "create", pod = "", state = settle(set) })
    local count = 0
    while count < EVENT_COUNT do
      local name, ordinal = choose(DRAWN), choose(set.ordinals)
      local is_rare = name == "rollout" or name == "delete" or name == "evict"
      if ordinal.exists and not (is_rare and random(2) == 1) and events[name](ordinal, set) ~= false then
        count = count + 1
        print("STEP " .. json.encode { manifest = number, event = name, pod = ordinal.pod.name, state = settle(set) })
      end
    end
  end
  expect(#manifests > 0)
end }
