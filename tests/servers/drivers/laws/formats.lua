-- The client of templates against stores with drawn formats. The answers come from what the store has done, and from
-- the table at the top of reply_meaning.lua.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/servers/drivers FILE
local law, new_store = require "law", require "store"
local is, BOTH = law.is, law.BOTH
local PROTOCOLS = { "line", "http", "json", "grpc" }
local VALUES = { "a", "ab", "", "0", "17", "nil", "OK", "two words", '"quoted"', '{"b": 1}', "%41", "é|; ", "\\" }
local OTHER_ID = 10000
local TWISTS = { none = {}, other_id = { id = OTHER_ID }, zero_counter = { counter = 0 }, zero_id = { id = 0 },
  refused = { meaning = "refused" }, strange = { meaning = "strange" }, silent = { is_silent = true } }

local function twist(name, is_lost) return setmetatable({ is_lost = is_lost }, { __index = TWISTS[name] }) end

law.each("a client sees what a map holds, and no error passes for a result", { PROTOCOLS, { 1, 2, 3 } },
  function(protocol)
    local store, host = new_store(protocol)
    local map = {}
    for _ = 1, 40 do
      local name, key = choose { "put", "put", "get", "get_own", "delete" }, choose { "k", "key2", "7" }
      local value = name == "put" and choose(VALUES) or nil
      local failure = random(4) == 1 and choose { "zero_id", "refused", "strange", "silent" }
      local is_lost = failure and choose(BOTH)
      store.twists = { twist(failure or "none", is_lost) }

      local wanted = map[key] and "=" .. map[key] or "absent"
      if name == "put" or name == "delete" then
        wanted = "done"
        if not is_lost then map[key] = value end
      end
      is(failure and "failed" or wanted, host.ask(name, key, value))
      is(nil, host.doubted)
    end
  end)

law.each("a write with a new 0 counts exactly if it can be read back", { { "put", "delete" }, BOTH, BOTH },
  function(name, is_lost, is_readable)
    local store, host = new_store(choose(PROTOCOLS))
    host.ask("put", "k", "old")
    store.twists = { twist("zero_counter", is_lost), twist(is_readable and "none" or "refused") }
    local counts = is_readable and not is_lost
    is(counts and "done" or "failed", host.ask(name, "k", name == "put" and "new" or nil))
    is({ 2, counts }, { #host.requests, host.doubted == "k" })
  end)

law.each("the reply for a missing key counts only for a deletion that took effect", { { "put", "delete" }, BOTH },
  function(name, is_lost)
    local store, host = new_store(choose(PROTOCOLS))
    host.ask("put", "k", "old")
    store.twists = { { meaning = "missing", is_lost = is_lost } }
    is(name == "delete" and not is_lost and "done" or "failed", host.ask(name, "k", name == "put" and "new" or nil))
  end)

law.each("new numbers put a key in doubt if a checker sees the result",
  { { "put", "get", "get_own" }, { "other_id", "zero_counter" }, BOTH }, function(name, change, is_session)
    local store, host = new_store(choose(PROTOCOLS))
    host.ask("put", "k", "v")
    store.twists, host.is_session = { twist(change) }, is_session
    is(name == "put" and "done" or "=v", host.ask(name, "k", name == "put" and "w" or nil))
    is({ is_session or name == "get_own", 1 }, { host.doubted == "k", #host.unlearned })
  end)

law.each("a wrong value reaches the checkers, unless it is unknown and its reply is new too",
  { PROTOCOLS, BOTH, { "none", "other_id", "zero_counter" } }, function(protocol, is_of_other_key, change)
    local store, host = new_store(protocol)
    host.ask("put", "k", "wrong and longer")
    if is_of_other_key then host.ask("put", "other", "wrong") end
    store.values.k, store.twists = "wrong", { twist(change) }
    is((is_of_other_key or change == "none") and "=wrong" or "failed", host.ask("get", "k"))
  end)

law.rows("an absence that may be an error is confirmed, or put in doubt", {
  -- The status, the twists of the write and of the read, the circumstance, and what the client does.
  { 499, "none", "none", "", "trusts" },
  { 500, "none", "none", "", "confirms" },
  { 500, "none", "none", "unwritten", "trusts" },
  { 500, "none", "none", "own copy", "trusts" },
  { 404, "none", "other_id", "", "confirms" },
  { 404, "none", "zero_counter", "", "confirms" },
  { 404, "zero_counter", "zero_counter", "", "confirms" },
  { 499, "other_id", "other_id", "", "doubts" },
  { 500, "other_id", "other_id", "", "confirms" },
  { 404, "other_id", "other_id", "unchecked", "confirms" },
}, function(status, of_write, of_read, circumstance, wanted)
  local store, host = new_store(choose { "http", "json" }, status)
  store.twists = { twist(of_write) }
  host.ask("put", circumstance == "unwritten" and "other" or "k", "v")
  store.values.k, store.twists, host.is_session = nil, { twist(of_read) }, circumstance ~= "unchecked"

  is("absent", host.ask(circumstance == "own copy" and "get_own" or "get", "k"))
  is({ wanted == "confirms" and 4 or 1, wanted == "doubts" }, { #host.requests, host.doubted == "k" })
end)

law.each("a confirmation needs each of its three requests", { { 2, 3, 4 }, { "refused", "silent" } },
  function(place, failure)
    local store, host = new_store(choose(PROTOCOLS))
    host.ask("put", "k", "v")
    store.values.k, store.twists = nil, { twist "other_id", {}, {}, {} }
    store.twists[place] = twist(failure)
    is("failed", host.ask("get", "k"))
  end)

law.each("the first boot takes only learned replies, and reports none", { PROTOCOLS }, function(protocol)
  local store, host = new_store(protocol)
  store.twists, host.is_first_boot = { twist "other_id" }, true
  is({ "failed", {} }, { host.ask("put", "k", "v"), host.unlearned })
  is("=v", host.ask("get", "k"))
end)

law.each("the line that a warning suggests declares its reply",
  { PROTOCOLS, { "put", "get" }, { "other_id", "zero_counter", "zero_id", "strange" } },
  function(protocol, name, change)
    local store, host = new_store(protocol)
    local function ask()
      store.twists = { twist(change) }
      return host.ask(name, "k", name == "put" and "v" or nil)
    end
    host.ask("put", "k", "v")
    ask()
    ask()
    is(1, #host.unlearned)

    local declaration = load("return " .. law.given(host.unlearned[1]):match "add: replies = (.*' })")()
    host.replies.declare(declaration, ({ http = "POST", json = "POST", grpc = "GRPC" })[protocol])
    local read = change == "strange" and "absent" or "=v"
    is({ name == "put" and "done" or read, 1 }, { ask(), #host.requests, host.doubted })
  end)

law.each("only a message of gRPC cannot tell a missing value from an empty one", { PROTOCOLS }, function(protocol)
  local store, host = new_store(protocol)
  host.ask("put", "k", "v")
  store.values.k = ""
  is(protocol == "grpc" and "failed" or "=", host.ask("get", "k"))
end)

law.times("a driver's own `put` confirms an absence only if it returns true", 1, function()
  local store, host = new_store(choose(PROTOCOLS))
  host.ask("put", "k", "v")
  store.values.k, store.twists = nil, { twist "other_id" }
  function host.driver.put(_, key, value) store.values[key] = value end
  is("failed", host.ask("get", "k"))
end)

law.rows("a request's JSON becomes the fields that Protocol Buffers specify", {
  { "9223372036854775807", "\8\255\255\255\255\255\255\255\255\127" },
  { "9223372036854775808", "\8\128\128\128\128\128\128\128\128\128\1" },
  { "18446744073709551615", "\8" .. ("\255"):rep(9) .. "\1" }, { "-1", "\8" .. ("\255"):rep(9) .. "\1" },
  { "18446744073709551616" }, { "-9223372036854775809" }, { "100000000000000000000" },
  { "1e19", "\9" .. ("<d"):pack(1e19) }, { '"18446744073709551616"', "\10\02018446744073709551616" },
  { "[]", "" }, { "[ ]", "" }, { "{}", "\10\0" }, { "[{}]", "\10\0" }, { '{"2":[]}', "\10\0" },
  { '"\\"[]"', '\10\3"[]' },
}, function(value, wanted)
  local is_encoded, bytes = pcall(require "host" {}.protobuf.encode_json, "put", ('{"1":%s,"2":7}'):format(value))
  is(wanted and wanted .. "\16\7" or false, is_encoded and bytes)
end)
