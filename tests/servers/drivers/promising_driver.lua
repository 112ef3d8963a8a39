-- SPDX-License-Identifier: Apache-2.0
-- memory_driver.lua with every further guarantee that a store in a driver can keep.
local driver = require "memory_driver"
local lists, sets = {}, {}

table.insert(driver.guarantees, "isolation")
table.insert(driver.guarantees, "log")
driver.isolation = { serializable = "strict-serializable" }

function driver.status() return { leader = 1, term = 1 } end

function driver.transact(m, ops)
  tcp(m, 80):send(".")
  local reads = {}
  for _, op in ipairs(ops) do
    lists[op[2]] = lists[op[2]] or {}
    if op[1] == "append" then table.insert(lists[op[2]], op[3]) end
    if op[1] == "read" then table.insert(reads, { table.unpack(lists[op[2]]) }) end
  end
  return reads
end

function driver.add(m, key, value)
  tcp(m, 80):send(".")
  sets[key] = sets[key] or {}
  table.insert(sets[key], value)
  return true
end

function driver.read_set(m, key)
  tcp(m, 80):send(".")
  return { table.unpack(sets[key] or {}) }
end

return driver
