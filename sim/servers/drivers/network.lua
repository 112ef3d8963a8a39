-- SPDX-License-Identifier: Apache-2.0
-- TCP, TLS and HTTP/1.1 clients on the simulated network.
local require = ...
local native = require "native"
local check = require "drivers.check"
local tasks = require "drivers.tasks"
local shared = native.shared
local network = {}

---@type table<string, integer> members that are services, by host name and by address
network.service_ids = {}

local QUOTED_BYTES_MAX = 160
local REPLY_MIB_MAX = 16
local DOWNLOAD_MIB_MAX = 64 -- For `http` and `read` in a driver's own functions, which may fetch a backup.

---Shows a request or a reply on one line.
---@type fun(bytes: string, limit: integer?): string
function network.quote(bytes, limit)
  bytes, limit = native.hide(bytes), limit or QUOTED_BYTES_MAX
  local text = bytes:sub(1, limit):gsub("%s+$", ""):gsub("\r?\n", "\\n")
  text = text:gsub("[^ -~]", function(byte) return ("\\x%02x"):format(byte:byte()) end)
  return "`" .. text .. (#bytes > limit and "…`" or "`")
end

---Accepts a member, its id, or its name or address, alone or in "HOST:PORT" or a URL.
---@param value any
---@return integer? id
function network.find_member(value)
  local id = type(value) == "table" and value.id or value
  if type(id) == "string" then
    local host = id:gsub("^%a+://", ""):match("^%s*([^:/%s]*)")
    id = network.service_ids[host] or network.service_ids[host:match "^%a[^.]*"] -- As in POD.SERVICE.
      or tonumber(host:match("^m?(%d+)$") or host:match("^10%.0%.0%.(%d+)$") or "")
  end
  return shared.members[id] and shared.members[id].id
end

---@type fun(what: string, value: any): integer
function network.member_id(what, value)
  local id = network.find_member(value)
  check.that(id, what, value, 'a member, or its id, name or address, such as 1, "m1" or "10.0.0.1"')
  return id
end

---@class driver.socket
---@field handle driver.handle
---@field name string
---@field host? string nil for a Unix socket
---@field is_secure boolean
---@field buffer string
---@field timeout? number
local Socket = {}
Socket.__index = Socket

---@param socket driver.socket
---@param what string
---@return driver.handle
local function handle_of(socket, what)
  check.that(getmetatable(socket) == Socket, what, socket, "a socket; call it with a colon")
  if not tasks.current(what).scope.handles[socket.handle.id] then
    error(what .. ": the socket is closed; only those that `connect` opens outlast a call", 0)
  end
  return socket.handle
end

---@param socket driver.socket
local function fail_closed(socket)
  local cause = socket.handle.result
  tasks.raise("fail", socket.name .. ": " .. (cause == "" and "closed by the server" or cause))
end

---Beyond the limit, the request's outcome is unknown, and the report gets a warning.
---@type fun(socket: driver.socket, size: integer, limit_mib: integer)
local function check_size(socket, size, limit_mib)
  if size <= limit_mib << 20 then return end

  local text = ("a reply is longer than the limit of %d MiB"):format(limit_mib)
  socket.buffer = ""
  socket:close()
  native.note(text)
  tasks.raise("fail", socket.name .. ": " .. text)
end

---@type fun(socket: driver.socket, size: integer)
local function check_download(socket, size)
  if shared.template_client and tasks.current("read").scope.is_session then
    check_size(socket, size, REPLY_MIB_MAX)
  end
  check_size(socket, size, DOWNLOAD_MIB_MAX)
end

---@param socket driver.socket
---@return boolean has_grown false at the end of the stream
local function fill(socket)
  local handle = socket.handle
  if #handle.pieces == 0 and not handle.result then tasks.wait(handle, socket.name, socket.timeout) end
  if #handle.pieces == 0 then return false end
  socket.buffer, handle.pieces = socket.buffer .. table.concat(handle.pieces), {}
  if socket.buffer ~= "" then tasks.current(socket.name).received = socket.buffer end
  return true
end

---@param ... string|number
---@return driver.socket
function Socket:send(...)
  local handle, parts = handle_of(self, "socket:send"), table.pack(...)
  for i = 1, parts.n do parts[i] = check.text("socket:send", parts[i]) end
  if handle.result then fail_closed(self) end
  local task = tasks.current("socket:send")
  task.has_sent, task.sent, task.received = true, table.concat(parts), nil
  native.send(handle.id, task.sent)
  return self
end

---@param count integer
---@return string
function Socket:read(count)
  handle_of(self, "socket:read")
  check.that(type(count) == "number" and count >= 0 and count % 1 == 0, "socket:read", count, "a number of bytes")
  check_download(self, count)
  while #self.buffer < count do
    if not fill(self) then fail_closed(self) end
  end
  local bytes = self.buffer:sub(1, count)
  self.buffer = self.buffer:sub(count + 1)
  return bytes
end

---@return string
function Socket:read_line()
  handle_of(self, "socket:read_line")
  while not self.buffer:find("\n", 1, true) do
    check_size(self, #self.buffer, REPLY_MIB_MAX)
    if not fill(self) then fail_closed(self) end
  end
  local line = self:read((self.buffer:find("\n", 1, true)))
  return line:sub(1, line:sub(-2) == "\r\n" and -3 or -2)
end

---@return string
function Socket:read_all()
  local handle = handle_of(self, "socket:read_all")
  while fill(self) do check_size(self, #self.buffer, REPLY_MIB_MAX) end
  if handle.result ~= "" then fail_closed(self) end
  return self:read(#self.buffer)
end

function Socket:close() tasks.close { handle_of(self, "socket:close") } end

---@param what string
---@param tls? boolean|{ verify: boolean?, certificate: boolean? }
---@param host string
---@return { name: string, is_anonymous: boolean }? # nil for plain text. The server must prove a name other than ""
local function read_tls(what, tls, host)
  if not tls then return nil end
  local options = check.options(what, tls ~= true and tls or nil, { "verify", "certificate" })
  check.that(type(options.verify or false) == "boolean", what, options.verify, "true or false")
  check.that(type(options.certificate or false) == "boolean", what, options.certificate, "true or false")
  if options.verify == false then host = "" end
  return { name = host, is_anonymous = options.certificate == false }
end

---For protocols that negotiate TLS in plain text first.
---@param options? { verify: boolean? }
---@return driver.socket
function Socket:start_tls(options)
  local handle = handle_of(self, "socket:start_tls")
  if not self.host then error("socket:start_tls: a Unix socket has no TLS", 0) end
  if self.is_secure then error("socket:start_tls: the socket already uses TLS", 0) end
  if self.buffer ~= "" or #handle.pieces > 0 then tasks.raise("fail", self.name .. ": unread data before TLS") end
  self.is_secure = true
  native.start_tls(handle.id, read_tls("socket:start_tls", options or true, self.host))
  if not fill(self) then fail_closed(self) end
  return self
end

---@param what string
---@param host any
---@param port any
---@param tls? boolean|table
---@return integer id or 0 for the machine itself
---@return integer port
---@return string? read_tls
function network.endpoint(what, host, port, tls)
  local is_local = host == "localhost" or host == "127.0.0.1"
  local is_client = tasks.current(what).scope.is_session
  check.that(not (is_local and is_client), what, host, "a member: clients have their own machines")
  local id = is_local and 0 or network.member_id(what, host)
  return id, check.count(what .. ": port", port, 65535),
    read_tls(what .. ": tls", tls, is_local and "localhost" or "m" .. id)
end

---@param host any
---@param given_port integer
---@param options? { timeout: number?, tls: boolean|table? }
---@return driver.socket
function network.tcp(host, given_port, options)
  options = check.options("tcp", options, { "timeout", "tls" })
  local task, timeout = tasks.current("tcp"), options.timeout
  local id, port, tls = network.endpoint("tcp", host, given_port, options.tls)
  local is_local = id == 0
  local socket = setmetatable({
    host = is_local and "localhost" or "m" .. id,
    is_secure = tls ~= nil,
    timeout = timeout and check.duration("tcp: timeout", timeout),
    name = (is_local and host or "m" .. id) .. ":" .. port,
    handle = tasks.handle(native.connect(id, port, tls)),
    buffer = "",
  }, Socket)
  table.insert(task.owned, socket.handle)
  if not fill(socket) then fail_closed(socket) end -- An empty piece announces the connection.
  return socket
end

---@param path string
---@param options? { timeout: number? }
---@return driver.socket
function network.unix(path, options)
  local task, timeout = tasks.current("unix"), check.options("unix", options, { "timeout" }).timeout
  check.that(type(path) == "string" and path:find("^[/@]%Z*$"), "unix", path, 'an absolute path, or "@NAME"')
  check.that(not task.scope.is_session, "unix", path, "a call from a member: clients have their own machines")
  local socket = setmetatable({
    timeout = timeout and check.duration("unix: timeout", timeout),
    name = path,
    handle = tasks.handle(native.connect_unix(path)),
    buffer = "",
  }, Socket)
  table.insert(task.owned, socket.handle)
  if not fill(socket) then fail_closed(socket) end
  return socket
end

---@param socket driver.socket
---@param is_for_head boolean
---@return { status: integer, headers: table<string, string>, body: string }
local function read_response(socket, is_for_head)
  local parser, pieces, size = native.http_parser(is_for_head), {}, 0
  while true do
    local has_ended = socket.buffer == "" and not fill(socket)
    if has_ended and socket.handle.result ~= "" then fail_closed(socket) end
    local piece, response, wrong_line, expected = native.http_feed(parser, socket.buffer, has_ended)
    if wrong_line and shared.template_client then tasks.raise("fail", "the reply is not HTTP") end
    check.that(not wrong_line, "http", wrong_line, expected)
    size = size + #socket.buffer
    socket.buffer, pieces[#pieces + 1] = "", piece
    check_download(socket, size)
    if response then
      response.body = table.concat(pieces)
      return response
    end
    if has_ended then fail_closed(socket) end
  end
end

---@param method string
---@param url string
---@param options? { body: string?, json: any, headers: table<string, string>?, timeout: number?, tls: table? }
---@return { status: integer, headers: table<string, string>, body: string }
function network.http(method, url, options)
  check.that(type(method) == "string" and method:find("^%u+$"), "http", method, 'a method such as "GET"')
  options = check.options("http", options, { "body", "json", "headers", "timeout", "tls" })
  local secure, host, port, path = check.text("http: url", url):match("^http(s?)://([^:/]+):?(%d*)/?(%g*)$")
  check.that(host, "http", url, 'a URL such as "http://m1:8080/path"; url_encode escapes its parts')
  local body = options.json ~= nil and native.json_encode(options.json) or check.text("http: body", options.body or "")
  local headers = { Host = url:match("//([^/]*)"), Connection = "close", ["Content-Length"] = #body }
  headers["Content-Type"] = options.json ~= nil and "application/json" or nil
  for name, value in pairs(options.headers or {}) do
    check.that(type(name) == "string", "http: headers", value, '{ Name = "value" }')
    headers[name:lower():gsub("%f[%a]%a", string.upper)] = value
  end
  local lines = { ("%s /%s HTTP/1.1"):format(method, path) }
  for name, value in pairs(headers) do lines[#lines + 1] = name .. ": " .. check.text("http: headers", value) end
  check.that(secure == "s" or not options.tls, "http", url, "an https URL, since `tls` is set")
  local tls = secure == "s" and (options.tls or true)
  local socket = network.tcp(host, tonumber(port) or tls and 443 or 80, { timeout = options.timeout, tls = tls })
  socket:send(table.concat(lines, "\r\n"), "\r\n\r\n", body)
  local task = tasks.current("http")
  task.sent = method .. " /" .. path .. " " .. body
  local response = read_response(socket, method == "HEAD")
  task.received = response.status .. " " .. response.body
  socket:close()
  return response
end

return network
