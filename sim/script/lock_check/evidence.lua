-- SPDX-License-Identifier: Apache-2.0
-- What a finding shows of the time since its fault: the program's lines, the check's own requests, and the program's
-- connections. Each becomes a row of the timeline.
local require = ...
local native = require "native"
local note, now = note, now
local evidence = {}

local FIRST_LINES, LAST_LINES, LINE_BYTES, CONNECTIONS_MAX = 20, 10, 400, 8
local SHORTEST_TEXT = 12 -- Binary data has shorter runs of printable bytes by chance.

---@class check.connection times are nil for never
---@field peer string
---@field port integer
---@field is_established boolean
---@field opened number
---@field sent? number
---@field received? number
---@field control? number when the last control frame of HTTP/2 arrived
---@field size integer of the last data that arrived
---@field tail string its end

---@class check.closed the connections to one machine that have ended
---@field peer string
---@field count integer
---@field answered integer those that had received data
---@field last? check.connection the one that did so last

---@alias check.connections { open: check.connection[], closed: check.closed[] }

---@class check.line it stands for all lines that differ from it only in their numbers
---@field time number
---@field text string
---@field shape string
---@field count integer
---@field last number

---@class check.evidence
---@field lines check.line[]
---@field by_shape table<string, check.line>
---@field dropped integer lines that had no room
---@field actions { time: number, text: string }[]
---@field closed table<string, check.closed> before the fault

---@type fun(run: check.run, app: faultline.application?)
function evidence.begin(run, app)
  run.evidence = { lines = {}, by_shape = {}, dropped = 0, actions = {}, closed = {} }
  if not app then return end
  for _, closed in ipairs(native.connections(app).closed) do run.evidence.closed[closed.peer] = closed end
end

---The check has done something to the store.
---@type fun(run: check.run, text: string)
function evidence.add_action(run, text)
  note(text)
  if run.evidence then table.insert(run.evidence.actions, { time = now(), text = "note: " .. text }) end
end

-- --- lines ---

---Times, counters and identifiers vary between repetitions. The names and addresses of machines must stay apart.
---@type fun(text: string): string
local function shape_of(text)
  local address = text:match "%d+%.%d+%.%d+%.%d+" or ""
  return text:gsub("%f[%w]%x%x%x%x+%f[%W]", "0"):gsub("%f[%w]%d+", "0") .. address
end

---@type fun(run: check.run, text: string)
local function add_row(run, text)
  local record = run.evidence
  if not record then return end
  if #text > LINE_BYTES then text = text:sub(1, LINE_BYTES // 2) .. " … " .. text:sub(-LINE_BYTES // 2) end

  local shape = shape_of(text)
  local line = record.by_shape[shape]
  if not line then
    line = { time = now(), text = text, shape = shape, count = 0 }
    record.lines[#record.lines + 1], record.by_shape[shape] = line, line
  end
  line.count, line.last = line.count + 1, now()

  if #record.lines > FIRST_LINES + LAST_LINES then
    local dropped = table.remove(record.lines, FIRST_LINES + 1)
    record.dropped, record.by_shape[dropped.shape] = record.dropped + dropped.count, nil
  end
end

---@type fun(run: check.run, text: string)
function evidence.add_line(run, text)
  if text:find "%S" then add_row(run, "log: " .. text) end
end

---`detail` is the second result of the function `working`.
---@type fun(run: check.run, detail: any)
function evidence.add_failed_probe(run, detail)
  local text = "fails the probe `working`"
  if detail ~= nil then text = ("%s: %s"):format(text, tostring(detail)) end
  add_row(run, text)
end

---@type fun(record: check.evidence, add: fun(time: number, text: string))
local function describe_lines(record, add)
  for place, line in ipairs(record.lines) do
    if place == FIRST_LINES + 1 and record.dropped > 0 then
      add(line.time, ("%d more lines are not shown; replay -v has them"):format(record.dropped))
    end

    local text = line.text
    if line.count > 1 then text = ("%s (%d times, last at %.3fs)"):format(text, line.count, line.last) end
    add(line.time, text)
  end
end

-- --- connections ---

---@type fun(connection: check.connection): string
local function describe_data(connection)
  local text = ("%d bytes at %.3fs"):format(connection.size, connection.received)
  local tail = connection.tail:gsub("%s+", " "):match "^ ?(.-) ?$"
  if tail:find "[^ -~]" then
    local runs = {}
    for run in tail:gmatch "[ -~]+" do
      if #run >= SHORTEST_TEXT then runs[#runs + 1] = run end
    end
    tail = table.concat(runs, "…")
  end

  if tail == "" then return text end
  if #tail < connection.size - #"\r\n" then tail = "…" .. tail end
  return text .. ": " .. tail
end

---@type fun(connection: check.connection): string
local function describe_open(connection)
  local where = ("%s:%d"):format(connection.peer, connection.port)
  if not connection.is_established then return ("is connecting to %s since %.3fs"):format(where, connection.opened) end

  local parts = { ("is connected to %s since %.3fs"):format(where, connection.opened), "has sent nothing" }
  if connection.sent then parts[2] = ("last sent at %.3fs"):format(connection.sent) end
  if (connection.control or 0) > (connection.received or 0) + 1 then
    parts[#parts + 1] = ("last ping or other control frame at %.3fs"):format(connection.control)
  end
  if connection.received then
    parts[#parts + 1] = "last received " .. describe_data(connection)
  else
    parts[#parts + 1] = "has received no data"
  end
  return table.concat(parts, "; ")
end

---@type fun(closed: check.closed, before: check.closed): string
local function describe_closed(closed, before)
  local count, answered = closed.count - before.count, closed.answered - before.answered
  local text = ("connections to %s that ended since the fault: %d"):format(closed.peer, count)
  if answered == 0 then return text .. ", all without a reply" end
  if answered < count then text = ("%s, %d of them without a reply"):format(text, count - answered) end
  return text .. "; last received " .. describe_data(closed.last)
end

---@type fun(record: check.evidence?, app: faultline.application, add: fun(time: number, text: string))
local function describe_connections(record, app, add)
  local connections = native.connections(app)
  for _, closed in ipairs(connections.closed) do
    local before = record and (record.closed[closed.peer] or { count = 0, answered = 0 })
    if before and closed.count > before.count then add(now(), describe_closed(closed, before)) end
  end

  local open = connections.open
  for place = 1, math.min(#open, CONNECTIONS_MAX) do add(now(), describe_open(open[place])) end
  if #open > CONNECTIONS_MAX then add(now(), ("has %d more connections"):format(#open - CONNECTIONS_MAX)) end
  if #open == 0 then add(now(), "has no connection to another machine") end
end

---Returns the rows as a finding's `lines`, in which the latest comes first.
---@type fun(run: check.run, app: faultline.application): table[]
function evidence.collect(run, app)
  local rows, record = {}, run.evidence
  ---@type fun(time: number, text: string)
  local function add(time, text) table.insert(rows, 1, { app, time, text }) end

  if record then
    for _, action in ipairs(record.actions) do table.insert(rows, 1, { false, action.time, action.text }) end
    describe_lines(record, add)
  end
  describe_connections(record, app, add)
  return rows
end

return evidence
