-- SPDX-License-Identifier: Apache-2.0
-- Tells the inventory which operations the driver has, and which of them have succeeded in this run.
local require = ...
local native = require "native"
local driver = native.shared.driver
local inventory = {}

---@type table<string, boolean> by field
local has_succeeded = {}
local is_announced = false

---Call it inside the run.
function inventory.announce()
  if is_announced then return end
  is_announced = true

  for name, value in pairs(driver) do
    if type(value) == "function" then native.count_field(name, false) end
  end
  for _, name in ipairs(driver.client and driver.client.operations or {}) do native.count_field(name, false) end
  for _, mode in ipairs(driver.modes or {}) do native.count_field(mode, false) end
end

---@param name string of a field, or of a mode of starting
function inventory.count(name)
  if has_succeeded[name] then return end
  has_succeeded[name] = true
  native.count_field(name, true)
end

return inventory
