-- The findings of Galera whose causes ../mariadb/README.md explains.

local WRITE_BACK = 60 -- Seconds after which the kernel has made a write durable.
local FLUSH_TIME = 2 -- With the driver's settings, InnoDB flushes its log about once a second.

---@param run table
---@param pattern string
---@return table? line that the finding's member logged just before it ended
local function last_words(run, pattern)
  local line = table.remove(run:select("log", pattern, run.finding.member))
  return line and run.time - line.time < 10 and line or nil
end

---The member rejects its tc.log, and was killed while it started or stopped, after it had last served.
---@param run table
---@return boolean
local function is_header_missing(run)
  local is_serving, is_interrupted = false, false
  for _, event in ipairs(run.events) do
    if event.machine == run.finding.member then
      if event.kind == "crash" or event.kind == "power off" then
        is_serving, is_interrupted = false, is_interrupted or not is_serving
      elseif event.kind == "log" and event.text:find "mariadbd: ready for connections" then
        is_serving, is_interrupted = true, false
      elseif event.kind == "log" and event.text:find "Normal shutdown" then
        is_serving = false
      end
    end
  end
  local rejection = last_words(run, "Bad magic header in tc log") or last_words(run, "Can't init tc log")
  return is_interrupted and rejection ~= nil
end

---The member cannot open one of Galera's tables, whose file a power loss tore soon after a state transfer.
---@param run table
---@return boolean
local function is_transfer_unsynced(run)
  local member = run.finding.member
  local failure = last_words(run, "Wsrep_schema::execute_sql%(%) failed")
  local name = failure and failure.text:match "mysql[./](wsrep_[%w_]+)"
  if not name then return false end
  for _, transfer in ipairs(run:select("log", "rsync SST completed on joiner", member)) do
    for _, loss in ipairs(run:select("disk lost", "/mysql/" .. name .. "%.", member)) do
      if loss.time > transfer.time and loss.time < transfer.time + WRITE_BACK then return true end
    end
  end
  return false
end

---The member that acknowledged the lost write could not recover from a power loss soon after its state transfer.
---@param run table
---@return boolean
local function is_acknowledger_ruined(run)
  local write = run.finding.rule == "lost-write" and run.finding.witness[1]
  if not (write and write.returned_at) then return false end
  local failure = table.remove(run:select("log", "InnoDB: Plugin initialization aborted", write.member))
  for _, transfer in ipairs(failure and run:select("log", "rsync SST completed on joiner", write.member) or {}) do
    for _, outage in ipairs(run:select("power off", nil, write.member)) do
      local is_between = transfer.time < write.returned_at and write.returned_at <= outage.time
      if is_between and outage.time < math.min(transfer.time + WRITE_BACK, failure.time) then return true end
    end
  end
  return false
end

---The member gave up a state transfer, whose donor a fault had taken from it.
---@param run table
---@return boolean
local function is_donor_lost(run)
  local member = run.finding.member
  local choice = table.remove(run:select("log", "%(" .. member .. "%) requested state transfer .* as donor", member))
  if not (choice and last_words(run, "Donor %S+ is no longer in the group")) then return false end
  local donor = choice.text:match "Selected %S+ %((m%d+)%)"
  for _, kind in ipairs { "crash", "power off", "stopped", "pause", "cut", "hold" } do
    for _, fault in ipairs(run:select(kind)) do
      local victim = fault.from or fault.machine
      local is_between_members = not fault.to or fault.to:find "^m%d"
      if fault.time >= choice.time and is_between_members and (victim == donor or victim == member) then return true end
    end
  end
  return false
end

---Every member died before it had to flush the lost write.
---@param run table
---@return boolean
local function is_commit_unflushed(run)
  local acknowledged, is_dead = run.finding.other_returned_at, {}
  if not acknowledged or run:select("log", "^%$ mariadbd .*flush.log.at.trx.commit")[1] then return false end
  for _, event in ipairs(run.events) do
    local is_death = event.kind == "crash" or event.kind == "power off"
    if is_death and event.time >= acknowledged and event.time < acknowledged + FLUSH_TIME then
      is_dead[event.machine] = true
    end
  end
  for _, start in ipairs(run:select("start")) do
    if start.time < acknowledged and not is_dead[start.machine] then return false end
  end
  return true
end

---The member has more writes than the primary component, whose other members have died and lost unflushed commits.
---@param run table
---@return boolean
local function is_ahead_of_primary(run)
  local has_other_died = false
  for _, event in ipairs(run.events) do
    local is_death = event.kind == "crash" or event.kind == "power off"
    if is_death and event.machine ~= run.finding.member then has_other_died = true end
  end
  return has_other_died and last_words(run, "Reversing history: %d+ %-> %d+") ~= nil
end

return {
  {
    id = "reversed-history",
    title = "A member aborts, by design, if a restored primary component lacks its last writes",
    symptoms = { "assertion: *GCS core destructor failed*" },
    cause = is_ahead_of_primary,
  },
  {
    id = "MDEV-38974", title = "Commits that are not flushed are lost when all members fail at once",
    link = "https://jira.mariadb.org/browse/MDEV-38974", breaks = { "several.at-once" },
    symptoms = { "durability: acknowledged write lost" },
    cause = is_commit_unflushed,
  },
  {
    id = "lost-donor", title = "A joining member aborts, by design, if it loses its donor",
    symptoms = { "assertion: *Unrecoverable error happened above*" },
    cause = is_donor_lost,
  },
  {
    id = "unsynced-transfer", title = "A member cannot start after a power loss that follows a state transfer by rsync",
    symptoms = { "assertion: *signal 6 *[at libgalera_smm.so*" },
    consequences = { "assertion: *[ERROR] Aborting", "isolation: lost-write" },
    cause = function(run) return is_transfer_unsynced(run) or is_acknowledger_ruined(run) end,
  },
  {
    id = "tc-log-header", title = "A member cannot start after it died while it created or removed tc.log",
    reproductions = { "tc-log-header.lua" },
    symptoms = { "assertion: *[ERROR] Aborting" },
    consequences = { "assertion: *signal 6 *[at libgalera_smm.so*" },
    cause = is_header_missing,
  },
}
