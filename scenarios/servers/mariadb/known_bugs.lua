-- The findings of MariaDB whose causes README.md explains.

local PAGE_BYTES = 16384
local DOUBLEWRITE = { first = 64, last = 191 } -- These pages of ibdata1 are only copies.
-- These pages of ibdata1 are the roots of the lists of tables, columns and indexes.
local DICTIONARY = { first = 8, last = 12 }
local WRITE_BACK = 60 -- Seconds after which the kernel has made a write durable.
local SYNC_TIME = 0.1 -- Ample for one sync of a disk that is not stalled.

---@param run table
---@return { member: string, file: string, offset: integer, time: number }[] pages that InnoDB has found corrupted
local function corrupted_pages(run)
  local pages = {}
  for _, pattern in ipairs { "to corrupted page (%d+) in file %.(%S+)", "read page (%d+) from file '%.([^']+)'" } do
    for _, line in ipairs(run:select("log", pattern, run.finding.member)) do
      local number, file = line.text:match(pattern)
      pages[#pages + 1] = { member = line.machine, file = file, offset = number * PAGE_BYTES, time = line.time }
    end
  end
  return pages
end

---@param run table
---@param loss table
---@return boolean is_checkpointed a recovery shortly before the loss wrote a checkpoint, from which the next one starts
local function follows_checkpoint(run, loss)
  local before
  for _, line in ipairs(run:select("log", "InnoDB: .* LSN=%d+", loss.machine)) do
    local position = tonumber(line.text:match "LSN=(%d+)")
    if line.time > loss.time then return before ~= nil and position > before end
    if line.text:find "Starting crash recovery" and loss.time - line.time < WRITE_BACK then before = position end
  end
  return false
end

---The last power loss took back a whole page of ibdata1, which thus has a valid checksum, although a checkpoint
---had passed it.
---@param run table
---@param is_wanted fun(page: integer): boolean
---@return boolean
local function has_stale_page(run, is_wanted)
  local member = run.finding.member
  local outage = table.remove(run:select("power off", nil, member))
  for _, loss in ipairs(outage and run:select("disk lost", "/ibdata1 ", member) or {}) do
    local is_candidate = loss.time == outage.time and is_wanted(loss.offset // PAGE_BYTES)
    if is_candidate and follows_checkpoint(run, loss) then return true end
  end
  return false
end

---The purge finds its undo log out of order.
---@param run table
---@return boolean
local function is_undo_log_stale(run)
  local failure = run:select("log", "Failing assertion: tail%.trx_no <= last_trx_no", run.finding.member)[1]
  return failure ~= nil
    and has_stale_page(run, function(page) return page < DOUBLEWRITE.first or page > DOUBLEWRITE.last end)
end

---InnoDB no longer knows a table.
---@param run table
---@return boolean
local function is_dictionary_stale(run)
  local failure = run:select("log", "1932 Table '[^']*' doesn't exist in engine")[1]
  return failure ~= nil
    and has_stale_page(run, function(page) return page >= DICTIONARY.first and page <= DICTIONARY.last end)
end

---A power loss tore the very page that InnoDB cannot read, although a checkpoint had passed it.
---@param run table
---@return boolean
local function is_sync_skipped(run)
  for _, page in ipairs(corrupted_pages(run)) do
    for _, loss in ipairs(run:select("disk lost", { offset = page.offset }, page.member)) do
      if loss.time < page.time and loss.text:find(page.file, 1, true) and follows_checkpoint(run, loss) then
        return true
      end
    end
  end
  return false
end

---@param run table
---@param member string
---@param time number
---@return boolean is_interrupted the member died before a sync that began at that time had to end
local function is_sync_interrupted(run, member, time)
  local deadline = time + SYNC_TIME
  for _, event in ipairs(run.events) do
    if event.machine == member and event.time <= deadline then
      if event.fault == "disk stalled" then deadline = math.max(deadline, event.time + event.span + SYNC_TIME) end
      local is_death = event.kind == "crash" or event.kind == "power off" or event.kind == "stopped"
      if is_death and event.time >= time then return true end
    end
  end
  return false
end

---The lost write was never acknowledged. A client read it, and the server died before it could sync its log.
---@param run table
---@return boolean
local function is_read_before_sync(run)
  for _, write in ipairs(run.finding.witness) do
    for _, read in ipairs(write.ok and {} or run.finding.witness) do
      if read.ok and read.value == write.value and read.returned_at > write.sent_at
        and is_sync_interrupted(run, write.member, read.returned_at) then
        return true
      end
    end
  end
  return false
end

return {
  {
    id = "skipped-sync", title = "InnoDB never syncs a page that it writes during another sync of the file",
    reproductions = { "skipped-sync.lua" },
    symptoms = { "assertion: *[ERROR] Aborting", "progress: mN serves no write" },
    consequences = { "progress: *no write has succeeded", "assertion: *InnoDB: Assertion failure in file *purge.cc*" },
    cause = function(run) return is_sync_skipped(run) or is_undo_log_stale(run) or is_dictionary_stale(run) end,
  },
  {
    id = "read-before-sync", title = "A client reads a commit that a crash then undoes",
    reproductions = { "read-before-sync.lua" },
    symptoms = { "history: not linearizable", "isolation: lost-write" },
    consequences = { "isolation: incompatible-order", "isolation: G2-item" },
    cause = is_read_before_sync,
  },
}
