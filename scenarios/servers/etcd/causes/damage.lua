-- Builds what a cause returns as damaged. Damage begins with one member or object, and widens only if the run shows
-- that it has spread, for example through a snapshot that the member sent.
local evidence = require "causes.evidence"

local damage = {}

-- In every version, and with either logger.
local MISMATCHES = {
  "found different hash values", "hashes must match", "hash %d+.* hash %d+", "hash mismatch", "mismatched hashes",
  "failed compaction hash check", "from follower must be less", "from member %x+, expected at most",
}

---@param since number
---@return table
function damage.cluster(since) return { cluster = true, since = since } end

---@param run table
---@return table damage the finding's member, until it restarts
function damage.process(run) return { member = run.finding.member, since = run.time, until_restart = true } end

---@param run table
---@param since number
---@return table? line the first from then on in which a corruption check finds a difference
function damage.first_mismatch(run, since)
  local earliest
  for _, pattern in ipairs(MISMATCHES) do
    local line = evidence.first(run:select("log", pattern), since)
    if line and not (earliest and earliest.time <= line.time) then earliest = line end
  end
  return earliest
end

---A member passes a wrong store on with each snapshot, and a corruption check that notices it stops the whole cluster.
---@param run table
---@param wrong_since fun(run: table, member: string): number? when that member began to run on a wrong store
---@return table[] damages
function damage.stores(run, wrong_since)
  local damages = {}
  for _, member in ipairs(evidence.members(run)) do
    local since = wrong_since(run, member)
    if since and not evidence.is_tampered(run, nil, since) then
      -- The snapshot that has brought a wrong store is installed after `since` too, so only a later one repairs it.
      local next_transfer = evidence.first(run:select("receive", { message_name = "MsgSnap" }, member), since + 1e-9)
      local repair = next_transfer and evidence.first(run:select("log", evidence.INSTALLED, member), next_transfer.time)
      local wipe = evidence.first(run:select("wipe", nil, member), since)
      local ended = math.min(repair and repair.time or math.huge, wipe and wipe.time or math.huge)
      if ended > run.time then damages[#damages + 1] = { member = member, since = since } end

      for _, transfer in ipairs(run:select("receive", { message_name = "MsgSnap", from = member })) do
        if transfer.time >= since and transfer.time < ended then
          damages[#damages + 1] = { member = transfer.machine, since = transfer.time }
        end
      end

      local mismatch = damage.first_mismatch(run, since)
      if mismatch and mismatch.time < ended then damages[#damages + 1] = damage.cluster(mismatch.time) end
    end
  end
  return damages
end

-- For the next bugs, the finding is itself the observation of the defect, and a condition tells it from other bugs.

---@param condition fun(run: table): any
---@return fun(run: table): table? cause of a crash that leaves the member's data intact
function damage.crash(condition)
  return function(run) return run.has_symptom and condition(run) and damage.process(run) or nil end
end

---@param condition fun(run: table): any
---@return fun(run: table): table? cause of a wrong message on one watch
function damage.watch(condition)
  return function(run)
    local finding = run.finding
    if not (finding.watch and finding.client and condition(run)) then return nil end
    return { watch = finding.watch, client = finding.client, since = finding.sent_at }
  end
end

return damage
