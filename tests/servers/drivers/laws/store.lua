-- A store whose format of replies is drawn. Each reply has a word for its meaning, the cluster's id and a counter, and
-- may echo the key. The store knows what it has done, whatever it says.
local law, new_host = require "law", require "host"

local REQUESTS = {
  line = { ":7000 %s {key}", ":7000 put {key} {value}" },
  http = { "POST :80/%s/{key}", "POST :80/put/{key} {value}" },
  json = { "POST :80/%s/{key}", "POST :80/put/{key} {value}" },
  grpc = { 'GRPC :80/kv.Store/%s {"1":"{key}"}', 'GRPC :80/kv.Store/put {"1":"{key}","2":"{value}"}' },
}
local MEANINGS = { "stored", "found", "absent", "deleted", "missing", "refused", "strange" }

-- The words are misleading on purpose, because only the first boot may give them a meaning.
local function draw_format(protocol)
  local format = { protocol = protocol, id = random(2, 9999), has_echo = choose(law.BOTH), words = {},
    separator = choose { " ", "|", "; " }, statuses = { absent = choose { 200, 404, 499 } },
    order = shuffle { "word", "id", "counter", "key" } }
  local words = shuffle { "OK", "ERROR", "nil", "true", "not leader", "(done)", "50% [full]" }
  for i, meaning in ipairs(MEANINGS) do format.words[meaning] = words[i] end
  table.insert(format.order, "value")
  return law.given(format)
end

local function render(format, meaning, fields)
  local words, members, message = {}, {}, {}
  for number, name in ipairs(format.order) do
    local field = fields[name]
    if field then
      table.insert(words, field)
      table.insert(members, ('"%s": %s'):format(name, json.encode(field)))
      if field ~= 0 and field ~= "" then message[number] = field end
    end
  end

  if format.protocol == "grpc" then return { status = "OK", fields = message } end
  local text = table.concat(words, format.separator)
  if format.protocol == "json" then text = "{ " .. table.concat(shuffle(members), ", ") .. " }" end
  return { status = format.statuses[meaning] or 200, text = text }
end

local function parse(request)
  if request.fields then return request.url:match "[^/]*$", request.fields[1][1], (request.fields[2] or {})[1] end
  if not request.url then return request.body:match "^(%S+) (%S+) ?(.*)" end
  local name, key = request.url:match "([^/]*)/([^/]*)$"
  return name, key, request.body
end

-- A twist changes one reply's `meaning`, `id` or `counter`, or drops its write (`is_lost`) or the reply (`is_silent`).
local function serve(store, request)
  local format, twist = store.format, table.remove(store.twists, 1) or {}
  local name, key, value = parse(request)
  local old = store.values[key]
  local meaning = old and "found" or "absent"
  if name == "put" then meaning = "stored" end
  if name == "delete" then meaning, value = old and "deleted" or "missing", nil end
  if (name == "put" or name == "delete") and not twist.is_lost then store.values[key] = value end
  if twist.is_silent then return nil end

  meaning, store.counter = twist.meaning or meaning, store.counter + random(50)
  return render(format, meaning, { word = format.words[meaning], id = twist.id or format.id,
    counter = twist.counter or store.counter, key = format.has_echo and key, value = meaning == "found" and old })
end

-- One sample in three of a write is an error, although the write took effect.
local function learn(store, host)
  local shapes, samples = host.shapes, {}
  host.is_first_boot = true
  for round, suffix in ipairs { "az", "bxz", "cxxz" } do
    local key, value = shapes.KEY_PREFIX .. suffix, shapes.VALUE_PREFIX .. suffix
    local function sample(kind, name, meaning)
      store.twists = { { meaning = meaning } }
      host.ask(name, key, name == "put" and value or nil)
      samples[kind] = samples[kind] or {}
      samples[kind][round] = shapes.of(host.task.reply, kind == "found" and value or nil)
    end
    sample("absent", "get")
    sample("stored", "put", round == 1 and "strange" or nil)
    sample("found", "get")
    sample("deleted", "delete")
    sample("missing", "delete")
    sample("refused", "get", "refused")
  end

  for kind, list in pairs(samples) do shapes.add_usual(host.learned[kind], list) end
  host.learned.own_found, host.learned.own_absent, host.is_first_boot = host.learned.found, host.learned.absent, false
end

-- Returns the store, and a host that has learned its replies.
return function(protocol, absent_status)
  local read, write = table.unpack(REQUESTS[protocol])
  local host = new_host { put = write, get = read:format "get", get_own = read:format "get_own",
    delete = read:format "delete" }
  local store = { format = draw_format(protocol), values = {}, counter = 0 }
  store.format.statuses.absent = absent_status or store.format.statuses.absent
  function host.serve(request) return serve(store, request) end
  learn(store, host)
  return store, host
end
