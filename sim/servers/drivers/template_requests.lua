-- SPDX-License-Identifier: Apache-2.0
-- Keeps the requests that a driver gives as strings, and sends them. Their callers decide what each reply means.
local require = ...
local native = require "native"
local check = require "drivers.check"
local grpc = require "drivers.grpc"
local network = require "drivers.network"
local protobuf = require "drivers.protobuf"
local replies = require "drivers.replies"
local declarations = require "drivers.reply_declarations"
local meaning = require "drivers.reply_meaning"
local shapes = require "drivers.shapes"
local tasks = require "drivers.tasks"
local template = require "drivers.template"
local transport = require "drivers.template_transport"
local shared = native.shared
local assert = native.assert
local learned = shared.learned
local is_written = meaning.is_written
local requests = {}

local IS_READ = { get = true, get_own = true, lookup = true, members = true }

---@type table<string, template.request> by the driver's field
local parsed = {}
requests.parsed = parsed
---@type table<string, template.text>
local headers = {}
---@type table<string, integer>
local key_numbers = {}
local key_count, serial = 0, 0

---@type fun(name: string, reply: driver.reply): driver.reply
local function to_request(name, reply)
  reply.kinds, reply.is_list = meaning.KINDS[name], name == "members"
  return reply
end

---@type fun(name: string, status: integer?, text: string): driver.reply
local function as_reply(name, status, text)
  local is_bare_value = is_written[text] or is_written[text:sub(1, -2)] -- A value may itself be JSON.
  return to_request(name, shapes.reply(status, text, not is_bare_value))
end

---@type fun(reply: grpc.reply): driver.reply
local function from_grpc(reply)
  if reply.status ~= "OK" then return shapes.reply(reply.status, reply.message, false) end
  local function read(is_packed) return protobuf.interpret(reply.body, replies.is_sent, is_packed) end
  return shapes.grpc_reply(read(), read)
end

---@type fun(values: table)
local function number_request(values)
  local key = values.key
  if key and not key_numbers[key] then key_count, key_numbers[key] = key_count + 1, key_count + 1 end
  if key then replies.note_sent(key) end

  serial = serial + 1
  values.key, values.number, values.serial = key or "", key_numbers[key or ""] or 0, serial
end

---@param name string of the field
---@param m table the member that gets the request
---@param values table<string, string|integer> of its placeholders
---@param subject? table the member that the request describes, unless that is `m`
---@return driver.reply
function requests.send(name, m, values, subject)
  local request, task = parsed[name], tasks.current(name)
  assert(request, "only an operation with a template is sent")
  subject = subject or m
  number_request(values)
  local is_encoded, body = pcall(template.fill, request.body, subject, values)
  if not is_encoded then tasks.raise("reject", "invalid argument") end -- JSON has only UTF-8.

  local port = tonumber(template.fill(request.port, m))
  if not request.method then
    local function is_whole(text) return meaning.is_whole(name, as_reply(name, nil, text), values.key) end
    local function is_known(text) return meaning.match_outcome(name, as_reply(name, nil, text)) ~= nil end
    task.reply = as_reply(name, nil, transport.send_line(m, port, body, is_whole, is_known))
    return task.reply
  end

  local fields, path = {}, template.fill(request.path, subject, values)
  if request.method ~= "GRPC" then
    fields = { ["Content-Type"] = request.content_type, ["Accept-Encoding"] = "identity" }
  end
  for header, parts in pairs(headers) do fields[header] = template.fill(parts, m, values) end
  if request.method == "GRPC" then
    local message = protobuf.encode_json(name, body)
    local reply = grpc.call(m, port, path, message, { headers = fields, tls = request.tls })
    task.reply = to_request(name, from_grpc(reply))
    return task.reply
  end

  local place = { id = m.id, port = port, path = path }
  local rules = {
    is_write = not IS_READ[name],
    stays = name == "get_own" or not task.follows_redirects or learned.has_redirects == false,
    is_declared = function(status, text)
      local match = declarations.find(meaning.KINDS[name][1], as_reply(name, status, text))
      return match ~= nil and match.shape.status ~= nil
    end,
  }
  local options = { body = body, headers = fields, tls = request.tls }
  local status, text, origin = transport.send_http(request.method, place, options, rules)
  task.reply = as_reply(name, status, text)
  task.reply.is_redirect, task.reply.is_retrieved = origin == "redirect", origin == "retrieval"
  return task.reply
end

---The task's operation is about to fail because of a reply that cannot be read; see unreadable.c.
---@type fun(name: string, advice: string)
function requests.note_unreadable(name, advice)
  tasks.current(name).unreadable = check.place_of(name) .. ": " .. advice
end

---Also notes a reply that has no known form, for the report.
---@type fun(name: string, reply: driver.reply, key: string?): string
function requests.describe_failure(name, reply, key)
  local task, label = tasks.current(name), "refusal"
  if shared.is_first_boot then
    label = "reply"
  elseif not (reply.is_retrieved or replies.is_refusal(reply)) then
    label = "unlearned reply"
    requests.note_unreadable(name, replies.note_unlearned(name, meaning.KINDS[name][1], reply, key, is_written))
  end
  return ("%s got the %s %s"):format(network.quote(task.sent), label, network.quote(task.received))
end

---@param name string
---@param reply driver.reply which has counted, although it has other numbers or more fields than a known form
---@param subject string a key, or meaning.LEASES
---@param kind? string unless it has counted as the usual success
function requests.note_doubt(name, reply, subject, kind)
  local advice = replies.note_unlearned(name, kind or meaning.KINDS[name][1], reply, subject, is_written)
  if tasks.current(name).scope.is_session or name == "get_own" then native.note_doubt(subject, advice) end
end

---For a request that the server may deny, such as a swap or a renewal. Any other reply leaves its outcome unknown.
---@param name string
---@param m table
---@param values table<string, string|integer>
---@param subject string as for `note_doubt`
---@return boolean has_succeeded
---@return driver.match
function requests.decide(name, m, values, subject)
  local reply = requests.send(name, m, values)
  local outcome, match = meaning.of_decision(name, reply)
  if outcome == "unknown" then tasks.raise("fail", requests.describe_failure(name, reply, values.key)) end
  if outcome == "doubtful success" then
    requests.note_doubt(name, reply, subject)
    meaning.note_success(match)
  elseif outcome == "denial" and match.is_partial and not match.shape.is_declared then
    requests.note_doubt(name, reply, subject, meaning.KINDS[name][2])
  end
  return outcome ~= "denial", match
end

---@type fun(driver: table, name: string): template.request
function requests.add(driver, name)
  parsed[name] = template.parse_request(check.at(name), driver[name], name)
  local request = parsed[name]
  local is_grpc = request.method == "GRPC"
  check.that(driver.tls or not (request.has_tls and is_grpc), check.at(name), "GRPCS", "it only with tls = true")
  check.that(driver.tls or not driver.client_certificate, check.at("client_certificate"), true, "tls = true beside it")
  if request.has_tls then
    local has_certificate = driver.client_certificate
    if has_certificate == nil then has_certificate = is_grpc end
    request.tls = { verify = driver.tls == true, certificate = has_certificate }
  end
  shared.is_template[name] = true
  return parsed[name]
end

---@return boolean # whether the server chooses the TTL of each lease, which is then the driver's min_ttl
function requests.has_fixed_ttl()
  return parsed.grant ~= nil and not (parsed.grant.places.ttl or parsed.grant.places.ttl_ms)
end

---@param driver table
function requests.add_headers(driver)
  local what = check.at("headers")
  for name, text in pairs(driver.headers or {}) do
    check.that(type(name) == "string" and name:find("^[%w_-]+$"), what, name, '{ Name = "value" }')
    headers[name:lower():gsub("%f[%a]%a", string.upper)] = template.parse_header(what, check.text(what, text))
  end
end

return requests
