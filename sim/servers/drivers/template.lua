-- SPDX-License-Identifier: Apache-2.0
-- Parses and fills a driver's templates. Nothing here does I/O.
--
--     text       literal bytes, {PLACEHOLDER}, and the lists <allSTEXT> and <othersSTEXT>, whose S is the separator
--     command    text, which is split into words after it was filled
--     request    METHOD :PORT/PATH BODY, GRPC[S] :PORT/SERVICE/METHOD JSON, or :PORT LINE
--
-- Each placeholder of a request has a place, which is fixed at parsing and decides how its value is escaped.
local require = ...
local native = require "native"
local check = require "drivers.check"
local shared = native.shared
local assert = native.assert
local template = {}

local MEMBER_NAMES = { "id", "index", "name", "address", "count" }
local METHODS = { "GET", "PUT", "POST", "PATCH", "DELETE", "GRPC", "GRPCS" }
local SHELL_WORDS = { ["&"] = true, ["&&"] = true, ["|"] = true, ["||"] = true, [";"] = true }
local TEXT_BYTES_MAX = 65536

local KEY, VALUE, LEASE = { "key", "number" }, { "value" }, { "lease", "lease_number" }
local TTL, MEMBER = { "ttl", "ttl_ms" }, { "id", "index", "name", "address" }
---@type table<string, { [integer]: string[], optional: string[]? }> a request needs one placeholder of each group
local OPERANDS = {
  put = { KEY, VALUE }, get = { KEY }, get_own = { KEY }, delete = { KEY }, cas = { KEY, VALUE, { "expected" } },
  put_with_lease = { KEY, VALUE, LEASE, optional = TTL }, grant = { optional = { "ttl", "ttl_ms", "lease_number" } },
  renew = { LEASE, optional = TTL }, revoke = { LEASE }, lookup = { LEASE },
  add_member = { MEMBER }, remove_member = { MEMBER }, members = {}, leave = {}, compact = {},
}

---@alias template.place "url"|"word"|"json_string"|"json_value"|"raw"
---@alias template.text (string|template.placeholder|template.list)[]

---@class template.placeholder
---@field name string
---@field place? template.place

---@class template.list
---@field has_self boolean
---@field separator string
---@field item template.text

---@class template.request
---@field has_tls? boolean it was written with https://, or as GRPCS, whose method is GRPC
---@field tls? { verify: boolean, certificate: boolean } the options of its connections
---@field method? string nil for a line protocol
---@field port template.text
---@field path template.text
---@field body template.text or the line
---@field content_type? string
---@field places table<string, template.place> of the placeholders that it has

---@type fun(list: string[], wanted: string): boolean
local function has(list, wanted)
  for _, item in ipairs(list) do
    if item == wanted then return true end
  end
  return false
end

---@type fun(what: string, text: string, at: integer, names: string[]): template.placeholder?, integer?
local function read_placeholder(what, text, at, names)
  local name, closing, after = text:match("^{([%a_][%w_]*)(}?)()", at)
  if not name then return nil end
  if closing == "" then
    check.that(not has(names, name), what, "{" .. name, 'a closing "}"')
    return nil
  end
  check.one_of(what .. ": unknown placeholder", name, names)
  return { name = name }, after
end

---Other angle brackets are literal, unless they enclose a placeholder and so must have meant a list.
---@type fun(what: string, text: string, at: integer): template.list?, integer?
local function read_list(what, text, at)
  local word, rest, closing, after = text:match("^<(%a+)([^>]*)(>?)()", at)
  if not word then return nil end
  if word ~= "all" and word ~= "others" then
    local is_misspelt = rest:find("{%a+}") and not rest:find("^%s[^=]*=[\"']") -- XML tags have attributes.
    if is_misspelt then check.one_of(what .. ": unknown list", word, { "all", "others" }) end
    return nil
  end

  local whole = text:sub(at, after - 1)
  check.that(not rest:find("<all%A") and not rest:find("<others%A"), what, whole, "no list inside a list")
  check.that(closing == ">", what, whole, 'a closing ">"')
  check.that(rest:find("^[%s%p].") and not rest:find("^{"), what, whole,
    ("a separator and a text, as in <%s,{name}:7001>"):format(word))
  return { has_self = word == "all", separator = rest:sub(1, 1), item = template.parse(what, rest:sub(2)) }, after
end

---A secret is literal, whatever it contains. Returns the rest of one that covers this position.
---@type fun(text: string, at: integer): string?, integer?
local function read_secret(text, at)
  for _, value in pairs(shared.secrets or {}) do
    local first, last = text:find(value, math.max(1, at - #value + 1), true)
    if first and first <= at then return text:sub(at, last), last + 1 end
  end
end

---@param what string the place and the field, for errors
---@param text string
---@param ... string placeholders besides those of a member
---@return template.text
function template.parse(what, text, ...)
  check.that(#text <= TEXT_BYTES_MAX, what, #text, "at most " .. TEXT_BYTES_MAX .. " bytes")
  local names = table.move(MEMBER_NAMES, 1, #MEMBER_NAMES, select("#", ...) + 1, { ... })
  local parts, at = {}, 1
  while at <= #text do
    local part, after = read_secret(text, at)
    if not part then part, after = text:match("^\\([{<])()", at) end
    if not part then part, after = read_placeholder(what, text, at, names) end
    if not part then part, after = read_list(what, text, at) end
    if not part then part, after = text:match("^(.[^{<\\]*)()", at) end
    assert(after > at, "the parser of templates advances")
    parts[#parts + 1], at = part, after
  end
  return parts
end

-- --- filling ---

---@type fun(byte: string): string
local function percent(byte) return ("%%%02X"):format(byte:byte()) end

---@type table<template.place, fun(value: string|integer): string>
local escapes = { raw = tostring, json_value = native.json_encode }

function escapes.url(value) return (tostring(value):gsub("[^%w._~-]", percent)) end

function escapes.json_string(value) return native.json_encode(tostring(value)):sub(2, -2) end

-- Line protocols have no common escape, so the server stores this form. No word can be empty.
function escapes.word(value)
  if value == "" then return "%" end
  local word = tostring(value):gsub("[^%w._/-]", percent)
  assert(not word:find("%G"), "an escaped value is one word")
  return word
end

---@type fun(word: string): string
function template.unescape_word(word)
  if word == "%" then return "" end
  return (word:gsub("%%(%x%x)", function(digits) return string.char(tonumber(digits, 16)) end))
end

---@type fun(m: table, name: string): string|integer
local function member_field(m, name)
  if name == "index" then return m.id - 1 end
  if name == "count" then return #(m.peers or m.members) end
  return m[name]
end

---@type fun(parts: template.text, m: table, values: table<string, string|integer>?): string
function template.fill(parts, m, values)
  local out = {}
  for slot, part in ipairs(parts) do
    if type(part) == "string" then
      out[slot] = part
    elseif part.name then
      out[slot] = escapes[part.place or "raw"](values and values[part.name] or member_field(m, part.name))
    else
      local items = {}
      for _, peer in ipairs(m.peers or m.members) do
        if part.has_self or peer.id ~= m.id then table.insert(items, template.fill(part.item, peer)) end
      end
      out[slot] = table.concat(items, part.separator)
    end
  end
  return table.concat(out)
end

---@type fun(count: integer): table[]
function template.sample_members(count)
  local members = {}
  for id = 1, count do members[id] = { id = id, name = "m" .. id, address = "10.0.0." .. id, members = members } end
  return members
end

-- --- commands ---

---@type fun(text: string, at: integer): string?, integer?
local function read_double_quoted(text, at)
  if text:sub(at, at) ~= '"' then return nil end
  local stop = text:find('["\\]', at + 1)
  while stop and text:sub(stop, stop) == "\\" do stop = text:find('["\\]', stop + 2) end
  if not stop then return nil end
  return text:sub(at + 1, stop - 1):gsub('\\(["\\$`])', "%1"), stop + 1
end

---Quotes and backslashes group and escape as in a shell.
---@type fun(what: string, text: string): string[]
function template.split(what, text)
  local words, at = {}, text:find("%S")
  while at do
    local bare, word = text:match("^%S+", at), ""
    check.that(not SHELL_WORDS[bare] and not bare:find("^%d?>"), what, bare, "one command, since no shell runs it")

    while text:find("^%S", at) do
      local piece, after = text:match("^'([^']*)'()", at)
      if not piece then piece, after = read_double_quoted(text, at) end
      if not piece then piece, after = text:match("^\\(.?)()", at) end
      if not piece then piece, after = text:match("^([^%s'\"\\]+)()", at) end
      check.that(piece, what, text:sub(at), "a closing quote")
      assert(after > at, "the parser of commands advances")
      word, at = word .. piece, after
    end
    if bare ~= "\\" then table.insert(words, word) end -- A line's continuation is no word.
    at = text:find("%S", at)
  end
  return words
end

---@param what string
---@param text string
---@return string[] words
---@return table<string, string> variables that precede the program
function template.split_command(what, text)
  local words, variables = template.split(what, text), {}
  while words[1] and words[1]:find("^[%a_][%w_]*=") do
    local name, value = table.remove(words, 1):match("^(.-)=(.*)")
    variables[name] = value
  end
  check.that(words[1], what, text, 'a command such as "./server --id {id}"')
  return words, variables
end

-- --- requests ---

---@type fun(parts: template.text, place: template.place|"json", places: table<string, template.place>): template.text
local function put_in_place(parts, place, places)
  local before = ""
  for _, part in ipairs(parts) do
    if type(part) == "string" then
      before = before .. part
    elseif part.name then
      part.place = place
      if place == "json" then
        local _, quote_count = before:gsub("\\.", ""):gsub('"', "")
        part.place = quote_count % 2 == 1 and "json_string" or "json_value"
      end
      assert(escapes[part.place], "each place has an escape")
      places[part.name] = part.place
    end
  end
  return parts
end

---@param body string
---@param is_http boolean
---@return template.place|"json"
---@return string? content_type
local function classify_body(body, is_http)
  if body:find("^[{[]") and not body:find("^{[%w_]+}") then return "json", "application/json" end
  if is_http and body:find("^{%a+}$") then return "raw" end
  if is_http and body:find("^[%w_{}.-]+=%S*$") then return "url", "application/x-www-form-urlencoded" end
  return "word"
end

---@type fun(what: string, text: string): template.text
function template.parse_header(what, text)
  check.that(not text:find("%c"), what, text, "one line")
  return put_in_place(template.parse(what, text, "key", "number", "serial"), "word", {})
end

---@type fun(text: string): boolean
function template.is_request(text) return text:find("^%s*%a*%s*:[^%s/]") ~= nil end

---@type fun(operation: string): string[]
local function placeholders_of(operation)
  local names = { "serial", table.unpack(OPERANDS[operation].optional or {}) }
  for _, group in ipairs(OPERANDS[operation]) do
    if group ~= MEMBER then table.move(group, 1, #group, #names + 1, names) end
  end
  return names
end

---@type fun(what: string, text: string, operation: string, places: table<string, template.place>)
local function check_operands(what, text, operation, places)
  for _, group in ipairs(OPERANDS[operation]) do
    local is_present = group == MEMBER and text:find("<all%A") ~= nil
    for _, name in ipairs(group) do is_present = is_present or places[name] ~= nil end
    check.that(is_present, what, text, ("a request with {%s}"):format(table.concat(group, "} or {")))
  end
end

---@type fun(what: string, text: string, operation: string): template.request
function template.parse_request(what, text, operation)
  local plain, https_count = text:gsub("^(%s*%a+%s+)https://:", "%1:")
  local method, port, path, body = plain:match("^%s*(%a*)%s*:([^%s/]+)(%S*)%s*(.*)$")
  check.that(method, what, text, '"METHOD :PORT/PATH BODY" or ":PORT LINE", without a host')
  local is_http = method ~= ""
  if is_http then
    check.one_of(what .. ": method", method, METHODS)
    check.that(not path:find("%G"), what, path, "a path in ASCII")
  else
    check.that(path == "", what, text, 'a method before the port, as in "GET :8080/path"')
    check.that(body ~= "", what, text, "a line after the port")
  end

  local names, places = placeholders_of(operation), {}
  local place, content_type = classify_body(body, is_http)
  local request = { method = is_http and method or nil, content_type = content_type, places = places }
  request.has_tls = https_count > 0 or nil
  request.port = template.parse(what, port)
  request.path = put_in_place(template.parse(what, path, table.unpack(names)), "url", places)
  request.body = put_in_place(template.parse(what, body, table.unpack(names)), place, places)
  check_operands(what, text, operation, places)

  local m = template.sample_members(1)[1]
  local digits = template.fill(request.port, m)
  check.that(digits:find("^%d+$"), what .. ": port", port, "a number")
  check.count(what .. ": port", digits, 65535)
  local sample = template.fill(request.body, m, {
    key = "k", value = "v", expected = "e", number = 1, serial = 1, lease = 1, lease_number = 1, ttl = 1, ttl_ms = 1,
  })
  check.that(place ~= "json" or pcall(native.json_decode, sample), what, body, "valid JSON")
  if method == "GRPC" or method == "GRPCS" then
    request.method, request.has_tls = "GRPC", method == "GRPCS" or request.has_tls
    require("drivers.grpc").check_path(what, path)
    check.that(place == "json" and body:find("^{"), what, body, 'fields by number, as in {"1":"{key}"}')
    require("drivers.protobuf").encode_json(what, sample)
  end
  return request
end

return template
