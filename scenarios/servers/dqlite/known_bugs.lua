-- The findings of dqlite whose causes README.md explains. No program of dqlite tells its version, so no entry has one.

---@type fun(run: table, kind: string, filter: string|table|nil, member: string?): table?
local function last(run, kind, filter, member) return table.remove(run:select(kind, filter, member)) end

---@param events table[]
---@param from number
---@param to number
---@return boolean
local function any_between(events, from, to)
  for _, event in ipairs(events) do
    if event.time >= from and event.time <= to then return true end
  end
  return false
end

---@param run table
---@param put table of the witness
---@return number[] times at which the witness's reads returned its value, in order
local function sightings(run, put)
  local times = {}
  for _, operation in ipairs(run.finding.witness) do
    if operation.action == "get" and operation.value == put.value then times[#times + 1] = operation.returned_at end
  end
  table.sort(times)
  return times
end

---A value was read twice, and the member that wrote it lost the outcome of a statement while that write was open.
---@param run table
---@return boolean
local function is_write_repeated(run)
  for _, put in ipairs(run.finding.witness) do
    local times = sightings(run, put)
    if put.action == "put" and #times >= 2 then
      for _, reason in ipairs { "leadership lost %(10506", "network connection lost", "EOF detected" } do
        local lines = run:select("log", reason, put.member)
        if any_between(lines, put.sent_at, put.ok and put.returned_at or times[#times]) then return true end
      end
    end
  end
  return false
end

---The member dies as the leader, in the old libraft, while its disk fails syncs or within a heartbeat after that.
---@param run table
---@return boolean
local function has_leader_failed_to_write(run)
  local member = run.finding.member
  local role, fault = last(run, "role", nil, member), last(run, "fault", "fails .* of its syncs", member)
  return role ~= nil and role.role_name == "leader" and fault ~= nil and run.time - fault.time < 5
end

---The member had not served since its restart, and another member went down meanwhile.
---@param run table
---@return boolean
local function is_start_disturbed(run)
  local start = last(run, "log", "^%$ dqlite%-demo", run.finding.member)
  for _, kind in ipairs { "crash", "power off", "stopped" } do
    for _, death in ipairs(run:select(kind)) do
      if death.machine ~= run.finding.member and death.time >= start.time then return true end
    end
  end
  return false
end

return {
  {
    id = "repeated-write", title = "go-dqlite repeats a write whose outcome is unknown",
    link = "https://github.com/canonical/dqlite/issues/46", reproductions = { "repeated-write.lua" },
    symptoms = { "history: not linearizable" },
    cause = is_write_repeated,
  },
  {
    id = "failed-append", title = "Before libraft 0.16.0, a leader crashes after a failed disk write",
    link = "https://github.com/canonical/raft/commit/0cac59c", reproductions = { "failed-append.lua" },
    symptoms = { "assertion: *signal 11 [at libraft.so.2.0.0+0xd4d4]" },
    cause = has_leader_failed_to_write,
  },
  {
    id = "demo-start", title = "The demo exits if its first statement fails",
    symptoms = { "assertion: *exit status N after: Error: call exec-sql *" },
    cause = is_start_disturbed,
  },
}
