-- SPDX-License-Identifier: Apache-2.0
-- A cluster of Raft whose every step is drawn. A message waits in its sender, in the network and in its receiver, for
-- any time and in any order. One member may have a mistake.
local check = require "check"
local shown = require "shown"
local model = {}

local random = math.random
local members, pools, style, writes

local function has(m, mistake) return m.mistake == mistake end
local function copy(log, last) return table.move(log, 1, last or #log, 1, {}) end
local function is_majority(count) return 2 * count > #members end

-- `make` reports the message as sent, and returns it.
local function post(m, make) table.insert(pools.outgoing, { member = m, life = m.life, make = make }) end

local function answer(m, request, is_accepted)
  local term = m.term
  post(m, function()
    local outcome = is_accepted and "accepted" or "refused"
    local reply = shown.answer(request, random(20) == 1 and "uncertain" or outcome, term)
    reply.request, reply.is_accepted = request, is_accepted
    return reply
  end)
end

local function adopt(m, term)
  if term > m.term then m.term, m.vote, m.role = term, nil, "follower" end
end

local function each_peer(m, visit)
  for _, peer in ipairs(members) do
    if peer ~= m then visit(peer.id) end
  end
end

-- --- elections ---

local function campaign(m, kind)
  if kind == "vote" then m.term, m.vote = m.term + 1, m.id end
  m.role, m.votes = kind, { [m.id] = true }
  local term, log = kind == "vote" and m.term or m.term + 1, copy(m.log)
  each_peer(m, function(peer) post(m, function() return shown.ask(m.id, peer, term, log, kind) end) end)
end

local function on_ask(m, request)
  local own_term, own_index = m.log[#m.log] or 0, #m.log
  local is_fresh = request.last.term > own_term or request.last.term == own_term and request.last.index >= own_index
  if has(m, "votes by length") then is_fresh = request.last.index >= own_index end
  if request.kind == "pre_vote" then return answer(m, request, is_fresh and request.term > m.term) end

  adopt(m, request.term)
  local is_free = m.vote == nil or m.vote == request.from or has(m, "votes twice")
  local grants = is_fresh and is_free and request.term == m.term
  if grants then m.vote = request.from end
  answer(m, request, grants)
end

local function on_vote(m, reply)
  local kind = reply.request.kind
  local is_current = reply.request.term == (kind == "vote" and m.term or m.term + 1) or has(m, "counts old votes")
  if not (m.role == kind and reply.is_accepted and is_current) then return end

  m.votes[reply.from] = true
  local count = 0
  for _ in pairs(m.votes) do count = count + 1 end
  if not is_majority(count) then return end
  if kind == "pre_vote" then return campaign(m, "vote") end

  m.role, m.next, m.match = "leader", {}, {}
  each_peer(m, function(peer) m.next[peer], m.match[peer] = #m.log + 1, 0 end)
  if style.logs_empty_entry then table.insert(m.log, m.term) end
end

-- --- replication ---

local function note_carriers(message, log)
  for index = message.previous.index + 1, #log do
    local write = writes[index .. " " .. log[index]]
    if write and not write.is_carried then
      write.is_carried = true
      check.shown_carry(write.request, message.handle, { index = index, term = log[index] })
    end
  end
end

local function replicate(m, peer)
  local previous, term, commit = math.min(m.next[peer] - 1, #m.log), m.term, m.commit
  if style.has_snapshots and previous < commit - 2 then
    local log = copy(m.log, commit)
    m.next[peer] = commit + 1
    return post(m, function()
      local message = shown.other("snapshot", m.id, peer, term, log)
      message.log = log
      return message
    end)
  end

  local log = copy(m.log, math.min(#m.log, previous + random(0, 3)))
  if style.pipelines then m.next[peer] = #log + 1 end
  post(m, function()
    local message = shown.append(m.id, peer, term, log, previous, commit)
    message.log = log
    note_carriers(message, log)
    return message
  end)
end

local function on_snapshot(m, request)
  adopt(m, request.term)
  if request.term < m.term or #request.log <= m.commit then return end
  if m.log[#request.log] ~= request.last.term then m.log = copy(request.log) end
  m.role, m.commit = "follower", #request.log
end

local function on_append(m, request)
  adopt(m, request.term)
  if request.term < m.term and not has(m, "follows old leaders") then return answer(m, request, false) end
  if request.term == m.term then m.role = "follower" end

  local previous = request.previous
  local fits = previous.index == 0 or m.log[previous.index] == previous.term
  if not (fits or has(m, "ignores the previous term") and previous.index <= #m.log) then
    return answer(m, request, false)
  end

  if has(m, "always truncates") then m.log = copy(m.log, previous.index) end
  for index = previous.index + 1, #request.log do
    if m.log[index] ~= request.log[index] then
      m.log, m.commit = copy(m.log, index - 1), math.min(m.commit, index - 1) -- After another member's mistake.
      m.log[index] = request.log[index]
    end
  end
  m.commit = math.min(#m.log, math.max(m.commit, math.min(request.commit, #request.log)))
  answer(m, request, true)
end

local function on_acknowledgement(m, reply)
  if m.role ~= "leader" or reply.request.term ~= m.term then return end
  if not reply.is_accepted then
    m.next[reply.from] = math.max(1, math.min(m.next[reply.from], reply.request.previous.index))
    return
  end

  m.match[reply.from] = math.max(m.match[reply.from], reply.request.last.index)
  m.next[reply.from] = math.max(m.next[reply.from], m.match[reply.from] + 1)
  for index = m.commit + 1, #m.log do
    local count = has(m, "counts a copy too many") and 2 or 1
    for _, match in pairs(m.match) do count = count + (match >= index and 1 or 0) end
    if is_majority(count) and (m.log[index] == m.term or has(m, "commits older terms")) then m.commit = index end
  end
end

local function handle(m, message)
  if message.kind == "append" then return on_append(m, message) end
  if message.kind == "snapshot" then return on_snapshot(m, message) end
  if not message.request then return on_ask(m, message) end

  adopt(m, message.term)
  if message.kind == "append_reply" then on_acknowledgement(m, message) else on_vote(m, message) end
end

-- --- steps ---

-- Most items move in order, or the cluster would get nowhere.
local function take(pool)
  if #pool == 0 then return nil end
  return table.remove(pool, random(100) <= style.disorder and random(#pool) or math.min(#pool, style.lag))
end

local steps = {}

function steps.send()
  local item = take(pools.outgoing)
  if item and item.life == item.member.life then table.insert(pools.network, item.make()) end
end

function steps.deliver()
  local message = take(pools.network)
  if not message or random(100) <= style.loss or style.cut == message.from or style.cut == message.to then return end
  if random(30) == 1 then table.insert(pools.network, message) end
  table.insert(pools.incoming, { message = shown.arrive(message), life = members[message.to].life })
end

function steps.handle()
  local item = take(pools.incoming)
  local m = item and members[item.message.to]
  if m and item.life == m.life then handle(m, item.message) end
end

function steps.lead(m)
  if m.role == "leader" then each_peer(m, function(peer) replicate(m, peer) end) end
end

function steps.time_out(m)
  if m.role ~= "leader" then campaign(m, style.has_pre_vote and "pre_vote" or "vote") end
end

function steps.write(m)
  if m.role ~= "leader" then return end
  table.insert(m.log, m.term)
  local write = { request = check.shown_request(m.id), index = #m.log, term = m.term }
  writes[#m.log .. " " .. m.term] = write
  table.insert(m.waiting, write)
end

function steps.acknowledge(m)
  local write = m.waiting[1]
  if write and (write.index <= m.commit or has(m, "answers early")) then
    table.remove(m.waiting, 1)
    if m.log[write.index] == write.term then check.shown_acknowledge(write.request) end
  end
end

function steps.restart(m)
  local is_wiped = style.wipes and random(4) == 1
  if is_wiped then m.term, m.vote, m.log = 0, nil, {} end
  if has(m, "forgets its vote") then m.vote = nil end
  if has(m, "forgets entries") then m.log = copy(m.log, math.max(0, #m.log - 2)) end
  m.life, m.role, m.commit, m.waiting = m.life + 1, "follower", 0, {}
  shown.restart(m.id, { has_lost_state = is_wiped })
end

function steps.cut(m) style.cut = random(2) == 1 and m.id or nil end

local WEIGHTS = { { "send", 280 }, { "deliver", 280 }, { "handle", 280 }, { "lead", 60 }, { "write", 40 },
  { "acknowledge", 40 }, { "time_out", 10 }, { "restart", 5 }, { "cut", 5 } }

local function draw_step()
  local rest = random(1000)
  for _, step in ipairs(WEIGHTS) do
    rest = rest - step[2]
    if rest <= 0 then return steps[step[1]] end
  end
end

---Member 1 has the mistake, if there is one. Returns the highest commit index that a member has reached.
function model.run(seed, mistake, step_count)
  math.randomseed(seed)
  style = { disorder = ({ 0, 5, 30, 100 })[random(4)], lag = random(3), loss = random(0, 10),
    pipelines = random(2) == 1, has_pre_vote = random(3) == 1, has_snapshots = random(3) == 1,
    logs_empty_entry = random(2) == 1, wipes = not mistake and random(5) == 1 }
  members, writes, pools = {}, {}, { outgoing = {}, network = {}, incoming = {} }
  for id = 1, ({ 3, 3, 4, 5 })[random(4)] do
    members[id] = { id = id, life = 1, term = 0, log = {}, commit = 0, role = "follower", waiting = {} }
  end
  members[1].mistake = mistake
  shown.boot(#members)

  local highest = 0
  for _ = 1, step_count do
    local m = members[random(#members)]
    draw_step()(m)
    highest = math.max(highest, m.commit)
  end
  return highest
end

return model
