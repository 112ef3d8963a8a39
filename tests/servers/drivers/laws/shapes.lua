-- Shapes and their notation, and the replies that fit several of them.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/servers/drivers FILE
local law, new_host = require "law", require "host"
local is, has, BOTH = law.is, law.has, law.BOTH
local VALUE, KEY = "faultlinevalueaz", "faultlinekeyaz"

local function reply(text, status) return { status = status or 200, text = text } end

local function message(host, object)
  return { status = "OK", text = host.protobuf.text(object), is_json = true, object = object }
end

-- `samples` has the texts that the first boot saw, by kind.
local function having_learned(samples, declared)
  local host = new_host { put = "PUT :80/{key} {value}", get = "GET :80/{key}", delete = "DELETE :80/{key}",
    replies = declared }
  for kind, texts in pairs(samples) do
    for _, text in ipairs(texts) do
      host.shapes.add(host.learned[kind], host.shapes.of(reply(text), kind == "found" and VALUE or nil))
    end
  end
  function host.answer(name, text, status)
    host.script(reply(text, status))
    return host.ask(name, "k", name == "put" and "v" or nil)
  end
  return host
end

local NUMBERS = { 0, 1, 25 }
law.each("a number's distance follows from the set of its samples", { NUMBERS, NUMBERS, NUMBERS, { 0, 1, 300 } },
  function(a, b, c, number)
    local host = having_learned { stored = { "n " .. a, "n " .. b, "n " .. c } }
    local shapes, shape = host.shapes, host.learned.stored[1]
    local is_constant, wanted, shown = a == b and b == c, "SAME", "#"
    if is_constant then shown = number end
    if is_constant and number ~= a then wanted = a == 0 and "ZERO" or number == 0 and "OPPOSITE" or "NEAR" end
    if not is_constant and number == 0 and a * b * c > 0 then wanted, shown = "ZERO", 0 end

    local match = shapes.match(shape, reply("n " .. number))
    is({ shapes[wanted], "200 n " .. shown }, { match.distance, shapes.text(shape, match.numbers) })
    is(nil, shapes.match(shape, reply("n " .. number, 201)))
  end)

law.times("only the form of a strict majority is learned", 60, function()
  local shapes, samples, counts, list, wanted = having_learned({}).shapes, {}, {}, {}, nil
  for i = 1, random(2, 6) do
    local sample = law.given(reply(choose { "yes", "no" }, choose { 200, 200, 500 }))
    local form = sample.status .. " " .. sample.text
    sample.text = sample.text .. " " .. i
    samples[i], counts[form] = shapes.of(sample), (counts[form] or 0) + 1
  end
  for form, count in pairs(counts) do
    if count > #samples / 2 then wanted = form .. " #" end
  end
  shapes.add_usual(list, samples)
  is({ wanted }, { list[1] and shapes.text(list[1]), list[2] })
end)

law.times("a time of day is no constant, although it has not changed", 5, function()
  local host = having_learned { stored = { "at 12:30:45 with code 1" } }
  local time = ("at %02d:00:%02d"):format(random(0, 23), random(0, 59))
  is({ "done" }, { host.answer("put", time .. " with code 1"), host.doubted })
  is("failed", host.answer("put", time .. " with code 0"))
end)

law.each("the number in which a refusal differs is a status", { { 1, 2, 3 }, { 7, 8 }, BOTH },
  function(code, id, has_refusal)
    local host = having_learned { stored = { "1 7 10 0", "1 7 11 5" }, refused = { has_refusal and "2 7 12 6" or "" } }
    is(has_refusal and code ~= 1 and "failed" or "done", host.answer("put", ("%d %d 13 9"):format(code, id)))
  end)

law.times("a counter in which a refusal differs is no status", 1, function()
  local host = having_learned { stored = { "7 10 0", "7 11 5" }, refused = { "7 12 6" } }
  is("done", host.answer("put", "8 13 9"))
end)

law.rows("an echo is something that was sent, as it is or as a word", {
  { "a b", "a b", "done" }, { "a b", "a%20b", "done" }, { "%41", "%41", "done" }, { "a b", "error", "failed" },
}, function(value, echo, wanted)
  local host = having_learned { stored = { VALUE } }
  host.script(reply(echo))
  is(wanted, host.ask("put", "k", value))
end)

law.each("the closest of several shapes counts", { { { "1 " .. KEY, "2 k" }, { "2 k", "1 " .. KEY } }, { 1, 2 } },
  function(samples, number)
    local host = having_learned { stored = samples }
    is({ "done" }, { host.answer("put", number .. " k"), host.doubted })
  end)

law.each("a bare value stays as it is", { { '{"b": 1,  "a": 2}', '"\\u0041"', "1.50" }, { "", "\n" } },
  function(value, ending)
    local host = having_learned { found = { VALUE .. ending } }
    host.template_client.note_write("k", value)
    is("=" .. value, host.answer("get", value .. ending))
    is("=2.50", host.answer("get", "2.50" .. ending))
  end)

law.rows("a reply that fits both a value and an absence", {
  -- The sample of an absence, the key that was set to "nil", the reply, and its meaning.
  { "1 nil", "other", "1 nil", "absent" }, { "1 nil", "k", "1 nil", "failed" },
  { "2 nil", "k", "1 nil", "=nil" }, { "2 nil", "k", "2 nil", "absent" },
}, function(absence, key, text, wanted)
  local host = having_learned { found = { "1 " .. VALUE }, absent = { absence } }
  host.template_client.note_write(key, "nil")
  is(wanted, host.answer("get", text))
end)

law.each("a slot that may hold an error yields only written values", { BOTH, BOTH }, function(is_ambiguous, is_written)
  local host = having_learned { found = { VALUE } }
  host.learned.found[1].is_ambiguous = is_ambiguous
  if is_written then host.template_client.note_write("other", "busy") end
  is(is_ambiguous and not is_written and "failed" or "=busy", host.answer("get", "busy"))
end)

law.each("a status, a redirect or a declaration makes a failure",
  { { 200, 399, 400, 499, 500 }, BOTH, BOTH }, function(status, is_redirect, is_declared)
    local host = having_learned({}, { stored = status .. " x", refused = status .. (is_declared and " x" or " y") })
    local given, is_ruled_out = { status = status, text = "x \n", is_redirect = is_redirect },
      is_redirect or is_declared
    is(is_ruled_out or status >= 400, host.replies.is_failure(given))
    is(is_ruled_out or status >= 500, host.replies.is_refusal(given))
    is(is_ruled_out, host.replies.match("stored", given) == nil)
  end)

law.each("a kind is known by learning or by declaration", { BOTH, BOTH, { "deleted", "missing" } },
  function(is_learned, is_declared, kind)
    local host = having_learned({ [kind] = is_learned and { "" } or {} }, { deleted = is_declared and "200" or nil })
    is(is_learned or is_declared, host.replies.is_known(kind))
    is(is_declared, host.replies.is_declared(kind, reply ""))
  end)

law.rows("the warning about a reply says what is safe", {
  { "put", "ok 2", 200, "`200 ok 2`. If it means stored" },
  { "put", "ok 0", 200, "`200 ok 0`. Listing it as refused is safe, since the outcome stays unknown" },
  { "delete", "no", 400, "{ refused = '400 no' }, since the outcome stays unknown. List it as deleted" },
  { "get", "no k", 200, "since the read is repeated. If it means absent, add: replies = { absent = '200 no {key}' }" },
  { "put", "it's #5\tv", 200, [[{ stored = '200 it\'s \\##\009{value}' }]] },
}, function(name, text, status, wanted)
  local host = having_learned { stored = { "ok 1" } }
  host.answer(name, text, status)
  has(wanted, host.unlearned)
end)

law.rows("a long number that a client wrote is a value, and a short one may be a counter", {
  { "8420089", "found = '200 +{value}'" }, { "12", "absent = '200 +#'" },
}, function(value, wanted)
  local host = having_learned { stored = { "ok 1" } }
  host.template_client.note_write("k", value)
  host.answer("get", "+" .. value, 200)
  has(wanted, host.unlearned)
end)

law.times("a refusal gets no warning, and other forms at most eight", 1, function()
  local host = having_learned { refused = { "busy" } }
  has("got the refusal `busy`", { host.answer("put", "busy") })
  for count = 1, 9 do
    has("got the unlearned reply", { host.answer("put", ("x"):rep(count)) })
    is(math.min(count, 8), #host.unlearned)
  end
end)

law.times("a number is a key or a value only in quotes, and never as a field of gRPC", 3, function()
  local host, n = having_learned {}, random(1, 9)
  local shapes, key = host.shapes, tostring(n)
  local of_grpc = message(host, { [key] = { n, key, 0 } })
  is(('OK {"%d":[#,"{key}",0]}'):format(n), shapes.text_of_reply(of_grpc, key, {}))
  is('200 {"{key}":[#,"{key}",0]}', shapes.text_of_reply(reply(of_grpc.text), key, {}))
  is('200 {"#":[#,"#",0]}', shapes.text_of_reply(reply(of_grpc.text), "k", {}))
end)

law.each("a message that is a refusal as it stands gets no default values", { BOTH }, function(is_exact)
  local host = having_learned {}
  for counter = 0, 1 do host.shapes.add(host.learned.stored, host.shapes.of(message(host, { ["1"] = counter }))) end
  host.learned.refused[1] = host.shapes.of(message(host, is_exact and {} or { ["2"] = 1 }))
  is(is_exact, host.replies.match("stored", message(host, {})) == nil)
  is(false, host.replies.match("stored", message(host, { ["1"] = 2 })) == nil)
end)

law.rows("declared JSON may have any layout, and an id of gRPC all 64 bits", {
  { "OK", '{ "2": 1, "1": 5 }', '{"1":5,"2":1}' },
  { "OK", '{"1":14841639068965178418}', '{"1":14841639068965178418}' },
  { 200, '{ "id": "14841639068965178418" }', '{"id":"14841639068965178418"}' },
}, function(status, declared, text)
  local shapes = having_learned({}).shapes
  law.that(shapes.match(shapes.parse(status, declared, false), reply(text, status)), "the reply fits")
end)

law.each("matching gives up after four slots for text", { { 4, 5 } }, function(count)
  local host = having_learned { stored = { KEY:rep(count, " ") } }
  is(count == 4 and "done" or "failed", host.answer("put", ("k"):rep(count, " ")))
end)

law.times("a value may contain what follows it", 10, function()
  local host, value = having_learned { found = { VALUE .. " rev 1 end" } }, ("a"):rep(random(4), " rev ")
  is("=" .. value, host.answer("get", value .. " rev 1 end"))
end)
