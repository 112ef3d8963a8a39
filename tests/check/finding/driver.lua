-- SPDX-License-Identifier: Apache-2.0
-- A store that lives in its driver. A key's name selects its bug. All keys are lost once every member has restarted.
local driver = { name = "mock", programs = { "sleep" }, guarantees = { "history" } }
local values, previous, restarted, read_count = {}, {}, {}, 0

---@param m table
---@return string[]
function driver.start(m)
  restarted[m.id] = true
  local is_all = true
  for id = 1, #m.members do is_all = is_all and restarted[id] end
  if is_all then values, restarted = {}, {} end
  return { "sleep", "100000" }
end

---@return boolean
function driver.ready() return true end

---@param key string
---@return string?
function driver.get(_, key)
  sleep(2*ms)
  if key == "flipping" and previous[key] then
    read_count = read_count + 1
    if read_count % 20 == 0 then return previous[key] end
  end
  return values[key]
end

---@param key string
---@param value string
---@return boolean
function driver.put(_, key, value)
  sleep(key == "slow" and 2*s or 2*ms)
  previous[key], values[key] = values[key], value
  if value == "unacknowledged" then fail "no reply" end
  return true
end

---@param key string
---@param old? string
---@param value string
---@return boolean
function driver.cas(_, key, old, value)
  sleep(2*ms)
  if values[key] ~= old or key == "refusing" then return false end
  if key == "racy" then sleep(100*ms) end
  previous[key], values[key] = values[key], value
  return true
end

return driver
