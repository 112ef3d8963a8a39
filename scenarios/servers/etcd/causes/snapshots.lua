-- Conditions for bugs in snapshots and the WAL.
local evidence = require "causes.evidence"

local last, started, logged = evidence.last, evidence.started, evidence.logged
local subject = evidence.subject

local causes = {}

local APPLYING, APPLIED = "applying snapshot", { '"applied snapshot"', "finished applying incoming snapshot" }

---@param run table
---@param member string
---@param since number
---@return number time at which the member next completed the installation of a snapshot
local function installed(run, member, since)
  for _, pattern in ipairs(APPLIED) do
    for _, line in ipairs(run:select("log", pattern, member)) do
      if line.time >= since then return line.time end
    end
  end
  return math.huge
end

---@param run table
---@param member? string
---@return number? time at which a defragmentation replaced the database of a snapshot that was being installed
local function overwritten(run, member)
  for _, finish in ipairs(member and run:select("log", "finished defragment", member) or {}) do
    local start = last(run:select("log", "starting[%a ]* defragment", member), finish.time)
    local snapshot = last(run:select("log", APPLYING, member), finish.time)
    if start and snapshot and snapshot.time >= started(run, member, finish.time)
      and start.time <= installed(run, member, snapshot.time) then
      return finish.time
    end
  end
end

-- The member runs on the right database until it restarts, but it reads the wrong file when it sends a snapshot.
function causes.defragmentation_during_snapshot(run)
  local time = overwritten(run, subject(run))
  if time and started(run, subject(run)) > time then return true end
  local transfer = run.signature:find "bbolt" and last(run:select("receive", "MsgSnap from", run.machine))
  time = transfer and overwritten(run, transfer.from)
  return time and time < transfer.time and transfer.time >= started(run, run.machine)
end

-- The member deleted the file as obsolete, and then looked for it. 3.4 does not log the name that it looks for.
function causes.two_snapshots(run)
  local missing = logged(run, run.machine, "failed to find %[SNAPSHOT%-INDEX%]")
  local file = missing and missing.text:match "%x+%.snap%.db"
  if file then return run:select("log", "found orphaned.*" .. file, run.machine)[1] end
  local applying, deletion = logged(run, run.machine, APPLYING), logged(run, run.machine, "found orphaned")
  return applying and deletion and deletion.time >= applying.time
end

-- Raft accepted the snapshot, and the power failed before the member had moved its file into place.
function causes.lost_snapshot_file(run)
  local accepted = last(run:select("log", "restored snapshot %[index", run.machine))
  local loss = last(run:select("power off", nil, run.machine))
  return accepted and loss and loss.time >= accepted.time
    and started(run, run.machine, loss.time - 1e-9) <= accepted.time
    and installed(run, run.machine, accepted.time) > loss.time and not causes.two_snapshots(run)
end

-- The member saved a snapshot of its own after it had accepted a newer one, and restarted from the older.
function causes.snapshots_out_of_order(run)
  local start = logged(run, run.machine, "constructed a snapshot from WAL record")
  local index = start and tonumber(start.text:match '"snapshot%-index":(%d+)')
  local own = index and last(run:select("log", 'saved snapshot.*"snapshot%-index":' .. index .. "%D", run.machine))
  local accepted = own and last(run:select("log", "restored snapshot %[index", run.machine), own.time)
  return accepted and tonumber(accepted.text:match "restored snapshot %[index: (%d+)") > index
end

-- After a restart, the log ends in entries of a term that the member had truncated below its commit index.
function causes.truncated_entries_return(run)
  for _, start in ipairs(run:select("log", "newRaft")) do
    local commit, index, term = start.text:match "commit: (%d+),.*lastindex: (%d+), lastterm: (%d+)"
    local pattern = term and "found conflict at index (%d+) %[existing term: " .. term .. ","
    local conflict = pattern and last(run:select("log", pattern, start.machine), start.time)
    if conflict and tonumber(conflict.text:match(pattern)) <= tonumber(commit)
      and tonumber(commit) < tonumber(index) then
      return true
    end
  end
end

return causes
