-- The relay as a system with one primary: the member that the key "primary" names.
local driver = require "relay_driver"
local get, put = driver.get, driver.put

function driver.leader(m) return get(m, "primary") or "m1" end

function driver.put(m, key, value)
  if driver.leader(m) ~= m.name then reject("not the primary") end
  return put(m, key, value)
end

return driver
