-- The driver of replica.c.
local driver = {
  name = "replica", programs = { "./replica" }, cluster = { members = 3 }, ready = 7000,
  guarantees = { "durability", "store", "progress" },
}

local function call(m, line) return tcp(m, 7000):send(line .. "\n"):read_line() end

function driver.start() return { "replica" } end
function driver.get(m, key) return call(m, "GET " .. key):match("^VALUE (.*)") end
function driver.put(m, key, value) return call(m, "PUT " .. key .. " " .. value) == "OK" end

return driver
