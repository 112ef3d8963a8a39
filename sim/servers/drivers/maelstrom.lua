-- SPDX-License-Identifier: Apache-2.0
-- Maelstrom's protocol and its workload lin-kv. A node reads and writes one JSON message on each line.
--
-- Each line travels unchanged, as one packet from the machine that wrote it, so partitions cut a forwarded request.
-- Links keep their packets in order, so a message between nodes first waits for a random time of its own. Nothing is
-- sent twice, since a forwarded write would then apply twice.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local shared = native.shared
local maelstrom = {}

local INIT_TIMEOUT = 10
local USUAL_DELAY, LONG_DELAY_ELECTIONS, LONG_DELAY_SHARE = 0.002, 0.1, 0.05
local SERVICES = { ["lin-kv"] = true, ["seq-kv"] = true, ["lww-kv"] = true, ["lin-tso"] = true }
local NEVER_WRITTEN = 999999999
local UNSUPPORTED, ABSENT, MISMATCH = 10, 20, 22
local WITHOUT_EFFECT = { [1] = true, [10] = true, [11] = true, [12] = true, [14] = true, [21] = true, [30] = true }

---@class maelstrom.client it has one request in flight
---@field name string
---@field scope driver.scope
---@field member table
---@field last_id integer
---@field inbox? driver.handle

---@type table<string, maelstrom.client>
local clients = {}
local client_count = 0
-- Typed nodes take only integers, so each key and value gets one.
---@type table<string, integer>, string[]
local numbers, texts = {}, {}

local text_count = 0

---A value that is long enough to search for gets a number that is, too.
---@type fun(text: string, is_value: boolean?): integer
local function number_of(text, is_value)
  if not numbers[text] then
    text_count = text_count + 1
    local number = text_count
    if is_value and #text >= 6 then number = number + 7300000 end
    numbers[text], texts[number] = number, text
  end
  return numbers[text]
end

---@type fun(m: table): string
local function node_name(m) return "n" .. m.id - 1 end

---@type fun(m: table): maelstrom.client
local function connect(m)
  local client = { name = "c" .. client_count, scope = tasks.current("connect").scope, member = m, last_id = 0 }
  clients[client.name], client_count = client, client_count + 1
  return client
end

---@type fun(client: maelstrom.client, body: table): table
local function call(client, body)
  local task, node = tasks.current(body.type), shared.running[client.member.id]
  if not node then tasks.raise("redirect", "the node is down") end
  client.last_id = client.last_id + 1
  body.msg_id = client.last_id
  task.sent = native.json_encode { id = body.msg_id, src = client.name, dest = node_name(client.member), body = body }
  task.has_sent, client.inbox = true, { pieces = {} }
  if body.type == "init" then native.feed(task.sent .. "\n") else native.send_line(node.id, body.type, task.sent) end

  tasks.wait(client.inbox, body.type)
  task.received = client.inbox.pieces[1]
  return native.json_decode(task.received).body
end

---@type fun(reply: table)
local function raise_error(reply)
  local reason, code = native.json_encode(reply), reply.type == "error" and reply.code
  tasks.current("error").is_unsupported = code == UNSUPPORTED
  tasks.raise(WITHOUT_EFFECT[code] and "redirect" or "fail", reason)
end

---@type fun(reply: table, code: integer): boolean
local function observes(reply, code)
  if reply.type ~= "error" or reply.code ~= code then return false end
  native.note("errors 20 (absent) and 22 (mismatch) count as observations of the key, unlike in Maelstrom")
  return true
end

---Returns the value's number, and tells the trail of the write to look for that.
---@type fun(key: string, value: string): integer
local function written(key, value)
  native.encode_write(value, tostring(number_of(key)), tostring(number_of(value, true)))
  return number_of(value)
end

---@type table<string, function>
local functions = { connect = connect }

function functions.get(client, key)
  local reply = call(client, { type = "read", key = number_of(key) })
  if observes(reply, ABSENT) then return nil end
  if reply.type ~= "read_ok" then tasks.raise("redirect", native.json_encode(reply)) end
  if reply.value == nil then return nil end
  return texts[reply.value] or "the JSON value " .. native.json_encode(reply.value)
end

function functions.put(client, key, value)
  local reply = call(client, { type = "write", key = number_of(key), value = written(key, value) })
  return reply.type == "write_ok" or raise_error(reply)
end

---Maelstrom's `cas` cannot create a key, so the node gets one that must fail. Nodes use both of its errors for an
---absent key, so a read tells why it has.
---@type fun(client: maelstrom.client, key: string, value: string): false
local function swap_absent(client, key, value)
  local reply = call(client, { type = "cas", key = number_of(key), from = NEVER_WRITTEN, to = number_of(value) })
  if reply.type == "cas_ok" then
    native.violate("swapped a value that nobody wrote", ("%s got cas_ok, expected the error 20 or 22")
      :format(network.quote(tasks.current("cas").sent)), client.member.id)
  end
  if not (observes(reply, ABSENT) or observes(reply, MISMATCH)) then raise_error(reply) end

  if functions.get(client, key) == nil then tasks.raise("reject", "invalid argument") end
  return false
end

function functions.cas(client, key, expected, value)
  if expected == nil then return swap_absent(client, key, value) end

  local request = { type = "cas", key = number_of(key), from = number_of(expected), to = written(key, value) }
  local reply = call(client, request)
  if observes(reply, ABSENT) or observes(reply, MISMATCH) then return false end
  return reply.type == "cas_ok" or raise_error(reply)
end

function functions.ready()
  local scope = tasks.current("ready").scope
  return scope.is_initialised or tasks.raise("fail", scope.init_problem or "no init_ok yet")
end

---A node whose machine is paused or slow may answer late, so the wait itself has no deadline.
---@type fun(task: driver.task, m: table)
function maelstrom.initialise(task, m)
  local scope, names = task.scope, {}
  for slot, peer in ipairs(m.members) do names[slot] = node_name(peer) end
  native.feed("")
  tasks.spawn(scope, function()
    tasks.sleep(INIT_TIMEOUT)
    scope.init_problem = scope.init_problem or "no init_ok within 10 s; a node must flush each line of its output"
  end)

  local reply = call(connect(m), { type = "init", node_id = node_name(m), node_ids = names })
  if reply.type ~= "init_ok" then
    scope.init_problem = "init got the reply " .. network.quote(task.received)
    return
  end
  scope.is_initialised = true
  for _, line in ipairs(scope.early_lines or {}) do native.feed(line .. "\n") end
end

---@type fun(message: any): string?
local function find_flaw(message)
  if type(message) ~= "table" then return "it is no JSON object; the log belongs on standard error" end
  if type(message.src) ~= "string" then return 'it has no "src"' end
  if type(message.dest) ~= "string" then return 'it has no "dest"' end
  if type(message.body) ~= "table" then return 'it has no "body"' end
end

---@type fun(task: driver.task, m: table, kind: string, line: string)
local function send_to_node(_, m, kind, line)
  local is_long, share = random() < LONG_DELAY_SHARE, random()
  tasks.sleep(share * (is_long and LONG_DELAY_ELECTIONS * m.election or USUAL_DELAY))
  if shared.running[m.id] then native.send_line(shared.running[m.id].id, kind, line) end
end

---Takes a line of a node's standard output.
---@type fun(scope: driver.scope, line: string)
function maelstrom.route(scope, line)
  local is_json, message = pcall(native.json_decode, line)
  local flaw = find_flaw(is_json and message)
  if flaw then return native.violate("wrote a line that is no message", network.quote(line) .. ": " .. flaw) end

  local kind = type(message.body.type) == "string" and message.body.type:match("^%g+") or "a message"
  local client, m = clients[message.dest], shared.members[(tonumber(message.dest:match("^n(%d+)$") or "") or -1) + 1]
  if client then
    native.send_line(client.scope.id, kind, line, true)
  elseif m then
    tasks.spawn(scope, send_to_node, m, kind, line)
  elseif SERVICES[message.dest] then
    error(('%s: m%d asks for the service "%s", but Faultline has none of Maelstrom\'s services; it tests nodes that '
      .. "implement lin-kv themselves"):format(check.at("protocol"), scope.member, message.dest), 0)
  else
    native.violate("wrote a message to an unknown destination", network.quote(line))
  end
end

---@type fun(scope: driver.scope, is_for_client: boolean, line: string)
function maelstrom.deliver(scope, is_for_client, line)
  if is_for_client then
    local message = native.json_decode(line)
    local client = clients[message.dest]
    if message.body.in_reply_to ~= client.last_id then return end
    table.insert(client.inbox.pieces, line)
    tasks.wake(client.inbox)
  elseif scope.is_initialised then
    native.feed(line .. "\n")
  else
    scope.early_lines = scope.early_lines or {}
    table.insert(scope.early_lines, line)
  end
end

---@param driver table
function maelstrom.install(driver)
  for name, fn in pairs(functions) do driver[name] = driver[name] or fn end
end

return maelstrom
