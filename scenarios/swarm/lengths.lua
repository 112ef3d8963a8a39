-- Divides the seeds of a server fuzzer into short and long ones. A short seed fails about as often as a long one, at a
-- fraction of the cost, but some bugs need the long ones. A boot's number decides, so a seed still determines its run.

local shared = require "programs.faults"

local lengths = {}

-- A user who sets the faults or one of these has chosen what a seed does, and gets all of it.
local ACTIVITIES = {
  "workloads", "duration", "triggered", "chains", "sequence", "ending", "handovers", "turns", "rounds",
}

---@param own_activities string[] further parameters like ACTIVITIES
---@return boolean
function lengths.is_tuned(own_activities)
  local _, is_tuned = shared.request()
  for _, list in ipairs { ACTIVITIES, own_activities } do
    for _, name in ipairs(list) do
      if declare_param(name, {}) then is_tuned = true end
    end
  end
  return is_tuned
end

-- Call before any other draw, so that each length covers the values of `choose_evenly` by itself.
---@param pattern string has a letter for each boot, "s" or "L", and repeats
---@param own_activities string[] as above
---@return boolean is_short this seed is
---@return boolean has_short the campaign has short seeds
function lengths.draw(pattern, own_activities)
  local is_tuned = lengths.is_tuned(own_activities)
  declare_param("length", { values = { "mixed", "short", "long" } })
  local length = param("length", is_tuned and "long" or "mixed")
  if length ~= "mixed" then return length == "short", length == "short" end

  local turns = {}
  for letter in pattern:gmatch "%S" do table.insert(turns, letter) end
  return choose_in_turn(turns) == "s", true
end

return lengths
