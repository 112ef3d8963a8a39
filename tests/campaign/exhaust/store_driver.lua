-- Drives store.c.
local PORT = 7000

local driver = {
  name = "store", programs = { "./store" }, ready = PORT, cluster = { members = 1 },
  guarantees = { "history", "durability", "progress" },
}

function driver.start() return { "store" } end

function driver.leader() return true end

function driver.get(m, key)
  local value = tcp(m, PORT):send(url_encode(key), "\n"):read_line()
  return value ~= "" and value or nil
end

function driver.put(m, key, value) return tcp(m, PORT):send(url_encode(key), " ", value, "\n"):read_line() == "ok" end

return driver
