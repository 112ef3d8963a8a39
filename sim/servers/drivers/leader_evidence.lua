-- SPDX-License-Identifier: Apache-2.0
-- Finds the leader of a server whose driver has neither `leader` nor `status`. The first boot has chosen the evidence:
--
--     replies  Followers refuse a request, so the member that performs one for a client leads.
--     log      The member that last printed certain words leads.
--
-- Neither changes the cluster. A *probe*, a request of Faultline's own, does: it gives a new leader an entry, and
-- commits those of earlier terms. A *search* therefore sends probes only if the evidence is out of date, and something
-- needs the leader: the script, a client's write that followers would refuse, or the final checks. It prefers reads.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local shared = native.shared
local learned, running = shared.learned, shared.running
local evidence = {}

local PROBE_KEY = "faultlineleader"
local REQUESTS = { get = "a read", put = "a write" }
local WAIT_STEP = 0.002
-- In election timeouts: how long a leader may lack a quorum, and the log a leader, before the log is doubted.
local LONELY_ELECTIONS, SILENT_ELECTIONS = 2, 5

local has_log = learned.phrase or shared.announcement

---@type driver.scope? the member that was last seen to begin leading
local leader
---@type driver.scope[] in the order of their announcements
local announcers = {}
local led_at, searched_at, settled_at, pending_count = 0, -math.huge, 0, 0
local fault_count, disturbed_at, healed_at = 0, -math.huge, nil
local has_written = false

-- --- when the evidence is out of date ---

---@return number
local function election() return shared.members[1].election end

---@return number
local function silence_ends_at() return led_at + SILENT_ELECTIONS * election() end

---A deposed leader's late reply also makes it a rival. The final checks ask it again before they count two leaders.
---@type fun(scope: driver.scope): boolean?
local function is_final_rival(scope) return healed_at and scope.is_rival end

---@return boolean
local function has_final_rival()
  if not healed_at then return false end
  for _, scope in pairs(running) do
    if is_final_rival(scope) then return true end
  end
  return false
end

---@return number
local function evidence_expires_at()
  if not learned.probe then
    if has_log then return not leader and #announcers > 1 and silence_ends_at() or math.huge end
    return evidence.has_formed() and math.huge or 0
  end

  if not leader or has_final_rival() then return 0 end
  if has_log and learned.probe == "put" then return (leader.lonely_at or math.huge) + LONELY_ELECTIONS * election() end
  return leader.lonely_at or leader.confirmed_at + election()
end

---@return number
local function search_is_due_at() return math.max(evidence_expires_at(), searched_at + shared.POLL) end

local function publish()
  shared.report_roles(leader)
  native.plan_search(search_is_due_at(), settled_at)
end

-- --- what a member shows ---

---@type fun(scope: driver.scope, sign: string)
local function see_leading(scope, sign)
  if not (scope.accepts and leader) then
    leader, scope.sign, scope.confirmed_at, scope.lonely_at = scope, sign, native.now(), nil
    for _, other in pairs(running) do
      if other ~= scope then other.is_rival, other.sign = false, "has a successor" end
    end
  end
  scope.accepts, scope.is_rival, led_at = true, scope ~= leader, native.now()
  if scope.is_rival then scope.sign = sign end
end

---Leaves out times, terms and names.
---@type fun(line: string): string
function evidence.words_of(line)
  return ((" " .. line:lower():gsub("\27%[[%d;]*m", " "):gsub("%f[%w]%a*%d%w*", " ") .. " "):gsub("%A+", " "))
end

---Returns the member that leads according to this line and the driver's own pattern. A capture names it.
---@type fun(scope: driver.scope, line: string): driver.scope?
function evidence.find_declared(scope, line)
  local announcement = shared.announcement
  if not announcement then return nil end

  local is_valid, found, _, name = pcall(string.find, line, announcement.text, 1, announcement.field == "leads")
  if not is_valid then error(("%s: %s"):format(check.at("leader"), found), 0) end
  if name then return running[network.find_member(name)] end
  return found and scope
end

---@type fun(scope: driver.scope, line: string)
function evidence.see_line(scope, line)
  local announcer, phrase = evidence.find_declared(scope, line), learned.phrase
  if phrase and line:lower():find(learned.keyword, 1, true) and evidence.words_of(line):find(phrase, 1, true) then
    announcer = scope
  end
  if not announcer then return end

  -- A server may announce its election a moment before it serves.
  if announcer ~= leader then settled_at = native.now() + shared.POLL / 2 end
  table.insert(announcers, announcer)
  leader = nil
  see_leading(announcer, "leads, says the log")
  publish()
end

---A timeout shows nothing, since a leader may be cut off. A deposed leader may still answer reads, so only a write, or
---a search that has asked the others too, confirms a leader.
---@param scope driver.scope? of the member that has answered
---@param name string of the request
---@param outcome "accepted"|"refused"|"unlearned"|"redirected"|"unknown"
---@param is_probe? boolean
function evidence.see_reply(scope, name, outcome, is_probe)
  if name == "put" and outcome == "accepted" then has_written = true end
  local is_telling = learned.probe and (name == "put" or name == learned.probe)
  if not (scope and is_telling) or outcome == "unknown" then return end

  if outcome == "accepted" then
    if scope ~= leader and name == "put" and leader and leader.lonely_at then leader = nil end
    see_leading(scope, "accepts " .. REQUESTS[name])
    if name == "put" or is_probe then
      scope.confirmed_at = native.now()
      if native.reaches_quorum(scope.member) then scope.lonely_at = nil end
    end
  else
    scope.accepts, scope.is_rival, scope.sign = false, false, "refuses " .. REQUESTS[name]
    if outcome == "unlearned" then scope.sign = "gives an unlearned reply to " .. REQUESTS[name] end
    scope.redirects = outcome == "redirected"
    if scope == leader then leader = nil end
  end
  publish()
end

---@param scope driver.scope
function evidence.see_end(scope)
  if scope ~= leader then return end
  leader = nil
  publish()
end

---@type fun(task: driver.task, is_ok: boolean, kind: string?): string
function evidence.outcome_of(task, is_ok, kind)
  if is_ok then return "accepted" end
  if task.reply and task.reply.is_redirect then return "redirected" end
  if kind == "timeout" then return "unknown" end
  if task.reply and task.reply.is_unlearned then return "unlearned" end
  return "refused"
end

-- --- the search ---

---Late votes can make the last announcer the leader of an old term. If it has ended, and writes succeed without a new
---announcement, then the one before it still leads.
local function return_to_earlier_announcer()
  while #announcers > 0 and announcers[#announcers].has_ended do table.remove(announcers) end
  if #announcers > 0 then see_leading(announcers[#announcers], "leads, says the log") end
end

---@type fun(task: driver.task, began_at: number)
local function probe(task, began_at)
  local scope, name, former = task.scope, learned.probe or "put", leader
  local value = name == "put" and native.unique_value() or nil
  local answer = shared.ask(task, scope.member, math.max(election(), 1), name, PROBE_KEY, value)
  scope.is_probed = false
  evidence.see_reply(scope, name, evidence.outcome_of(task, answer.is_ok, answer.kind), true)
  if answer.is_ok and not (learned.probe or leader) then return_to_earlier_announcer() end

  if began_at == searched_at then
    pending_count = pending_count - 1
    if pending_count == 0 or answer.is_ok and (name == "put" or leader ~= former) then settled_at = native.now() end
  end
  publish()
end

---@param scope driver.scope
function evidence.send_probe(scope) tasks.spawn(scope, probe, searched_at) end

---A member that began to lead would say so in its log, and need not be written to.
---@type fun(scope: driver.scope): boolean
local function is_worth_probing(scope)
  if not (shared.has_keys and scope.is_ready) or scope.is_probed then return false end
  local would_announce = has_log and learned.probe == "put" and scope ~= announcers[#announcers]
  return not would_announce or is_final_rival(scope) or native.now() >= silence_ends_at()
end

function evidence.search()
  if native.now() >= search_is_due_at() then
    searched_at, pending_count = native.now(), 0
    for id, scope in pairs(running) do
      if is_worth_probing(scope) then
        scope.is_probed, pending_count = true, pending_count + 1
        native.post_probe(id)
      end
    end
    if pending_count > 0 then settled_at = searched_at + shared.POLL / 2 end
  end
  publish()
end

---@return any # whether the leader was confirmed well after the last fault began
local function is_calm()
  return leader and not leader.lonely_at and leader.confirmed_at > disturbed_at + LONELY_ELECTIONS * election()
end

---A follower's refusal leaves a write's outcome unknown, so a client waits for a search.
function evidence.prepare_write()
  if is_calm() then return end
  evidence.search()
  while pending_count > 0 and native.now() < settled_at do tasks.sleep(WAIT_STEP) end
end

---Each ready member calls this regularly.
function evidence.poll()
  local count, has_healed, is_watched = native.describe_search()
  if count ~= fault_count then fault_count, disturbed_at = count, native.now() end
  if leader and not native.reaches_quorum(leader.member) then leader.lonely_at = leader.lonely_at or native.now() end
  if leader and not leader.lonely_at then led_at = native.now() end

  healed_at = healed_at or has_healed and native.now()
  local is_needed_at_end = healed_at and not (leader and leader.confirmed_at >= healed_at) and not is_calm()
  if is_watched or is_needed_at_end or has_final_rival() then evidence.search() else publish() end
end

---@type fun(scope: driver.scope): boolean? nil if the server shows no evidence
function evidence.leads(scope)
  if not (learned.probe or has_log) then return nil end
  return scope == leader or scope.is_rival == true
end

---Local reads succeed before the first election, so without a leader only a write shows that the cluster has formed.
---@return boolean
function evidence.has_formed() return has_written or not learned.latency or #shared.members == 1 end

return evidence
