-- SPDX-License-Identifier: Apache-2.0
-- Acknowledges writes of one key without storing them.
local driver = require "memory_driver"
local put = driver.put

function driver.put(m, key, value) return put(m, key, key ~= "forgotten" and value or nil) end

return driver
