-- SPDX-License-Identifier: Apache-2.0
local driver = { name = "kv", programs = { "./kv.py" }, guarantees = { "history", "durability", "progress" },
  ready = 7000,
  cluster = { members = 1 }, modes = { "bootstrap", "restore" }, exits = { stop = 0 } }
function driver.start(m)
  if m.mode == "restore" then write_file("/data/db", m.backup) end
  return { "kv.py" }
end
local function call(m, line) return tcp(m, 7000):send(line, "\n"):read_line() end
function driver.connect(m) return { m = m } end
function driver.leader(m) return m.name end
function driver.get(conn, key) return call(conn.m, "GET " .. key):match("^VALUE (.*)") end
function driver.put(conn, key, value) return call(conn.m, "PUT " .. key .. " " .. value) == "OK" end
function driver.backup(conn) call(conn.m, "SAVE"); return read_file("/tmp/backup") end
return driver
