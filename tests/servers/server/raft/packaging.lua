-- Returns a function that makes the Raft server's driver. It takes the server's options, `members`, and `driver`:
-- "strings", "all-strings", which adds delete, get_own and leader, or "functions".
-- luacheck: read globals fail grpc http protobuf redirect tcp

local OPERATIONS = { ["PUT/kv"] = "w", ["GET/kv"] = "r", ["DELETE/kv"] = "d", ["GET/own"] = "o", ["GET/leader"] = "l" }

local function with_strings(driver, p)
  local function request(verb, rest)
    if p.protocol == "grpc" then
      return ('GRPC :8080/Store/Call {"1":"%s","2":"{key}"%s}')
        :format(OPERATIONS[verb .. rest:match("^/%a+")], verb == "PUT" and ',"3":"{value}"' or "")
    end
    return (p.protocol == "http" and "%s :8080%s" or ":8080 %s %s"):format(verb, rest)
  end
  driver.put, driver.get = request("PUT", "/kv/{key} {value}"), request("GET", "/kv/{key}")
  if p.driver == "all-strings" then
    driver.delete, driver.get_own = request("DELETE", "/kv/{key}"), request("GET", "/own/{key}")
    driver.leader = "^serving in term %d+"
  end
end

-- Patterns for "STATUS BODY", in which a line has the status 200.
local WORDS = {
  plain = { stored = " OK$", found = " VALUE (.*)", absent = " ABSENT$", refused = "not the leader" },
  odd = { stored = "notified$", found = " hier: (.*)", absent = " leer$", refused = "later$" },
  flag = { stored = ":1}", found = '"data":"(.*)"', absent = ":1}" },
  code = { stored = ":200}", found = '"data":"(.*)"', absent = ":404}", refused = ":503}" },
  counters = { stored = "^200", found = '"data":"(.*)"', absent = "^404", refused = "^503" },
}

-- Puts a reply of gRPC into the plain words.
local function ask_grpc(dialect, m, verb, path, value)
  local route, key = path:match("^(/%a+)/(.*)")
  local reply = grpc(m, 8080, "/Store/Call", { OPERATIONS[verb .. route], key, value })
  local fields, code = reply.fields, dialect == "code" and reply.fields[1]
  if reply.status == "UNAVAILABLE" or code == 4 or fields[7] then return "not the leader" end
  if reply.status == "DEADLINE_EXCEEDED" or code == 5 or fields[8] then return "timeout" end
  if dialect == "flag" and not fields[1] then return "failed" end

  local found = dialect == "counters" and protobuf.decode(fields[1])[4] or fields[2]
  return verb == "PUT" and " OK" or found and " VALUE " .. found or " ABSENT"
end

local function with_functions(driver, p, arguments)
  local words = WORDS[p.protocol ~= "grpc" and p.words or "plain"]
  local function ask(m, verb, path, value)
    local reply
    if p.protocol == "grpc" then
      reply = ask_grpc(p.words, m, verb, path, value)
    elseif p.protocol == "http" then
      local response = http(verb, ("http://%s:8080%s"):format(m.name, path), { body = value })
      if response.status == 307 then redirect(response.headers.location) end
      reply = response.status .. " " .. response.body
    else
      reply = "200 " .. tcp(m, 8080):send(verb, " ", path, " ", value or "", "\n"):read_all():gsub("\r\n", "")
    end
    if words.refused and reply:find(words.refused) then redirect() end
    return reply
  end

  driver.name, driver.programs, driver.ready = "raft", { "./raft" }, 8080
  driver.guarantees = { "history", "durability", "progress", "failover" }
  driver.election = math.max(2 * (p.election or 500), 200) * ms
  function driver.start(m) return { "raft", "id=" .. m.id, "count=" .. #m.members, table.unpack(arguments) } end
  function driver.leader(m) return tonumber(ask(m, "GET", "/leader/"):match(words.found) or 0) end

  function driver.put(m, key, value)
    -- One dialect cannot tell a refusal from a timeout.
    if p.words == "flag" and p.followers ~= "forward" and driver.leader(m) ~= m.id then redirect() end
    local reply = ask(m, "PUT", "/kv/" .. key, value)
    return reply:find(words.stored) ~= nil or fail(reply)
  end

  function driver.get(m, key)
    local reply = ask(m, "GET", "/kv/" .. key)
    if not (reply:find(words.found) or reply:find(words.absent)) then redirect() end
    return reply:match(words.found)
  end
end

return function(p)
  p.protocol = p.protocol or "http"
  local arguments = {}
  for name, value in pairs(p) do
    if name ~= "members" and name ~= "driver" then table.insert(arguments, name .. "=" .. value) end
  end

  local driver = { cluster = { members = p.members } }
  driver.start = "./raft id={id} count={count} " .. table.concat(arguments, " ")
  if p.protocol == "maelstrom" then
    driver.protocol = "maelstrom"
  elseif p.driver == "functions" then
    with_functions(driver, p, arguments)
  else
    with_strings(driver, p)
  end
  return driver
end
