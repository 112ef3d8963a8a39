-- The rule for replies: declarations that match in part, and learned forms that gain fields.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/servers/drivers FILE
local law, new_host = require "law", require "host"
local is, has, BOTH = law.is, law.has, law.BOTH
local VALUE = "faultlinevalueaz"

-- `samples` has what the first boot saw, by kind, each as a status and a text.
local function having(samples, declared)
  local host = new_host { put = "PUT :80/{key} {value}", get = "GET :80/{key}", replies = declared }
  host.notes = {}
  function host.native.note(text) table.insert(host.notes, text) end
  for kind, sample in pairs(samples) do
    local reply = host.shapes.reply(sample[1], sample[2], true)
    host.shapes.add(host.learned[kind], host.shapes.of(reply, kind == "found" and VALUE or nil))
  end

  function host.answer(name, ...)
    local replies = {}
    for slot, reply in ipairs { ... } do replies[slot] = { status = reply[1], text = reply[2] } end
    host.script(table.unpack(replies))
    return (host.ask(name, "k", name == "put" and "v" or nil))
  end
  return host
end

local NAMES = { "a", "b2", "data", "x y", 'q"}' }

local function draw_object(depth)
  local object = {}
  for _ = 1, random(3) do
    local scalar = choose { true, false, random(0, 99), "word", 'a,"b":{', { 1, "two" } }
    object[choose(NAMES)] = depth > 0 and random(3) == 1 and draw_object(depth - 1) or scalar
  end
  return object
end

local function is_object(value) return type(value) == "table" and not value[1] end

local function with_more_fields(object)
  local copy = { [choose { "0", "c", "zz" }] = draw_object(1) }
  for name, value in pairs(object) do copy[name] = is_object(value) and with_more_fields(value) or value end
  return copy
end

-- Removes or changes one of the form's fields in a reply that has them all.
local function spoil(reply, form)
  local names = {}
  for name in pairs(form) do names[#names + 1] = name end
  local name = choose(names)
  if is_object(form[name]) then return spoil(reply[name], form[name]) end
  reply[name] = choose(BOTH) and "changed" or nil
end

law.times("a declared object matches exactly the replies that have its fields", 200, function()
  local form = draw_object(2)
  local reply, status = with_more_fields(form), choose { "", "200 " }
  local host = having({}, { stored = status .. law.given(json.encode(form)) })
  is("done", host.answer("put", { 200, law.given(json.encode(reply)) }))
  is(status == "" and "done" or "failed", host.answer("put", { 201, json.encode(reply) }))
  spoil(reply, form)
  is("failed", host.answer("put", { 200, law.given(json.encode(reply)) }))
end)

law.times("a learned reply with a value matches after it gains fields, in doubt", 200, function()
  local form = draw_object(2)
  form.value = VALUE
  local host, reply = having { found = { 200, law.given(json.encode(form)) } }, with_more_fields(form)
  host.template_client.note_write("k", "v")
  reply.value = "v"
  is({ "=v", "k" }, { host.answer("get", { 200, law.given(json.encode(reply)) }), host.doubted })
  reply.value = "nobody's"
  is("failed", host.answer("get", { 200, json.encode(reply) }))
end)

law.rows("a part of a reply", {
  { "200", { 200, "anything" }, "done" }, { "200", { 201, "" }, "failed" },
  { "kept", { 200, "it is kept." }, "done" }, { "200 kept", { 202, "it is kept." }, "failed" },
  { "k.pt", { 200, "kept" }, "failed" }, { "copies: #", { 200, "ok, copies: 12." }, "done" },
  { '"ok": true', { 200, '{"n": 1, "ok": true}' }, "done" },
  { '{ "z": #, "a": true }', { 200, '{"a":true,"m":0,"z":17}' }, "done" },
  { '{"a":true}', { 200, 'OK {"n":1, "a":true}' }, "done" }, { '{"a":true}', { 200, '{"n":{"a":true}}' }, "failed" },
}, function(form, reply, wanted) is(wanted, having({}, { stored = form }).answer("put", reply)) end)

law.rows("the exact declaration wins, and two others are ambiguous", {
  { "OK", "OK not", "OK not", "failed", false }, { "OK done", "OK", "OK done", "done", false },
  { "OK", "not", "OK not", "failed", true }, { "OK", "not", "OK fine", "done", false },
  { "200 OK", "200 OK", "OK", "failed", true },
}, function(stored, refused, text, wanted, is_ambiguous)
  local function exact(form) return form == text and "200 " .. form or form end
  local host = having({}, { stored = exact(stored), refused = exact(refused) })
  is({ wanted, is_ambiguous }, { host.answer("put", { 200, text }), host.notes[1] ~= nil })
  if is_ambiguous then has("the driver is ambiguous", host.notes) end
end)

law.times("a released declaration takes no learned reply of another meaning, and no client's value", 1, function()
  local host = having({ stored = { 200, "fine" }, found = { 200, "is " .. VALUE }, refused = { 200, "NOT OK" } },
    { refused = "200 ERR", stored = "200 OK" })
  host.template_client.note_write("k", "ERR")
  is("=ERR", host.answer("get", { 200, "is ERR" }))
  is("failed", host.answer("put", { 200, "NOT OK" }))
  is("done", having({ stored = { 200, "fine" } }, { refused = "200" }).answer("put", { 200, "fine" }))
end)

law.times("a declaration takes the numbers that it names out of a learned form", 1, function()
  local host = having({ stored = { 200, '{"copies":2,"ok":true}' } }, { refused = '{"copies":1}' })
  host.shapes.add(host.learned.stored, host.shapes.of(host.shapes.reply(200, '{"copies":3,"ok":true}', true)))
  is("failed", host.answer("put", { 200, '{"copies":1,"ok":true}' }))
  is("done", host.answer("put", { 200, '{"copies":4,"ok":true}' }))
end)

law.times("a part of an error is no value, and a bare status of 500 no certain absence", 1, function()
  local host = having({}, { found = "200 is {value}", absent = "500" })
  host.template_client.note_write("k", "v")
  is("=v", host.answer("get", { 200, "it is v now" }))
  is("failed", host.answer("get", { 200, "the disk is full" }))
  is("failed", host.answer("get", { 500, "timeout" }))
  is("absent", host.answer("get", { 500, "" }))
end)

law.each("a write whose reply has gained a field counts if it can be read back", { BOTH }, function(is_stored)
  local host = having { stored = { 200, '{"ok":true}' }, found = { 200, VALUE }, absent = { 404, "" } }
  local outcome = host.answer("put", { 200, '{"ok":true,"warning":"x"}' }, is_stored and { 200, "v" } or { 404, "" })
  is({ is_stored and "done" or "failed", is_stored }, { outcome, host.doubted == "k" })
end)

law.times("of the forms that a reply extends, the largest counts, and an empty one never", 1, function()
  local host = having { absent = { 200, '{"head":true}' }, found = { 200, '{"head":true,"value":"' .. VALUE .. '"}' },
    stored = { 200, "{}" }, refused = { 200, '{"error":"busy","head":true}' } }
  host.template_client.note_write("k", "v")
  is({ "=v" }, { host.answer("get", { 200, '{"head":true,"value":"v"}' }), host.doubted })
  is("=v", host.answer("get", { 200, '{"head":true,"more":1,"value":"v"}' }))
  is({ "failed", 1 }, { host.answer("get", { 200, '{"error":"busy","head":true,"more":1}' }), #host.requests })
  is({ "failed", 1 }, { host.answer("put", { 200, '{"fault":"x"}' }), #host.requests })
end)
