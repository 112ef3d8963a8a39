-- SPDX-License-Identifier: Apache-2.0
-- The first boot, which learns what a driver leaves out. It runs once per command, with the same seed, as a client.
--
--     1. Find a member that stores a value and returns it.
--     2. Learn the shapes of that member's replies, and then what the others do with requests.
--     3. Cut members off until writes stop. That shows the election time, and what a new leader prints.
--     4. Stop all members, which shows their status after SIGTERM, and restart them.
--
-- A needless election may fall into any step, so a step that goes wrong is repeated with the new leader.
-- A driver of functions that needs no evidence of its leader has only the first step and the stop.
--
-- No guarantee depends on the result. A server may break in steps 3 and 4, so what is known is saved after each step.
-- A broken guarantee becomes a finding when a run repeats this boot; first_boot.c says when one does.
local require = ...
local native = require "native"
local network = require "drivers.network"
local replies = require "drivers.replies"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local report = require "drivers.first_boot_report"
local requests = require "drivers.first_boot_requests"
local shared = native.shared
local driver = shared.driver
local learned, members = shared.learned, shared.members
local get, put, await_value = requests.get, requests.put, requests.await_value
local first_boot = {}

local PATIENCE, STOP_PATIENCE, SETTLING = 60, 15, 2
local ELECTION_TURNS, WRITES_PER_TURN = 5, 3
local ATTEMPTS_MAX = 5 -- The attempts at one step.
-- No size is near 64 KiB: a server with datagrams would take one such value, but could send no two together.
local VALUE_SIZES = { 110, 900, 7000, 250000 }
-- Only lines with such a word are candidates. Who has printed them, and when, decides.
local LEADER_WORDS = { "leader", "elected", "won", "primary", "master" }

---@type { member: integer, words: string }[]
local lines = {}
---@type table<integer, driver.answer> the last one to each member before any was stored
local early_writes = {}
local has_lost_member, has_announcement = false, false
local has_lease_templates = shared.is_template.grant or shared.is_template.put_with_lease
local repetition_count = 0 -- Each repeated step may stand for an election.

---@type fun(scope: driver.scope, line: string)
function first_boot.see_line(scope, line)
  if require("drivers.leader_evidence").find_declared(scope, line) then has_announcement = true end
  for _, keyword in ipairs(LEADER_WORDS) do
    if line:lower():find(keyword, 1, true) then
      return table.insert(lines, { member = scope.member, words = require("drivers.leader_evidence").words_of(line) })
    end
  end
end

---@param scope driver.scope
function first_boot.see_end(scope) has_lost_member = has_lost_member or not scope.is_session end

---@return integer seconds after which a wait for the cluster ends; a driver may declare slow elections
local function patience() return math.max(PATIENCE, math.ceil(10 * members[1].election)) end

---@type fun(wanted: string): boolean
local function guarantees(wanted)
  for _, name in ipairs(driver.guarantees) do
    if name == wanted then return true end
  end
  return false
end

---@type fun(rule: string, detail: string, member: integer, checker: string, answers: driver.answer[]?)
local function report_flaw(rule, detail, member, checker, answers)
  learned.flaw = learned.flaw or rule
  native.report_flaw(rule, detail, member, checker, report.rows(answers or {}))
end

---Ends a step. A member that never shows a write may use the reply for an absent key as its refusal.
local function check_step()
  local miss = requests.miss
  if miss and shared.is_short and guarantees("history") and not (learned.stranger or learned.flaw) then
    report_flaw("a read missed a write in the first boot", report.miss(miss.write, miss.read), miss.read.member,
      "history", { miss.read, miss.write })
  end
  if has_lost_member then learned.flaw = learned.flaw or "a member exited" end
end

-- --- steps 1 and 2 ---

---@param id integer
---@param within number
---@return boolean is_stored
---@return driver.answer write
---@return driver.answer? read
function first_boot.try_member(id, within)
  local write = put(id, nil, math.min(1 + 4 * within, requests.TIMEOUT))
  if not requests.may_have_stored(write) then return false, write end
  local is_seen, read = await_value(id, write, within)
  return is_seen, write, read
end

---@return string? problem
local function await_ready()
  local deadline = native.now() + patience()
  for id in ipairs(members) do
    while not (shared.running[id] and shared.running[id].is_ready) do
      if has_lost_member or native.now() > deadline then return report.not_ready(id, shared.running[id]) end
      tasks.sleep(0.05)
    end
  end
end

---@return driver.answer? write that was stored
---@return string? problem
---@return first_boot.attempt[]? attempts the last one on each member
local function find_writer()
  local began, problem = native.now(), await_ready()
  if problem then return nil, problem end

  local deadline = native.now() + patience()
  while true do
    local attempts, pause = {}, math.max(0.1, (native.now() - began) / 10)
    for id in ipairs(members) do
      local is_stored, write, read = first_boot.try_member(id, pause)
      if is_stored then return write end
      attempts[id], early_writes[id] = { write = write, read = read }, write
    end
    if has_lost_member or native.now() > deadline then return nil, report.no_writer(attempts), attempts end
    tasks.sleep(pause)
  end
end

---Runs a step with the member that has stored `write`. If that member fails a request, or the step has doubts, the
---leader may have changed. The step is then forgotten and repeated, for as long as the member turns out to be deposed.
---@param write driver.answer
---@param step fun(write: driver.answer): problem: string?, has_doubts: boolean?
---@return driver.answer? write of the last attempt; nil if no member stores a value any more
---@return string? problem
local function follow_leader(write, step)
  for attempt = 1, ATTEMPTS_MAX do
    local forget, failure_count = requests.checkpoint(), requests.failure_counts[write.member]
    local problem, has_doubts = step(write)
    local has_failed = problem ~= nil or requests.failure_counts[write.member] ~= failure_count
    if not (has_failed or has_doubts) or has_lost_member or attempt == ATTEMPTS_MAX then return write, problem end

    -- A member may also have lost and regained its lead, so one failure earns one repetition.
    local still_stores, successor = first_boot.try_member(write.member, 1)
    if still_stores and not (has_failed and attempt == 1) then return write, problem end
    if not still_stores then successor = find_writer() end
    if not successor then return nil, problem end

    forget()
    write, repetition_count = successor, repetition_count + 1
  end
end

---@type fun(write: driver.answer): string?
local function learn_own_replies(write)
  local id = write.member
  local problem = requests.learn_replies(id, id) or requests.learn_own_copy(id, id)
  if problem or not has_lease_templates then return problem end
  return require("drivers.first_boot_leases").learn(id)
end

---@param id integer a member that accepts writes
local function learn_more_leases(id)
  if has_lease_templates then require("drivers.first_boot_leases").learn_more(id) end
end

---Each member polls its own list, since a command runs only there.
---@return table? form nil unless each list names all members
local function find_form_of_lists()
  local changes = require "drivers.template_changes"
  for _, is_by_id in ipairs { false, true } do
    local head, is_complete = nil, true
    for id in ipairs(members) do
      local text = shared.running[id] and shared.running[id].listing and shared.running[id].listing.text
      is_complete = is_complete and text and #changes.voters_in(text, is_by_id) == #members
      if is_complete and head and changes.head_of(text) ~= head then head = "" end
      head = head or is_complete and changes.head_of(text)
    end
    if is_complete then return { head = head, is_by_id = is_by_id } end
  end
end

---A function may leave out a founder by design, such as an arbiter. Runs then do not wait for it either.
local function await_listed_founders()
  local deadline, all = native.now() + patience(), (1 << #members) - 1
  while not has_lost_member and native.now() <= deadline do
    for _, scope in pairs(shared.running) do
      if scope.voters == all then return end
    end
    tasks.sleep(shared.POLL)
  end
  learned.lacks_founders = true
end

---@return string? problem
local function learn_lists()
  if driver.members and not shared.is_template.members then await_listed_founders() end

  local deadline = native.now() + patience()
  while shared.is_template.members and not (learned.listing or has_lost_member) do
    learned.listing = find_form_of_lists()
    if not learned.listing and native.now() > deadline then return report.no_list() end
    tasks.sleep(shared.POLL)
  end
end

---Members that forward requests refuse them only while they know no leader.
---@param writer integer
local function learn_early_refusals(writer)
  for _, write in pairs(early_writes) do
    local is_unlike_success = write.reply and not replies.match("stored", write.reply)
    if is_unlike_success and not await_value(writer, write, 0) then requests.learn_refusal(write) end
  end
end

---@type fun(answer: driver.answer): boolean
local function is_refusal(answer)
  if not shared.is_short then return answer.kind == "redirect" or answer.kind == "reject" end
  requests.learn_refusal(answer)
  return true
end

---A redirect may name an address that clients cannot use. It is then a refusal, and each run warns of it.
---@type fun(id: integer, redirect: driver.answer)
local function try_redirect(id, redirect)
  local task = tasks.current("put")
  task.follows_redirects = true
  local write = put(id)
  learned.has_redirects = write.is_ok
  learned.dead_redirect = not write.is_ok and network.quote((redirect.received:gsub(redirect.key, "{key}")))
  task.follows_redirects = false
end

---@type fun(id: integer, writer: integer): boolean
local function refuses_writes(id, writer)
  local write
  for _ = 1, 2 do -- A member that forwards may not know the leader yet.
    write = put(id, nil, 1 + 4 * learned.latency)
    if write.is_ok then return false end
    if requests.may_have_stored(write) and await_value(writer, write, 0.5) then
      requests.learn_replies(id, writer)
      return false
    end
    tasks.sleep(0.2)
  end
  if write.reply and write.reply.is_redirect then try_redirect(id, write) end
  return is_refusal(write)
end

---@type fun(id: integer, write: driver.answer): boolean
local function refuses_reads(id, write)
  local is_seen, read = await_value(id, write, 0.2)
  if not is_seen and read.is_ok and read.result == nil then
    is_seen, read = await_value(id, write, requests.LAG_MAX)
    if not is_seen and read.is_ok then learned.stranger = id end
  end
  if is_seen then requests.learn_replies(write.member, id) end
  if is_seen or read.is_ok and read.result == nil then return false end

  learned.ignores_reads = read.kind == "timeout"
  return is_refusal(read)
end

---@param write driver.answer
---@return boolean has_doubts a member that has served may have been the new leader, and not a follower that forwards
local function learn_followers(write)
  local writer_count, reader_count = 0, 0
  for id in ipairs(members) do
    if id ~= write.member then
      if not refuses_writes(id, write.member) then writer_count = writer_count + 1 end
      if not refuses_reads(id, write) then reader_count = reader_count + 1 end
      requests.learn_own_copy(write.member, id)
    end
  end
  learned.refuses_writes, learned.refuses_reads = writer_count == 0, reader_count == 0
  return writer_count == 1 or reader_count == 1
end

-- --- steps 3 and 4 ---

---Another leader may put other numbers into the same replies. gRPC then leaves out those that are 0.
---@type fun(write: driver.answer): boolean
local function is_stored(write)
  if write.is_ok then return true end
  local is_familiar = write.reply and shapes.find_like(learned.stored, shapes.of(write.reply))
  return (is_familiar or write.reply and write.reply.object) ~= nil and await_value(write.member, write, 0)
end

---Attempts overlap, since one that was forwarded to the victim only times out.
---@type fun(victim: integer): driver.answer?
local function write_without(victim)
  local began, id, stored = native.now(), victim, nil
  while not stored and native.now() < began + patience() do
    repeat id = id % #members + 1 until id ~= victim
    tasks.spawn(tasks.current("put").scope, function()
      local write = put(id)
      if is_stored(write) then stored = stored or write end
    end)
    tasks.sleep(math.max(0.05, (native.now() - began) / 8) / (#members - 1))
  end
  return stored
end

---Looks for words that only the victim had printed, and that one other member has printed since. Each did so once,
---apart from earlier elections.
---@type fun(victim: integer, earlier_count: integer)
local function learn_announcement(victim, earlier_count)
  local is_tried = {}
  for slot = 1, earlier_count do
    for _, keyword in ipairs(lines[slot].member == victim and LEADER_WORDS or {}) do
      local before, after = lines[slot].words:match("^(.-) %a-" .. keyword .. "%a*() ")
      local phrase = before and lines[slot].words:sub(before:find(" %a+ %a+$") or 1, after)
        .. (lines[slot].words:match("^%a+ ", after + 1) or "")
      local printed = {}
      for other, line in ipairs(phrase and not is_tried[phrase] and lines or {}) do
        if line.words:find(phrase, 1, true) then table.insert(printed, other) end
      end
      local old, new = printed[#printed - 1], printed[#printed]
      local is_handover = old and old <= earlier_count and lines[old].member == victim and new > earlier_count
        and lines[new].member ~= victim
      if is_handover and #printed <= 2 + repetition_count then
        learned.phrase, learned.keyword = phrase, keyword
        return
      end
      is_tried[phrase or ""] = true
    end
  end
end

---Replies would name this server's leader, so a line replaces them only if no mere candidate prints it.
---@type fun(victim: integer, earlier_count: integer)
local function learn_announcement_among_candidates(victim, earlier_count)
  learn_announcement(victim, earlier_count)
  if not learned.phrase then return end

  for id in ipairs(members) do native.isolate(id) end
  tasks.sleep(3 * learned.failover)
  learned.phrase, learned.keyword = nil, nil
  learn_announcement(victim, earlier_count)

  native.isolate(0)
  find_writer()
end

---@type fun(id: integer, write: driver.answer)
local function note_staleness(id, write)
  local read = get(id, write.key)
  if read.is_ok and read.result == nil then learned.has_stale_reads = true end
end

---A redirect does not count, because a member that knows no leader needs another reply.
---@return boolean
local function has_learned_refusal()
  for _, shape in ipairs(learned.refused) do
    if shapes.http_status(shape) // 100 ~= 3 then return true end
  end
  return false
end

---A member without a quorum either returns an old key, or refuses. Its reply to a write could be a false success.
---@type fun(victim: integer, old: driver.answer)
local function learn_refusal_in_minority(victim, old)
  local is_seen, read = await_value(victim, old, 0)
  if not (is_seen or read.is_ok or learned.stranger) then requests.learn_refusal(read) end
end

---Followers that forward requests also refuse them during an election. One is therefore asked again, with a new leader.
---@type fun(victim: integer, leader: integer): boolean
local function has_serving_follower(victim, leader)
  for id in ipairs(members) do
    if id ~= victim and id ~= leader then return put(id, nil, 1 + 4 * learned.latency).is_ok end
  end
  return false
end

---A leader that waits for every follower is slow for as long as one is cut off, whereas an election delays only once.
---@type fun(write: driver.answer, cut_at: number): boolean
local function has_waited_for_election(write, cut_at)
  local delay, usual = write.ended_at - cut_at, 0.1 + 3 * learned.latency
  if delay <= usual or learned.refuses_writes then return delay > usual end

  local began = native.now()
  local next_write = put(write.member)
  return not next_write.is_ok or delay > usual + next_write.ended_at - began
end

---Cutting off a member that every quorum needs would show nothing.
---@param writer integer the likely leader, which comes first
---@return integer[]
local function list_victims(writer)
  local victims = {}
  for turn = 0, #members - 1 do
    local member = (writer - 1 + turn) % #members + 1
    if not native.is_declared_essential(member) then table.insert(victims, member) end
  end
  return victims
end

---@param first driver.answer the leader has stored it
---@return boolean? has_doubts the cut contradicts what the followers have shown
local function learn_election(first)
  local writer = not learned.refuses_writes and shared.first_victim or first.member
  for turn, victim in ipairs(list_victims(writer)) do
    local began, earlier_count = native.now(), #lines
    native.isolate(victim)
    local write = write_without(victim)
    local has_stalled = not write or has_waited_for_election(write, began)
    if not write then
      learned.stall = { victim = victim, is_first_cut = turn == 1, seconds = patience() }
      if guarantees("failover") then
        report_flaw("no failover in the first boot", report.stall(), victim % #members + 1, "progress")
      end
    end
    if write and (has_stalled or learned.refuses_writes) then
      learned.failover = write.ended_at - began
      if not (shared.announcement or learned.refuses_writes) then learn_announcement(victim, earlier_count) end
    end
    local has_doubts = write and learned.refuses_writes
      and (not has_stalled or has_serving_follower(victim, write.member))
    if write and shared.template_client then
      note_staleness(victim, write)
      requests.learn_replies(write.member, write.member)
      requests.learn_own_copy(write.member, write.member)
      if not has_learned_refusal() then learn_refusal_in_minority(victim, first) end
    end
    if learned.failover and learned.refuses_writes and not shared.announcement then
      learn_announcement_among_candidates(victim, earlier_count)
    end
    native.isolate(0)
    if has_stalled or learned.refuses_writes then return has_doubts end

    -- The next quorum needs this member, so its recovery would pass for an election.
    tasks.sleep(SETTLING)
    await_value(victim, write, requests.TIMEOUT)
  end
end

---A member that ignores SIGTERM shows nothing.
local function learn_stop()
  native.stop_all()
  local deadline = native.now() + STOP_PATIENCE
  repeat tasks.sleep(0.05) until not next(shared.running) or native.now() > deadline
  if not (driver.exits or {}).stop then learned.stop_statuses = native.learn_stop_statuses() end
end

---@param earlier driver.answer a write
local function learn_durability(earlier)
  native.restart_all()
  tasks.sleep(0.05)
  has_lost_member = false
  local write = find_writer()
  if not (write or has_lost_member or learned.stall) and guarantees("progress") then
    report_flaw("no recovery in the first boot",
      ("after all members had restarted, none stored a value for %d s"):format(patience()), earlier.member, "progress")
  end
  if not write then return end

  learned.optional_calls = native.learn_optional_calls()
  local reader, read
  follow_leader(write, function(latest)
    requests.learn_replies(latest.member, latest.member)
    reader = learned.stranger and earlier.member or latest.member
    read = select(2, await_value(reader, earlier, requests.LAG_MAX))
  end)
  learn_more_leases(reader)
  learned.loses_state = read.is_ok and read.result == nil
  if learned.loses_state and guarantees("durability") then
    report_flaw("a restart of all members lost a write in the first boot", report.miss(earlier, read), reader,
      "durability", { read, earlier })
  end
  if read.result and not learned.stall then native.mark_healthy() end
end

---@type fun(write: driver.answer): nil, boolean
local function learn_roles(write)
  local began = native.now()
  local timed = put(write.member)
  learned.latency = timed.is_ok and native.now() - began or 0
  for id in ipairs(timed.is_ok and shared.template_client and members or {}) do note_staleness(id, timed) end
  local has_doubts = #members > 1 and learn_followers(write)
  learn_early_refusals(write.member)
  return nil, has_doubts
end

---@param write driver.answer the leader has stored it
---@return string? problem
local function learn_cluster(write)
  local forget = requests.checkpoint()
  write = follow_leader(write, learn_roles) or write
  if shared.announcement and not has_announcement then return report.no_announcement() end
  for id in ipairs(learned.refuses_writes and {} or members) do
    if id ~= write.member then learn_more_leases(id) end
  end
  native.mark_healthy()
  check_step()
  if not shared.first_victim then report.save() end

  if #members > 2 and learn_election(write) then
    tasks.sleep(SETTLING)
    local successor = find_writer()
    if successor then
      forget()
      repetition_count = repetition_count + 1
      learn_election(follow_leader(successor, learn_roles) or successor)
    end
  end
  check_step()
  if not (learned.stall or has_lost_member) then native.mark_healthy() end
  if learned.failover then learned.optional_calls = native.learn_optional_calls() end
  report.save()
end

---A cluster that has stored a value, and then stores none without any fault, has failed whatever the driver says.
---@type fun(first: driver.answer): boolean
local function report_stop(first)
  local failure = requests.unseen_writes[1]
  if has_lost_member or not guarantees("progress") then return false end
  report_flaw("the cluster stopped serving in the first boot", report.stop(failure, patience()), first.member,
    "progress", { failure })
  return true
end

---A member that waits for the rest of a wrong request still talks to its peers. One that has fallen silent towards
---everyone, while another answers the same request, hangs.
---@type fun(attempts: first_boot.attempt[]?): boolean
local function has_hanging_member(attempts)
  local silent, has_answer
  for id, attempt in ipairs(attempts or {}) do
    has_answer = has_answer or attempt.write.received ~= nil
    if attempt.write.sent and attempt.write.kind == "timeout" and native.silent_since(id) then silent = silent or id end
  end
  if not (silent and has_answer and guarantees("progress")) then return false end

  report_flaw("a member hangs in the first boot", report.hang(silent, native.silent_since(silent)), silent, "progress")
  return true
end

---Without keys, only the list of members and the status after SIGTERM can be learned.
local function run_without_keys()
  local problem = await_ready() or learn_lists()
  learned.has_failed, learned.has_no_keys = has_lost_member, true
  if not (problem or has_lost_member) then
    learned.optional_calls = native.learn_optional_calls()
    native.mark_healthy()
    learn_stop()
  end
  report.save()
  native.end_first_boot(problem)
end

---Ends with native.end_first_boot, whose problem keeps the driver from being used.
function first_boot.run()
  if not shared.has_keys then return run_without_keys() end

  local write, problem, attempts = find_writer()
  learned.boot = native.now()
  local latest
  if write then
    native.mark_healthy()
    latest, problem = follow_leader(write, learn_own_replies)
    problem = problem or learn_lists()
  end
  if problem and shared.first_victim then return native.end_first_boot() end -- The earlier attempt's result stays.
  if problem then
    -- Functions can do without the first boot, and their runs will meet the same problem.
    learned.has_failed = shared.template_client
      and (write and not latest and report_stop(write) or has_lost_member or has_hanging_member(attempts))
    report.save()
    return native.end_first_boot((learned.is_other_workload or shared.template_client) and problem or nil)
  end

  native.mark_healthy()
  learned.has_served, learned.optional_calls = true, native.learn_optional_calls()
  if not learned.is_brief then problem = learn_cluster(latest or write) end
  if problem then return native.end_first_boot(problem) end

  local is_healthy = not (learned.stall or has_lost_member)
  learn_stop()
  if is_healthy then native.mark_healthy() end
  report.save()
  if shared.is_short and (driver.tolerates or {}).crash ~= false then
    learn_durability(write)
    check_step()
  end
  report.save()
  native.end_first_boot()
end

-- --- further boots ---

---Answers 1 if all members of a cluster of another size run, and the learned replies apply.
function first_boot.try_size()
  local write = learned.has_served and find_writer()
  local serves = write and write.is_ok
  tasks.sleep(SETTLING)
  for id in ipairs(learned.refuses_reads and {} or members) do
    serves = serves and await_value(id, write, requests.LAG_MAX)
  end
  if serves and not has_lost_member then native.answer_first_boot(1) end
  native.end_first_boot()
end

---@type fun(earlier: driver.answer, size: integer): string?
local function try_value(earlier, size)
  local value = (earlier.value .. size .. ("0123456789abcdef"):rep(size // 16)):sub(1, size)
  local write = shared.ask(tasks.current("put"), earlier.member, requests.TIMEOUT, "put", earlier.key, value)
  local _, read = await_value(earlier.member, write, requests.LAG_MAX)
  if not (write.is_ok and read.result == value and put(earlier.member).is_ok) then return "it was not stored" end
end

---Reports the size of the largest value that a client can read back. No driver says what a server takes, so a refusal,
---a value that is cut short, a crash and an error of the driver all just end this boot.
function first_boot.try_values()
  local first = shared.has_keys and find_writer()
  for _, size in ipairs(VALUE_SIZES) do
    if not first then break end
    local problem
    first, problem = follow_leader(first, function(write) return try_value(write, size) end)
    if problem or has_lost_member then break end
    native.answer_first_boot(size)
  end
  native.end_first_boot()
end

---Gives the learner of Raft's messages what a first boot may lack: elections after some writes, and a rejection. Each
---member is cut off in turn, so the leader is among them, and its successor meets a member that has missed entries.
function first_boot.try_elections()
  local write = shared.has_keys and find_writer()
  local first = write and write.member
  for turn = 0, math.min(#members, ELECTION_TURNS) - 1 do
    if not write or has_lost_member then break end
    local writer = write.member
    for _ = 1, WRITES_PER_TURN do -- Overlapping writes keep the commit index behind the log.
      tasks.spawn(tasks.current("put").scope, function() put(writer) end)
    end
    for _ = 1, WRITES_PER_TURN do put(writer) end

    local victim = (first - 1 + turn) % #members + 1
    native.isolate(0)
    native.isolate(victim)
    write = write_without(victim)
  end
  native.isolate(0)
  tasks.sleep(SETTLING)
  native.end_first_boot()
end

shared.first_boot = first_boot -- From now on, runtime.lua calls see_end.
return first_boot
