-- Drives careless.c. Only m1 stores anything.
local driver = {
  name = "careless", programs = { "./careless" }, ready = 7000,
  guarantees = { "history", "durability", "progress" }, cluster = { members = 2 },
}

function driver.start(m) return { "careless", m.id } end
function driver.leader() return "m1" end

local function call(m, request)
  if m.id ~= 1 then redirect("m1") end
  return tcp(m, 7000):send(request .. "\n"):read_line():match("%S+")
end

function driver.get(m, key) return call(m, "GET " .. key) end
function driver.put(m, key, value) return call(m, "PUT " .. key .. " " .. value) ~= nil end

return driver
