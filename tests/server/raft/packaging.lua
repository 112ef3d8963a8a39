-- Returns a function that makes the Raft server's driver. It takes the server's options, `members`, and `driver`:
-- "strings", "all-strings", which adds delete, get_own and leader, or "functions".
-- luacheck: read globals fail http redirect tcp

local function with_strings(driver, p)
  local function request(verb, rest)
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

local function with_functions(driver, p, arguments)
  local words = WORDS[p.words or "plain"]
  local function ask(m, verb, path, value)
    local reply
    if p.protocol == "http" then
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
    if not words.refused and p.followers ~= "forward" and driver.leader(m) ~= m.id then redirect() end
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
