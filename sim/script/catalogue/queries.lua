-- SPDX-License-Identifier: Apache-2.0
-- The questions that a catalogue's cause can ask about a run.
-- A query reads the run's events, and facts that the simulation has observed: what a disk lost, the stack of a held
-- goroutine, and a member's state at a time. A cause sees the run only up to its finding.
local queries = {}

---@param event table
---@param filter? string|table a pattern for its text, or values of its fields
---@return boolean
local function passes(event, filter)
  if type(filter) ~= "table" then return not filter or event.text:find(filter) ~= nil end
  for field, value in pairs(filter) do
    if event[field] ~= value then return false end
  end
  return true
end

---@type fun(events: table[], filter?: string|table, machine?: string): table[] a new list, which a cause may change
local function filtered(events, filter, machine)
  local found = {}
  for _, event in ipairs(events) do
    if (not machine or event.machine == machine) and passes(event, filter) then found[#found + 1] = event end
  end
  return found
end

---@param filter string|table
---@return string key that only filters with the same result share
local function key_of(filter)
  if type(filter) == "string" then return "text " .. filter end

  local fields = {}
  for field, value in pairs(filter) do
    local text = math.type(value) == "float" and ("%a"):format(value) or tostring(value) -- tostring rounds a time.
    fields[#fields + 1] = ("%q %s %q"):format(field, type(value), text)
  end
  table.sort(fields)
  return table.concat(fields, "\n")
end

---Adds `run:select`, and joins the events of each call.
---@param run table
---@param facts table[] which only queries return
local function add_select(run, facts)
  local by_kind, calls, latest_reply = {}, {}, {}
  for _, event in ipairs(run.events) do
    local list = by_kind[event.kind] or {}
    by_kind[event.kind], list[#list + 1] = list, event
    if event.kind == "receive stream" then
      latest_reply[event.machine] = event
    elseif event.kind == "invoke" then
      calls[event.call] = event
    elseif event.kind == "return" and calls[event.call] then
      local reply = latest_reply[event.machine]
      calls[event.call].reply, event.member = event, reply and reply.time == event.time and reply.from or nil
    end
  end
  for _, fact in ipairs(facts) do
    local list = by_kind[fact.kind] or {}
    by_kind[fact.kind], list[#list + 1] = list, fact
  end

  -- A cause may repeat a filter for each of thousands of events, and a log may have 100,000 lines.
  local by_filter = {}
  function run:select(kind, filter, machine)
    local events = by_kind[kind]
    if not events or not filter then return filtered(events or {}, filter, machine) end

    local key = kind .. "\n" .. key_of(filter)
    by_filter[key] = by_filter[key] or filtered(events, filter)
    return filtered(by_filter[key], nil, machine)
  end
end

---@param run table
---@param kind string
---@param member string
---@param time? number
---@return table? event the last one until that time, unless the member has restarted since
local function state_at(run, kind, member, time)
  local state
  time = time or run.time
  for _, event in ipairs(run:select(kind, nil, member)) do
    if event.time <= time then state = event end
  end

  for _, restart in ipairs(state and run:select("restart", nil, member) or {}) do
    if restart.time >= state.time and restart.time <= time then return nil end
  end
  return state
end

---@param run table
---@param member string
---@param time? number
---@return { index: integer, term: integer, revision: integer, time: number }?
local function applied(run, member, time) return state_at(run, "applied", member, time) end

---@param run table
---@param member string
---@param time? number
---@return { voters: string[], learners: string[], time: number }?
local function configuration(run, member, time)
  local event = state_at(run, "configuration", member, time)
  return event and { voters = event.voter_ids, learners = event.learner_ids, time = event.time }
end

---@param run table
---@param member? string
---@param pattern? string
---@return { machine: string, time: number, path: string, offset: integer?, size: integer? }[] losses by time; a lost
---name has no offset
local function lost(run, member, pattern)
  local losses = {}
  for _, kind in ipairs { "name lost", "disk lost" } do
    for _, event in ipairs(run:select(kind, nil, member)) do
      if (event.path or ""):find(pattern or "") then
        losses[#losses + 1] = {
          machine = event.machine, time = event.time, path = event.path, offset = event.offset, size = event.size,
          order = #losses,
        }
      end
    end
  end

  table.sort(losses, function(a, b) return a.time < b.time or a.time == b.time and a.order < b.order end)
  return losses
end

---@param stack string[]
---@param name string a whole name, or its end after a dot or slash
---@return boolean
local function has_function(stack, name)
  for _, own in ipairs(stack) do
    if own:sub(-#name) == name and (#own == #name or own:sub(-#name - 1):find "^[./]") then return true end
  end
  return false
end

---@param run table
---@param member? string
---@param name? string of a function that must be on the stack
---@return { machine: string, time: number, span: number, stack: string[] }[] holds by time
local function holds(run, member, name)
  local found = {}
  for _, event in ipairs(run.events) do
    if event.stack and (member or event.machine) == event.machine then
      local stack = {}
      for line in event.stack:gmatch "[^\n]+" do stack[#stack + 1] = line end
      if not name or has_function(stack, name) then
        found[#found + 1] = { machine = event.machine, time = event.time, span = event.span, stack = stack }
      end
    end
  end
  return found
end

---@type table<string, function> which need only `events`, `time` and `select`
queries.methods = { applied = applied, configuration = configuration, lost = lost, holds = holds }

---@param run table with its events
---@param facts table[]
function queries.add(run, facts)
  add_select(run, facts)
  for name, method in pairs(queries.methods) do run[name] = method end
end

return queries
