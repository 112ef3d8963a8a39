-- Hosts the modules of templates without a simulation. `host.serve(request)` plays the servers, and returns a reply:
-- { text }, with `status` and `location` for HTTP, or { status, fields } for gRPC. A reply on a line may instead have
-- `pieces`, each { time, bytes }, and then an `ending`: "" for a close, or an error's text.
local law = require "law"
local TIMEOUT = 5

local function raise(kind, reason) error { kind = kind, reason = reason } end

local function try(...)
  local is_ok, result = pcall(...)
  if not is_ok and type(result) ~= "table" then error(result, 0) end
  return is_ok, result
end

local function exchange(host, request)
  table.insert(host.requests, request)
  local reply = host.serve(request) or raise("timeout", "no reply")
  host.task.sent, host.task.received = request.body or "", reply.text or ""
  return reply
end

local function connect(host)
  local socket, pieces, ending = { buffer = "", handle = {} }, nil, nil
  local function fill()
    if not pieces[1] and ending then
      socket.handle.result = ending
      raise("fail", "closed")
    end

    local limit = math.min(host.task.deadline, host.time + (socket.timeout or TIMEOUT))
    if not pieces[1] or pieces[1][1] > limit then
      host.time = limit
      raise("timeout", "timed out")
    end
    local piece = table.remove(pieces, 1)
    host.time, socket.buffer = piece[1], socket.buffer .. piece[2]
  end

  function socket.send(_, line)
    local reply = exchange(host, { body = line })
    pieces, ending = { table.unpack(reply.pieces or { { 0, reply.text .. "\n" } }) }, reply.ending
    return socket
  end
  function socket.read(_, count)
    while #socket.buffer < count do fill() end
    local bytes = socket.buffer:sub(1, count)
    socket.buffer = socket.buffer:sub(count + 1)
    return bytes
  end
  function socket.read_line()
    while not socket.buffer:find "\n" do fill() end
    return (socket:read((socket.buffer:find "\n")):gsub("\r?\n", ""))
  end
  return socket
end

local function add_network(host)
  host.network = { quote = function(text) return "`" .. text .. "`" end, tcp = function() return connect(host) end }
  function host.network.find_member(name) return tonumber(name:match "^m([1-3])$") end
  function host.network.http(method, url, options)
    local reply = exchange(host, { method = method, url = url, body = options.body, headers = options.headers })
    return { status = reply.status, body = reply.text or "", headers = { location = reply.location } }
  end
end

local function add_grpc(host)
  function host.grpc.call(_, _, path, message)
    local reply = exchange(host, { url = path, fields = host.protobuf.decode(message) })
    return { status = reply.status, message = reply.text, body = host.protobuf.encode("reply", reply.fields or {}) }
  end
end

-- The result is also the table that the modules share.
return function(driver)
  local host = { driver = driver, text = "", path = "d.lua", is_template = {}, learned = { reply_end = "line" },
    is_session = true, follows_redirects = true, unlearned = {}, written = {} }
  for kind in pairs(law.set "paths stored found absent own_found own_absent deleted missing refused") do
    host.learned[kind] = {}
  end

  local function ignore() end
  local globals = { base64 = { encode = string.reverse, decode = string.reverse } }
  function globals.write_file(path, text) host.written[path] = text end
  host.tasks = { raise = raise, try = try, current = function() return host.task end }
  host.native = { json_encode = json.encode, json_decode = json.decode, assert = law.that, hide = tostring,
    describe = tostring, nearest = ignore, place = ignore, note = ignore, observe_reply = ignore,
    exempt_read = ignore }
  function host.native.unique_value() return "8420001" end
  function host.native.now() return host.time end
  function host.native.note_doubt(key) host.doubted = key end
  function host.native.note_unlearned(text) table.insert(host.unlearned, text) end
  function host.connection_for(_, m) return m end
  add_network(host)

  host.native.shared = host
  local models = { ["drivers.network"] = host.network, ["drivers.tasks"] = host.tasks }
  local import = law.modules(host.native, globals, models)
  for name in pairs(law.set "grpc protobuf replies shapes template template_client template_start") do
    host[name] = import("drivers." .. name)
  end
  add_grpc(host)

  -- Returns "done", "absent", "=VALUE", or "failed" and the reason.
  function host.ask(name, key, value)
    host.time, host.requests, host.doubted = 0, {}, nil
    host.task = { scope = { is_session = host.is_session }, deadline = TIMEOUT,
      follows_redirects = host.follows_redirects }
    if value then host.template_client.note_write(key, value) end

    local is_ok, result = try(driver[name], { id = 1 }, key, value)
    if not is_ok then return "failed", result.reason end
    if result == true then return "done" end
    return result and "=" .. result or "absent"
  end

  -- The servers give these replies in turn, and then none.
  function host.script(...)
    local replies = { ... }
    function host.serve() return table.remove(replies, 1) end
  end

  local strings = {}
  for name in ("put get delete get_own cas"):gmatch("%S+") do
    if type(driver[name]) == "string" then table.insert(strings, name) end
  end
  if driver.get then host.template_client.install(driver, strings) end
  return host
end
