-- SPDX-License-Identifier: Apache-2.0
-- Carries one filled template to a member, and returns the whole reply.
--
-- Each request has its own connection, so that the rest of one reply can never pass for the next.
local require = ...
local native = require "native"
local network = require "drivers.network"
local tasks = require "drivers.tasks"
local is_written = require("drivers.reply_meaning").is_written
local shared = native.shared
local learned = shared.learned
local assert = native.assert
local transport = {}

-- For a server that neither ends its lines nor closes. The longer pause outlasts three retransmissions.
local SILENCE, LONG_SILENCE = 0.05, 1.5
local REDIRECTS_MAX = 8
local IS_REDIRECT = { [301] = true, [302] = true, [303] = true, [307] = true, [308] = true }

-- --- lines ---

---@type fun(socket: driver.socket, silence: number?): string, "line"|"close"|"silence"
local function read_to_end(socket, silence)
  socket.timeout = silence
  local has_end, result = tasks.try(socket.read_line, socket)
  socket.timeout = nil
  if has_end then return result, "line" end
  if socket.handle.result == "" then return socket.buffer, "close" end

  local is_silent = result.kind == "timeout" and silence and native.now() + 1e-6 < tasks.current("read").deadline
  if not is_silent then error(result) end
  return socket.buffer, "silence"
end

---@type fun(socket: driver.socket, is_whole: fun(text: string): boolean): string
local function read_reply(socket, is_whole)
  if learned.reply_end == "line" then return socket:read_line() end
  local first = socket:read(1)
  socket.buffer = first .. socket.buffer
  if learned.reply_end == "close" then return (read_to_end(socket)) end

  local task, text, ending = tasks.current("read"), read_to_end(socket, SILENCE)
  if ending == "silence" and not is_whole(text) then
    text, ending = read_to_end(socket, math.min(LONG_SILENCE, (task.deadline - native.now()) / 2))
  end
  task.reply_end = ending
  return text
end

---@param m table
---@param port integer
---@param line string
---@param is_whole fun(text: string): boolean whether no longer reply can begin with this text
---@param is_known fun(text: string): boolean whether this text has a learned or declared form
---@return string
function transport.send_line(m, port, line, is_whole, is_known)
  local socket = network.tcp(m, port):send(line, line:sub(-1) == "\n" and "" or "\n")
  local reply = read_reply(socket, is_whole)

  -- Redis's protocol announces the size of a bulk string so, but another server may put "$" before the value itself.
  local bulk_size = reply:match("^%$(%d+)$")
  if bulk_size and not is_known(reply) then return "$value " .. socket:read(tonumber(bulk_size)) end

  -- A server of that protocol may send a short value as a simple string, although the first boot's were bulk strings.
  local simple_value = reply:match("^%+(.*)$")
  if simple_value and is_written[simple_value] and not is_known(reply) and is_known("$value " .. simple_value) then
    return "$value " .. simple_value
  end
  return reply
end

-- --- HTTP ---

---@alias transport.place { id: integer, port: integer, path: string }

---As in RFC 3986, 5.2.4. The query stays as it is.
---@type fun(target: string): string
local function without_dot_segments(target)
  local path, query = target:match("^/?([^?]*)(.*)$")
  local segments = {}
  for segment, after in (path .. "/"):gmatch("([^/]*)/()") do
    local is_dots, is_last = segment == "." or segment == "..", after > #path + 1
    if segment == ".." then table.remove(segments) end
    if not is_dots then
      table.insert(segments, segment)
    elseif is_last then
      table.insert(segments, "")
    end
  end
  return "/" .. table.concat(segments, "/") .. query
end

---Follows RFC 3986, 5.2.2. Neither the scheme nor the host depends on case.
---@type fun(from: transport.place, location: string): transport.place? nil unless it is on a member
local function resolve(from, location)
  location = location:gsub("#.*", "")
  if location:find("%G") then return nil end
  if location == "" then return from end

  local default_port = location:find("^[Hh][Tt][Tt][Pp][Ss]:") and 443 or 80
  local host, port, path = location:gsub("^[Hh][Tt][Tt][Pp][Ss]?:", ""):match("^//([^:/?]*):?(%d*)(.*)$")
  if host then
    local id, number = network.find_member(host:lower()), tonumber(port) or default_port
    if not id or number < 1 or number > 65535 then return nil end
    return { id = id, port = number, path = without_dot_segments(path) }
  end

  if location:find("^[%w.+-]+:") then return nil end
  local base = from.path:match("^[^?]*")
  if location:find("^?") then return { id = from.id, port = from.port, path = base .. location } end
  if not location:find("^/") then location = (base:match("^.*/") or "/") .. location end
  return { id = from.id, port = from.port, path = without_dot_segments(location) }
end

---@alias transport.response { status: integer, body: string, headers: table<string, string> }

---@class transport.rules
---@field is_write boolean
---@field stays boolean forbids a redirect to another member
---@field is_declared fun(status: integer, body: string): boolean whether the driver lists that reply as a success

---@type fun(from: transport.place, to: transport.place?): boolean
local function is_on_same_server(from, to) return to ~= nil and to.id == from.id and to.port == from.port end

---@type fun(options: table): table
local function without_body(options)
  local headers = {}
  for name, value in pairs(options.headers) do headers[name] = name ~= "Content-Type" and value or nil end
  return { headers = headers, tls = options.tls }
end

---A 303 points to the result of a request, which the client retrieves and does not send again (RFC 9110, 15.4.4).
---@type fun(response: transport.response, from: transport.place, to: transport.place, options: table,
---  rules: transport.rules): integer, string, string?
local function retrieve_result(response, from, to, options, rules)
  local task = tasks.current("http")
  local sent, received = task.sent, task.received
  local status, body, origin = transport.send_http("GET", to, without_body(options), { stays = rules.stays })
  task.sent, task.received, task.performer = sent, received .. ", then " .. task.received, from.id
  if not is_on_same_server(from, to) then return status, body, "retrieval" end

  local has_no_result = origin or status == 404 or status == 405 or status == 501
  if has_no_result then return response.status, response.body end
  return status, body
end

---Follows redirects. Sets the task's `performer` to the member that has answered.
---@param method string
---@param place transport.place
---@param options { body: string?, headers: table<string, string>, tls: table? }
---@param rules transport.rules
---@return integer status
---@return string body
---@return "redirect"|"retrieval"|nil origin if the reply is a redirect itself, or another member's view of a write
function transport.send_http(method, place, options, rules)
  local task, asked, response = tasks.current("http"), place.id, nil
  for _ = 0, REDIRECTS_MAX do
    assert(not rules.stays or place.id == asked, "a request for one member reaches no other")
    task.performer = place.id
    local scheme = options.tls and "https" or "http"
    response = network.http(method, ("%s://m%d:%d%s"):format(scheme, place.id, place.port, place.path), options)
    local status, location = response.status, IS_REDIRECT[response.status] and response.headers.location
    local changes_scheme = location and location:lower():match("^(https?):") == (options.tls and "http" or "https")
    local target = location and not changes_scheme and resolve(place, location) or nil
    -- After a write, a 302 within one server may point to its result too. Only a read can tell.
    local may_acknowledge = rules.is_write and is_on_same_server(place, target)
      and (status == 302 or status == 303 and rules.is_declared(status, response.body))
    if not location or may_acknowledge then return status, response.body end

    task.received = ("%d, to %s %s"):format(status, location, response.body):match("^.*%S")
    if not target or rules.stays and target.id ~= place.id then break end
    if status == 303 and rules.is_write then return retrieve_result(response, place, target, options, rules) end

    if status == 303 and method ~= "GET" then
      method, options = "GET", without_body(options)
    elseif is_on_same_server(place, target) and target.path == place.path then
      break
    end
    place = target
  end
  return response.status, response.body, "redirect"
end

return transport
