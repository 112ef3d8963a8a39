-- SPDX-License-Identifier: Apache-2.0
-- Finds the leader of a server whose driver has neither `leader` nor `status`. The trial boot has chosen the evidence:
--
--     probe    Followers refuse a request, so the member that performs it leads. A read is the better probe, because a
--              write would commit the entries of earlier terms.
--     log      The member that last printed certain words leads.
local shared = ...
local native, learned = shared.native, shared.learned
local evidence = {}

local PROBE_KEY = "faultlineleader"
local SILENT_ELECTIONS = 5

---@type driver.scope[] in the order of their announcements
local announcers = {}
local led_at, has_written = 0, false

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
  if not is_valid then error(("%s: %s"):format(shared.check.at("leader"), found), 0) end
  if name then return shared.running[shared.network.find_member(name)] end
  return found and scope
end

---@type fun(scope: driver.scope, line: string)
function evidence.see_line(scope, line)
  local leader, phrase = evidence.find_declared(scope, line), learned.phrase
  if phrase and line:lower():find(learned.keyword, 1, true) and evidence.words_of(line):find(phrase, 1, true) then
    leader = scope
  end
  if not leader then return end
  table.insert(announcers, leader)
  leader.accepts, leader.accepted_at = true, native.now()
end

---A client's request saves a probe, or calls for one.
---@type fun(scope: driver.scope?, name: string, is_ok: boolean)
function evidence.see_request(scope, name, is_ok)
  if not (scope and scope.accepts and (name == "put" or name == learned.probe)) then return end
  scope.accepted_at = is_ok and native.now() or nil
end

---@type fun(task: driver.task, m: table, name: string): driver.answer
local function probe(task, m, name)
  return shared.ask(task, m.id, math.max(m.election, 1), name, PROBE_KEY, name == "put" and "x" or nil)
end

---@type fun(task: driver.task, m: table, newest: integer): boolean
local function leads_by_probe(task, m, newest)
  local scope = task.scope
  local is_unrivalled = newest == m.id or newest == 0
  if is_unrivalled and scope.accepted_at and native.now() < scope.accepted_at + m.election then return true end

  local answer = probe(task, m, learned.probe)
  scope.accepted_at = answer.is_ok and native.now() or nil
  if answer.kind == "timeout" then return shared.newest_leader(scope.cluster) == m.id end -- A leader may be cut off.
  scope.accepts, scope.redirects = answer.is_ok, answer.reply and answer.reply.is_redirect
  return answer.is_ok
end

---Late votes can make the last announcer the leader of an old term. If it has ended, and writes succeed without a new
---announcement, then the one before it still leads.
---@type fun(task: driver.task, m: table, newest: integer): boolean
local function leads_by_log(task, m, newest)
  if newest ~= 0 then led_at = native.now() end
  local is_silent = #announcers > 1 and native.now() > led_at + SILENT_ELECTIONS * m.election
  if is_silent and probe(task, m, "put").is_ok then
    while #announcers > 0 and announcers[#announcers].has_ended do table.remove(announcers) end
  end
  return announcers[#announcers] == task.scope
end

---@param task driver.task
---@param m table
---@param newest integer the member that most recently began to lead, or 0
---@return boolean? leads nil if the server shows no evidence
function evidence.leads(task, m, newest)
  if learned.probe then return leads_by_probe(task, m, newest) end
  if learned.phrase or shared.announcement then return leads_by_log(task, m, newest) end
end

---Local reads succeed before the first election, so without a leader only a write shows that the cluster has formed.
---@type fun(task: driver.task, m: table): boolean
function evidence.has_formed(task, m)
  if not has_written and probe(task, m, "put").is_ok then has_written = true end
  return has_written
end

return evidence
