-- The bugs of hashicorp/raft whose causes README.md explains. Antithesis published all five.
local ISSUES = "https://github.com/hashicorp/raft/issues/"
local BEHIND = { "progress: mN does not catch up*", "progress: * the members have not converged" }
local STALLED = { "progress: mN serves no write while a minority is cut off", "progress: mN serves no write" }
local SIGNS_OF_LAG = { "failed to get .*log not found", "failed to open snapshot", "Installed remote snapshot" }
local NEEDS_QUORUM = { turn = true, serve = true, lead = true } -- Steps of the audit.
local REPEATS_MIN, RECENT = 3, 45 -- A leader's backoff reaches 10 s.
local DORMANT_MAX = 240 -- A lost write may show only in the final reads.

---@type fun(run: table, pattern: string, machine: string?): boolean
local function keeps_logging(run, pattern, machine)
  local lines = run:select("log", pattern, machine)
  return #lines >= REPEATS_MIN and run.time - lines[#lines - REPEATS_MIN + 1].time <= RECENT
end

---A quorum that stalls is reported at its leader, although a follower is the one that cannot catch up.
---@type fun(run: table): string
local function lagging_member(run)
  if not NEEDS_QUORUM[run.finding.step] then return run.finding.member end
  local last
  for _, pattern in ipairs(SIGNS_OF_LAG) do
    for _, line in ipairs(run:select("log", pattern)) do
      if line.machine ~= run.finding.member and not (last and last.time > line.time) then last = line end
    end
  end
  return last and last.machine or run.finding.member
end

---@type fun(run: table): boolean
local function installs_snapshots(run) return keeps_logging(run, "Installed remote snapshot", lagging_member(run)) end

---The member rejected an append at the index of its own snapshot. The leader has since gone back to an older snapshot,
---which the member deletes on arrival, because it retains only the newest ones.
---@type fun(run: table): boolean
local function deletes_older_snapshots(run)
  local member = lagging_member(run)
  local own = table.remove(run:select("log", "snapshot complete up to: index=%d", member))
  if not (own and keeps_logging(run, "failed to open snapshot.*no such file", member)) then return false end

  local rejection = "previous%-index=" .. own.text:match "index=(%d+)" .. " .*log not found"
  return #run:select("log", rejection, member) > 0
end

---@type fun(run: table): boolean
local function misses_compacted_entry(run)
  if deletes_older_snapshots(run) then return true end
  return keeps_logging(run, "failed to get .*log not found", lagging_member(run)) and not installs_snapshots(run)
end

---@type fun(run: table): boolean
local function refuses_for_transfer(run)
  return keeps_logging(run, "put on " .. run.finding.member .. ": leadership transfer in progress")
end

---A goroutine was held in the library, while another member began to lead. A hold elsewhere delays no main loop.
---@type fun(run: table): boolean?
local function slept_through_election(run)
  for _, hold in ipairs(run:holds(run.finding.member)) do
    local is_in_library = table.concat(hold.stack, " "):find "%(%*Raft%)%."
    for _, role in ipairs(is_in_library and run:select("role", { role_name = "leader" }) or {}) do
      local is_during = role.time > hold.time and role.time < hold.time + hold.span
      if is_during and role.machine ~= hold.machine then return true end
    end
  end
end

---The member had just begun to campaign, and then followed a leader without a restart. Only that leader's heartbeat
---writes a term beside the main loop.
---@type fun(run: table): boolean
local function campaigned_during_heartbeat(run)
  local campaign = table.remove(run:select("log", "entering candidate state", run.machine))
  local retreat = table.remove(run:select("log", "entering follower state", run.machine))
  local restart = table.remove(run:select("restart", nil, run.machine))
  if not campaign or run.time - campaign.time > 1 or restart and restart.time > campaign.time then return false end
  return retreat ~= nil and retreat.time >= campaign.time
end

---@type fun(run: table): boolean?
local function raced_with_heartbeat(run)
  if run.finding.checker == "vote" and campaigned_during_heartbeat(run) then return true end
  return slept_through_election(run)
end

---A member died as a candidate. After its restart, it took another member's request of that term for one that it had
---already granted.
---@type fun(run: table): boolean
local function repeated_unfinished_vote(run)
  for _, line in ipairs(run:select("log", "duplicate requestVote for same term")) do
    local term, restart = tonumber(line.text:match "term=(%d+)"), nil
    for _, event in ipairs(run:select("restart", nil, line.machine)) do
      if event.time < line.time then restart = event end
    end

    local own = run:select("log", "entering candidate state.*term=" .. term .. "%f[%D]", line.machine)[1]
    local has_died_as_candidate = own and restart and own.time < restart.time
    for _, grant in ipairs(run:select("log", "duplicate requestVote from", line.machine)) do
      local is_same_request = math.abs(grant.time - line.time) < 0.1
      if has_died_as_candidate and is_same_request and run.time - grant.time < DORMANT_MAX then return true end
    end
  end
  return false
end

---While its syncs failed, one process of the member tried twice to store entries, and it ended in a power loss.
---@type fun(run: table): boolean
local function wrote_after_failed_sync(run)
  local fails_syncs, failure_count = false, 0
  for _, event in ipairs(run.events) do
    local kind = event.machine == run.finding.member and event.kind
    if kind == "fault" then
      fails_syncs = event.text:find "fails .* of its syncs" ~= nil
    elseif kind == "log" and fails_syncs and event.text:find "failed to %a+.* logs.*input/output error" then
      failure_count = failure_count + 1
    elseif kind == "power off" and failure_count >= 2 then
      return true
    elseif kind == "restart" then
      failure_count = 0
    end
  end
  return false
end

return {
  {
    id = "#695", title = "A heartbeat changes the term beside the main loop, and replicas diverge",
    link = ISSUES .. "695", symptoms = { "store: members disagree", "vote: term fell" },
    cause = raced_with_heartbeat, reproductions = { "695-diverging-copy.lua" },
  },
  {
    id = "#696", title = "After an interrupted transfer, a member refuses all writes whenever it leads",
    link = ISSUES .. "696", symptoms = { "progress: mN commits nothing as the leader" },
    consequences = { "progress: mN serves no write*" },
    cause = refuses_for_transfer, reproductions = { "696-stuck-transfer.lua" },
  },
  {
    id = "#697", title = "A member with a stale tail installs the same snapshot for ever", link = ISSUES .. "697",
    symptoms = BEHIND, consequences = STALLED, cause = installs_snapshots, reproductions = { "697-snapshot-loop.lua" },
  },
  {
    id = "#746", title = "A crash in the middle of a vote lets a stale member win, and a write is lost",
    link = ISSUES .. "746", symptoms = { "durability: acknowledged write lost" },
    consequences = { "history: *", "store: members disagree*", "expect: *is elected without the last write*" },
    cause = repeated_unfinished_vote, reproductions = { "746-torn-vote.lua" },
  },
  {
    id = "own-snapshot", title = "A member that has compacted the last shared entry rejects every append",
    link = "README.md#findings", symptoms = BEHIND, consequences = STALLED, cause = misses_compacted_entry,
    reproductions = { "own-snapshot.lua" },
  },
  {
    id = "failed-sync", title = "A member keeps writing after a failed sync, and loses entries with the power",
    link = "README.md#failed-syncs", symptoms = { "assertion: *panic: log not found [at raft.NewRaft]" },
    cause = wrote_after_failed_sync,
  },
}
