-- Questions about a failed run that several conditions ask.
local evidence = {}

-- Some bugs show only at the next request to the member. A finding that comes later than this stays new.
evidence.DORMANT_MAX = 60

-- Filters for log lines that Faultline has parsed, in the format of any version.
evidence.CONFIGURATION = { reports = "configuration" }
evidence.RECOVERY = { reports = "recovery" }
evidence.INSTALLED = { reports = "installed snapshot" }

---@param events table[]
---@param time? number
---@return table? event the last one, or the last one until that time
function evidence.last(events, time)
  for i = #events, 1, -1 do
    if not time or events[i].time <= time then return events[i] end
  end
end

---@param events table[]
---@param time number
---@return table? event the first one from that time on
function evidence.first(events, time)
  for _, event in ipairs(events) do
    if event.time >= time then return event end
  end
end

local last, first = evidence.last, evidence.first

---@param run table
---@return string[] members that have started
function evidence.members(run)
  local members, is_listed = {}, {}
  for _, start in ipairs(run:select("start")) do
    if start.machine:find "^m" and not is_listed[start.machine] then
      members[#members + 1], is_listed[start.machine] = start.machine, true
    end
  end
  return members
end

---@param run table
---@param member string
---@param time? number
---@return number time of the start of the member's process
function evidence.started(run, member, time)
  return (last(run:select("restart", nil, member), time) or { time = 0 }).time
end

---@param run table
---@param member? string
---@param filter string|table as for run:select
---@return table? line the last one of the member's current process
function evidence.logged(run, member, filter)
  local line = member and last(run:select("log", filter, member))
  return line and line.time >= evidence.started(run, member) and line or nil
end

---@param run table
---@param pattern string
---@return boolean is_in_stack of the panic that the finding reports
function evidence.is_in_stack(run, pattern)
  local panic = evidence.logged(run, run.finding.member, "^panic: ")
  local frame = evidence.logged(run, run.finding.member, "^[%w./]*etcd.*" .. pattern)
  return panic ~= nil and frame ~= nil and frame.time >= panic.time and evidence.is_recent(run, panic, 1)
end

---@param run table
---@param member string
---@return { from: number, to: number }[] periods in which it was paused, held, or waiting for its disk; in order
function evidence.stalls(run, member)
  local periods = {}
  for _, pause in ipairs(run:select("pause", nil, member)) do
    local to = math.huge
    for _, kind in ipairs { "resume", "restart" } do
      to = math.min(to, (first(run:select(kind, nil, member), pause.time) or { time = to }).time)
    end
    periods[#periods + 1] = { from = pause.time, to = to }
  end
  for _, kind in ipairs { "fault", "note", "disk done" } do
    for _, event in ipairs(run:select(kind, nil, member)) do
      if event.span then
        local from = kind == "disk done" and event.time - event.span or event.time
        periods[#periods + 1] = { from = from, to = from + event.span }
      end
    end
  end
  table.sort(periods, function(a, b) return a.from < b.from or a.from == b.from and a.to < b.to end)
  return periods
end

---@param run table
---@param member string
---@param from number
---@param to number
---@return number seconds of that period in which no stall kept the member from running
function evidence.running_time(run, member, from, to)
  local total = 0
  for _, stall in ipairs(evidence.stalls(run, member)) do
    total = total + math.max(0, math.min(stall.from, to) - from)
    from = math.max(from, stall.to)
  end
  return total + math.max(0, to - from)
end

---@param run table
---@param event? table
---@param seconds number
---@return boolean is_recent the event's machine has run for at most that long between it and the finding
function evidence.is_recent(run, event, seconds)
  return event ~= nil and evidence.running_time(run, event.machine, event.time, run.time) <= seconds
end

---@param op table
---@return boolean
function evidence.is_write(op) return op.kind == "put" or op.kind == "delete" end

---@param range { key: string, range_end: string? } as in etcd: without an end, one key; with the end "\0", no bound
---@param key string
---@return boolean
function evidence.covers(range, key)
  local range_end = range.range_end or ""
  if range_end == "" then return key == range.key end
  return key >= range.key and (range_end == "\0" or key < range_end)
end

---@param run table
---@return table? call the one whose reply the finding is about
function evidence.failed_call(run)
  local finding = run.finding
  local call = finding.client and finding.sent_at and last(run:select("invoke", nil, finding.client), finding.sent_at)
  return call and (not call.reply or call.reply.time >= finding.sent_at) and call or nil
end

---A put that the checkers accepted shows that its member had the newest revision.
---@param run table
---@param since number
---@return table[] replies to those that were sent from that time on
function evidence.accepted_puts(run, since)
  local replies = {}
  for _, call in ipairs(run:select("invoke", { request_name = "Kv" })) do
    local op, reply = call.operations and call.operations[1], call.reply
    if call.time >= since and op and op.kind == "put" and op.branch == "" and reply and reply.status_name == "ok"
      and reply.time < run.time and reply.member then
      replies[#replies + 1] = { member = reply.member, sent_at = call.time, time = reply.time }
    end
  end
  return replies
end

---@param run table
---@param member? string nil for any
---@param since number
---@return boolean is_tampered the scenario has replaced or damaged its data, which explains a loss without any bug
function evidence.is_tampered(run, member, since)
  local lost_disk = run.finding.lost_disk
  if lost_disk and not run:select("wipe", nil, lost_disk)[1] then return true end -- It ignored syncs.
  for _, event in ipairs(run:select("fault", nil, member)) do
    local fault = event.fault or ""
    if event.time >= since and (fault == "directory put back" or fault:find "^bits") then return true end
  end
  return false
end

---@param run table
---@param since number time from which the member had a wrong store
---@param member? string nil for the finding's
---@return boolean is_first_sign nothing since has shown that store to be right, or damaged it otherwise
function evidence.is_first_sign(run, since, member)
  member = member or run.finding.member
  for _, reply in ipairs(evidence.accepted_puts(run, since)) do
    if reply.member == member then return false end
  end
  return run.time - since <= evidence.DORMANT_MAX and not evidence.is_tampered(run, member, since)
end

---@param finding table
---@return integer? count of the revisions that the member lacked, if the finding is about that
function evidence.revisions_behind(finding)
  local found = finding.revision or finding.requested_revision
  return finding.expected_revision and found and finding.expected_revision - found
end

return evidence
