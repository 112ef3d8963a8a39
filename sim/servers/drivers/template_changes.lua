-- SPDX-License-Identifier: Apache-2.0
-- Performs an operator's requests from their templates: changes of membership, the list of voters, and compactions.
-- Each is a request or a command.
local require = ...
local native = require "native"
local check = require "drivers.check"
local network = require "drivers.network"
local replies = require "drivers.replies"
local requests = require "drivers.template_requests"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local template = require "drivers.template"
local shared = native.shared
local driver, learned = shared.driver, shared.learned
local changes = {}

local HEAD_BYTES_MAX = 16
local TIMEOUT_MIN, TIMEOUT_ELECTIONS = 5, 3 -- A change that was forwarded to a dead leader gets no reply.

---@type table<string, template.text> by the driver's field
local commands = {}

---A command's reply is its output, with the status of HTTP that has the same meaning.
---@type fun(name: string, subject: table): driver.reply
local function run(name, subject)
  local words, variables = template.split_command(check.at(name), template.fill(commands[name], subject))
  local task, line = tasks.current(name), table.concat(words, " ")
  words.env = variables

  local result = exec(words)
  task.sent, task.received = line, ("status %d: %s%s"):format(result.status, result.stdout, result.stderr)
  if result.status ~= 0 then return shapes.reply(500, result.stderr, false) end

  local reply = shapes.reply(200, result.stdout, true)
  reply.kinds, reply.is_list = { "changed" }, true -- The reply's status decides, whatever its text.
  return reply
end

---@type fun(name: string, via: table, subject: table): driver.reply
local function send(name, via, subject)
  if commands[name] then return run(name, subject) end
  return requests.send(name, via, {}, subject)
end

-- --- changes ---

---Only a status, or a form that acknowledges a write, says without doubt that a change was made.
---@type fun(name: string, reply: driver.reply): boolean
local function is_acknowledgement(name, reply)
  if replies.is_declared("changed", reply) then return true end
  if replies.is_failure(reply) then return false end

  local like_write = replies.match("stored", reply)
  local is_empty = reply.status and reply.text:find("^%s*{?}?%s*$")
  return commands[name] ~= nil or is_empty ~= nil or like_write ~= nil and like_write.distance == shapes.SAME
end

---With `members`, the list decides whether the change was made, so the reply only says whether to wait for that.
---@type fun(name: string, m: table, via: table): true
local function change(name, m, via)
  local task = tasks.current(name)
  task.deadline = math.min(task.deadline, native.now() + math.max(TIMEOUT_MIN, TIMEOUT_ELECTIONS * via.election))
  local reply = send(name, via, m)
  local is_accepted = driver.members and not (replies.is_failure(reply) or replies.is_refusal(reply))
  if is_accepted or is_acknowledgement(name, reply) then return true end

  if commands[name] or driver.members then
    tasks.raise("fail", ("%s got %s"):format(network.quote(task.sent), network.quote(task.received)))
  end
  tasks.raise("fail", requests.describe_failure(name, reply))
end

changes.operations = {}

function changes.operations.add_member(_, m, via) return change("add_member", m, via) end

function changes.operations.remove_member(_, m, via) return change("remove_member", m, via) end

-- --- requests that concern only the member that gets them ---

---The reply proves nothing, so any is accepted but an error. Only the list or the member's disk shows the effect.
---@type fun(name: string, m: table): true
local function ask_member(name, m)
  local reply, task = send(name, m, m), tasks.current(name)
  if replies.is_failure(reply) or replies.is_refusal(reply) then
    tasks.raise("fail", ("%s got %s"):format(network.quote(task.sent), network.quote(task.received)))
  end
  return true
end

function changes.operations.leave(_, m) return ask_member("leave", m) end

function changes.operations.compact(_, m) return ask_member("compact", m) end

-- --- the list ---

---@type fun(entry: string, m: table, is_by_id: boolean?): boolean
local function names(entry, m, is_by_id)
  if is_by_id then return entry:find("%f[%w]" .. m.id .. "%f[%W]") ~= nil end

  local address = "%f[%d]" .. m.address:gsub("%.", "%%.") .. "%f[%D]"
  return entry:find("%f[%w]" .. m.name .. "%f[%W]") ~= nil or entry:find(address) ~= nil
end

---An entry is a line, or what precedes the end of an object.
---@type fun(text: string, is_by_id: boolean?): table[]
function changes.voters_in(text, is_by_id)
  local mark, voters = ((driver.replies or {}).voter or ""):gsub("%s", ""), {}
  for _, m in ipairs(shared.members) do
    for entry in text:gmatch("[^\n}]+") do
      if names(entry, m, is_by_id) and entry:gsub("%s", ""):find(mark, 1, true) then
        table.insert(voters, m)
        break
      end
    end
  end
  return voters
end

---What a list has before its first name or number. An error that names a member begins otherwise.
---@type fun(text: string): string
function changes.head_of(text) return text:match("^%D*"):gsub("%w*$", ""):sub(1, HEAD_BYTES_MAX) end

function changes.operations.members(_, via)
  local reply, task = send("members", via, via), tasks.current("members")
  local is_failure = replies.is_failure(reply) or replies.is_refusal(reply)
  task.scope.listing = { text = not is_failure and reply.text or nil, sent = task.sent, received = task.received }

  local form = learned.listing
  if is_failure or not form or reply.text:sub(1, #form.head) ~= form.head then
    tasks.raise("fail", ("%s got %s"):format(network.quote(task.sent), network.quote(task.received)))
  end
  return changes.voters_in(reply.text, form.is_by_id)
end

---@param name string of a field that is a command
function changes.add_command(name)
  commands[name], shared.is_template[name] = template.parse(check.at(name), driver[name]), true
  local line = template.fill(commands[name], template.sample_members(1)[1])
  local program = template.split_command(check.at(name), line)[1]

  driver.programs = driver.programs or {}
  for _, path in ipairs(driver.programs) do
    if tostring(path):match("[^/]*$") == program:match("[^/]*$") then return end
  end
  table.insert(driver.programs, program)
end

return changes
