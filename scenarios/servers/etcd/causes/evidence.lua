-- Questions about a failed run that several conditions ask.

---@param events table[]
---@param time? number
---@return table? event the last one, or the last one until that time
local function last(events, time)
  for i = #events, 1, -1 do
    if not time or events[i].time <= time then return events[i] end
  end
end

---@param run table
---@param member string
---@param time? number
---@return number time of the start of the member's process
local function started(run, member, time)
  return (last(run:select("restart", nil, member), time) or { time = 0 }).time
end

---@param run table
---@param member? string
---@param pattern string
---@return table? line the last one of the member's current process
local function logged(run, member, pattern)
  local line = member and last(run:select("log", pattern, member))
  return line and line.time >= started(run, member) and line or nil
end

---@param run table
---@param pattern string
---@return boolean
local function is_in_stack(run, pattern)
  local panic, frame = logged(run, run.machine, "^panic: "), logged(run, run.machine, "^[%w./]*etcd.*" .. pattern)
  return panic ~= nil and frame ~= nil and frame.time >= panic.time
end

---@param run table
---@return string? member the first that the failure names
local function subject(run) return run.sentence:match "%f[%w]m%d+%f[%W]" end

---@param run table
---@param member? string
---@return boolean
local function names(run, member) return member ~= nil and run.sentence:find("%f[%w]" .. member .. "%f[%W]") ~= nil end

---@param op table
---@return boolean
local function is_write(op) return op.kind == "put" or op.kind == "delete" end

---@param run table
---@param member string
---@param time number
---@return table? election its latest, if that was in the current process and a later term has a leader
local function lost_election(run, member, time)
  local own = last(run:select("role", "^leads", member), time)
  if not own or own.time < started(run, member, time) then return end
  for _, other in ipairs(run:select("role", "^leads")) do
    if other.time <= time and other.term > own.term then return own end
  end
end

---@param run table
---@param member? string
---@param time number
---@return string? leader the member or the one that it follows, if that still leads despite a successor
local function stale_leader(run, member, time)
  local role = member and last(run:select("role", nil, member), time)
  local leader = role and (role.text:find "^leads" and member or role.text:match "led by (m%d+)")
  local election = leader and lost_election(run, leader, time)
  return election and election == last(run:select("role", nil, leader), time) and leader or nil
end

return {
  last = last, started = started, logged = logged, is_in_stack = is_in_stack,
  subject = subject, names = names, is_write = is_write, lost_election = lost_election, stale_leader = stale_leader,
}
