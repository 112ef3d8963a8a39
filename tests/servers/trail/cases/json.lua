-- luacheck: read globals tcp
local function call(m, line) return tcp(m, 7000):send(line, "\n"):read_line() end
return { name = "replica", programs = { "./json_replica.py" }, ready = 7000, guarantees = { "history", "durability" },
  leader = function() return "m1" end,
  start = function(m) return { "json_replica.py", "m" .. m.id % 3 + 1, "m" .. (m.id + 1) % 3 + 1 } end,
  put = function(m, key, value) return call(m, "SET " .. key .. " " .. value) == "OK" end,
  get = function(m, key) return call(m, "GET " .. key):match "^=(.*)" end }
