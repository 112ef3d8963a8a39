-- Properties of sim/servers/drivers/template.lua, which parser.sh wraps as a module.
local native = { json_encode = json.encode, json_decode = json.decode, describe = tostring, nearest = function() end,
  hide = tostring, shared = {} }
function native.assert(holds, invariant) expect(not not holds, invariant) end

local modules = { native = native }
local function import(name) return modules[name] end
modules["drivers.check"] = require "check" (import)
local template = require "template" (import)
local m = template.sample_members(3)[2]

local PIECES = {
  "{", "}", "<", ">", "{key}", "{value}", "{id}", "{name", "<all,", "<others ", "\\", '"', "'", " ", ":", "/", "%",
  "%1", "=", "&", "\n", "\r", "\0", "é", "a", "80", "[", "GET",
}
local REQUESTS = {
  'PUT :8080/kv/{key} {"value":"{value}"}', ":700{id} SET {key} {value}", "POST :80/set key={key}&value={value}",
}
local COMMAND = "./server --id {id} --peers '<others,{name}:7001>'"

local function random_text(most)
  local parts = {}
  for i = 1, random(0, most) do parts[i] = choose(PIECES) end
  return table.concat(parts)
end

local function as_request(text)
  local request = template.parse_request("place", text, "put")
  local values = { key = random_text(4), value = random_text(4), number = 1, serial = 1 }
  assert(not template.fill(request.path, m, values):find("%G"), "a path has a space")
  template.fill(request.body, m, values)
end

local function as_command(text) template.split("place", template.fill(template.parse("place", text), m)) end

scenario "a damaged template is accepted, or refused with its place" { run = function()
  local counts = { [true] = 0, [false] = 0 }
  for round = 1, 400 do
    local text, parse, other = choose(REQUESTS), as_request, as_command
    if round % 2 == 0 then text, parse, other = COMMAND, as_command, as_request end
    -- The other kind's parser gets only one text in five, because it refuses nearly all of them.
    if round % 5 == 0 then parse = other end
    for _ = 1, random(3) do
      local cut = random(0, #text)
      text = text:sub(1, cut) .. random_text(2) .. text:sub(cut + random(3))
    end
    local is_accepted, err = pcall(parse, text)
    expect(is_accepted or err:find("^place.*: found .*, expected "), ("%q: %s"):format(text, tostring(err)))
    counts[is_accepted] = counts[is_accepted] + 1
  end
  expect(counts[true] > 40 and counts[false] > 40)
end }

local function unpercent(text)
  return (text:gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

scenario "any value arrives whole, and only in its own place" { run = function()
  for _ = 1, 100 do
    local values = { key = "k", value = random_text(6) }
    local function filled(text, part)
      return template.fill(template.parse_request("place", text, "put")[part], m, values)
    end
    local object = json.decode(filled([[PUT :1/{key} {"a":"\"{value}","b":{value}}]], "body"))
    expect(object.a == '"' .. values.value and object.b == values.value)
    expect(unpercent(filled("PUT :1/{key}/{value}", "path"):match "^/k/([^/?&%s]*)$") == values.value)
    expect(unpercent(filled("PUT :1/ k={key}&v={value}", "body"):match "^k=k&v=([^&=%s]*)$") == values.value)
    expect(template.unescape_word(filled(":1 SET {key} {value}", "body"):match "^SET k (%g+)$") == values.value)
    expect(filled("PUT :1/{key} {value}", "body") == values.value)
  end
  local command = template.fill(template.parse("place", [[x <all {index}> '<others, {name}>' \{id}]]), m)
  expect(table.concat(template.split("place", command), "|") == "x|0|1|2| m1, m3|{id}")
end }
