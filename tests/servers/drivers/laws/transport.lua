-- The ends of replies on a line, and the redirects of HTTP (RFC 9110, 15.4; RFC 3986, 5.4).
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/servers/drivers FILE
local law, new_host = require "law", require "host"
local is, BOTH = law.is, law.BOTH

local function on_lines(reply_end, ...)
  local host = new_host { put = ":1 SET {key} {value}", get = ":1 GET {key}",
    replies = { found = { "is {value}", '{"is":"{value}"}', "$value {value}" }, absent = "none", refused = "busy" } }
  host.learned.reply_end = reply_end
  for _, value in ipairs { ... } do host.template_client.note_write("k", value) end
  return host
end

law.each("a reply arrives whole wherever it is split", { { "line", "close", "silence" }, { 1, 2, 3, 4, 5, 6 } },
  function(reply_end, cut)
    local host, text = on_lines(reply_end, "ab", "abcd"), "is abcd" .. (reply_end == "line" and "\r\n" or "")
    host.script { pieces = { { 0, text:sub(1, cut) }, { random(0.06, 1.5), text:sub(cut + 1) } },
      ending = reply_end == "close" and "" or nil }
    is("=abcd", host.ask("get", "k"))
  end)

law.rows("the client waits long only for a reply that may go on", {
  { "is abcd", "=abcd", false }, { "is x", "=x", false }, { "none", "absent", false }, { "busy", "failed", false },
  { '{"is":"abc"}', "=abc", false }, { "what\n", "failed", false }, { "$2\r\nab\r\n", "=ab", false },
  { "is ab", "=ab", true }, { "is abc", "failed", true }, { "what", "failed", true },
}, function(text, wanted, waits)
  local host = on_lines("silence", "ab", "abcd")
  host.script { pieces = { { 0, text } } }
  is({ wanted, waits }, { host.ask("get", "k"), host.time > 1 })
end)

law.rows("a number after a dollar sign is a size, unless values have that form", {
  { "${value}", "$8420089\r\n", "=8420089" }, { "${value}", "$2\r\n", "=2" },
  { "$value {value}", "$7\r\n8420089\r\n", "=8420089" }, { "$value {value}", "$2\r\n", "failed" },
  { "$value {value}", "+8420089\r\n", "=8420089" }, { "$value {value}", "+QUEUED\r\n", "failed" },
}, function(found, text, wanted)
  local host = new_host { put = ":1 SET {key} {value}", get = ":1 GET {key}", replies = { found = found } }
  for _, value in ipairs { "8420089", "2" } do host.template_client.note_write("k", value) end
  host.script { pieces = { { 0, text } } }
  is(wanted, host.ask("get", "k"))
end)

law.each("the first boot waits long until it knows how replies end", { BOTH }, function(is_known)
  local host = on_lines(is_known and "silence" or nil)
  host.is_first_boot = true
  host.script { pieces = { { 0, "what" } } }
  host.ask("get", "k")
  is({ not is_known, "silence" }, { host.time > 1, host.task.reply_end })
end)

law.rows("neither a reset nor the deadline ends a reply", {
  { "silence", 4.94, false, "absent" }, { "silence", 4.96, false, "failed" }, { "close", 0, false, "failed" },
  { "silence", 0, "", "absent" }, { "silence", 0, "reset", "failed" },
}, function(reply_end, time, ending, wanted)
  local host = on_lines(reply_end)
  host.script { pieces = { { time, "none" } }, ending = ending }
  is(wanted, host.ask("get", "k"))
end)

local function on_http(read_method, stored)
  local host = new_host { put = "PUT :80/a/{key}?q v={value}", get = (read_method or "GET") .. " :80/a/{key}?q",
    delete = "DELETE :80/a/{key}?q", get_own = "GET :80/a/{key}?q",
    replies = { stored = { "200 ok", stored }, deleted = "200 ok", found = "200 is {value}", absent = "200 none" } }
  host.learned.reply_end = nil

  -- Returns the outcome, and the requests after the first.
  function host.follow(name, ...)
    host.script(...)
    local seen = { (host.ask(name, "k", name == "put" and "v" or nil)) }
    for i = 2, #host.requests do seen[i] = host.requests[i].method .. " " .. host.requests[i].url:sub(8) end
    return seen
  end
  return host
end

local OK, FOUND, ABSENT = { status = 200, text = "ok" }, { status = 200, text = "is v" },
  { status = 200, text = "none" }
local function to(location, status) return { status = status or 307, location = location } end

law.rows("a location is followed only to another place on a member", {
  { "g", "m1:80/a/g" }, { "/g#f", "m1:80/g" }, { "?y", "m1:80/a/k?y" }, { "//m2", "m2:80/" },
  { "http://m2/a/k?q", "m2:80/a/k?q" }, { "http://m1:1/a/k?q", "m1:1/a/k?q" }, { "//m3:65535?y", "m3:65535/?y" },
  { "//m2:0/" }, { "//m2:65536/" }, { "//m4/" }, { "https://m2/" }, { "/a b" }, { "/a/k?q" },
}, function(location, wanted)
  for _, status in ipairs { 301, 302, 303, 307, 308 } do
    local host = on_http()
    host.template_client.note_write("k", "very long")
    is(wanted and { "=v", "GET " .. wanted } or { "failed" }, host.follow("get", to(location, status), FOUND))
  end
end)

law.rows("a location is resolved as in the examples of RFC 3986, 5.4", {
  { "./g", "/b/c/g" }, { "g/", "/b/c/g/" }, { "g?y", "/b/c/g?y" }, { ".", "/b/c/" }, { "./", "/b/c/" }, { "..", "/b/" },
  { "../", "/b/" }, { "../g", "/b/g" }, { "../..", "/" }, { "../../g", "/g" }, { "../../../../g", "/g" },
  { "/./g", "/g" }, { "/../g", "/g" }, { "g.", "/b/c/g." }, { "..g", "/b/c/..g" }, { "./../g", "/b/g" },
  { "./g/.", "/b/c/g/" }, { "g/./h", "/b/c/g/h" }, { "g;x=1/../y", "/b/c/y" }, { "g?y/../x", "/b/c/g?y/../x" },
  { "g#s/../x", "/b/c/g" }, { "g//h", "/b/c/g//h" }, { "HTTP://M1/x/../G", "/G" }, { "hTtP://m1:/g", "/g" },
}, function(location, wanted)
  local host = new_host { get = "GET :80/b/c/{key}?q" }
  host.script(to(location))
  host.ask("get", "d")
  is("http://m1:80" .. wanted, host.requests[2].url)
end)

law.each("eight redirects are followed", { { 8, 9 } }, function(count)
  local replies = { [count + 1] = FOUND }
  for i = 1, count do replies[i] = to("/" .. i) end
  is(count == 8 and "=v" or "failed", on_http().follow("get", table.unpack(replies))[1])
end)

law.each("a request for one member stays there", { { "get", "get_own" }, BOTH, BOTH, { "m1", "m2" } },
  function(name, follows, has_redirects, target)
    local host = on_http()
    host.follows_redirects, host.learned.has_redirects = follows, has_redirects
    local is_followed = target == "m1" or name == "get" and follows and has_redirects
    is(is_followed and "=v" or "failed", host.follow(name, to("//" .. target), FOUND)[1])
  end)

law.each("only a 303 changes the method", { { 301, 302, 303, 307, 308 } }, function(status)
  local method = status == 303 and "GET" or "POST"
  is({ "=v", method .. " m2:80/" }, on_http("POST").follow("get", to("//m2", status), FOUND))
  if status ~= 303 then is({ "done", "PUT m2:80/" }, on_http().follow("put", to("//m2", status), OK)) end
end)

law.each("a write that another member shows must be read back", { { "put", "delete" }, BOTH }, function(name, is_there)
  local host = on_http()
  local seen = host.follow(name, to("//m2", 303), OK, is_there and FOUND or ABSENT)
  is({ is_there == (name == "put") and "done" or "failed", "GET m2:80/", "GET m1:80/a/k?q" }, seen)
  is({}, { host.requests[2].body, host.requests[2].headers["Content-Type"], host.unlearned[1] })
end)

law.rows("a redirect within the server may acknowledge a write", {
  { 302, "302", { "done" } }, { 302, "204", { "failed" } }, { 303, "303", { "done" } },
  { 303, "204", { "done", "GET m1:80/r" } }, { 307, "307", { "done", "PUT m1:80/r" } },
}, function(status, declared, wanted) is(wanted, on_http("GET", declared).follow("put", to("/r", status), OK)) end)

law.rows("a 303 is itself the reply if its target has no result", {
  { 404, 303 }, { 405, 303 }, { 501, 303 }, { 307, 303 }, { 403, 403 }, { 500, 500 }, { 200, 200 },
}, function(status, wanted)
  local host = on_http()
  host.follow("put", to("/r", 303), to("//m4", status))
  is(wanted, host.task.reply.status)
end)

law.times("a relative location after an empty path starts at the root", 1, function()
  local host = new_host { get = "POST :80 {key}" }
  host.script(to "g")
  host.ask("get", "k")
  is("http://m1:80/g", host.requests[2].url)
end)
