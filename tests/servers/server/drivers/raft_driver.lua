-- Runs raft.py, whose defects --server-args chooses.
local PORT = 7000

local driver = {
  name = "raft", programs = { "./raft.py" }, ready = PORT,
  guarantees = { "history", "durability", "progress", "failover" },
  claims = {
    "minority.progress", "leader.elected", "leader.no-writes", "leader.uncommitted", "majority.no-writes",
    "majority.recovers", "partition.minority-side", "partition.heal", "partition.shapes", "several.at-once",
  },
}

---@type fun(socket: driver.socket, line: string): string
local function call(socket, line)
  local reply = socket:send(line, "\n"):read_line()
  if reply == "MOVED" then redirect() end
  if reply:find("^ERROR") then fail(reply) end
  return reply
end

---@type fun(m: table): table
function driver.start(m) return { "raft.py", m.id, #m.members } end

---@type fun(m: table): driver.socket
function driver.connect(m) return tcp(m, PORT) end

---@type fun(m: table): table
function driver.status(m)
  local leader, term, commit = call(driver.connect(m), "STATUS"):match("(%d+) (%d+) (%d+)")
  return { leader = leader ~= "0" and tonumber(leader) or nil, term = tonumber(term), commit = tonumber(commit) }
end

---@type fun(socket: driver.socket, key: string): string?
function driver.get(socket, key) return call(socket, "GET " .. key):match("^VALUE (.*)") end

---@type fun(socket: driver.socket, key: string, value: string): boolean
function driver.put(socket, key, value) return call(socket, "PUT " .. key .. " " .. value) == "OK" end

return driver
