-- `lines` maps the comments of server.go to its sites.
local lines = require "lines"

local function by_name(sites)
  local set = {}
  for _, site in ipairs(sites) do set[site.name] = site end
  return set
end

local function case(name, run)
  scenario(name) { seeds = 1, cluster = { members = 1 }, run = function(c)
    c:await_healthy()
    run(c[1])
    sleep(1*s)
  end }
end

case("sites", function(m)
  for _ = 1, 2 do
    expect(#m:lock_sites() == 0, "a new process has no record")
    sleep(300*ms)
    local sites = by_name(m:lock_sites())
    for comment, name in pairs(lines) do expect((sites[name] == nil) == (comment == "unreached"), comment) end
    expect(sites[lines.send].changed == nil)
    expect(sites[lines.receive].receives and not sites[lines.send].receives)
    expect((sites[lines["after-read"]].changed or false) == param("changed", false))
    m:crash()
    expect(m:lock_sites() == nil)
    m:restart()
    sleep(100*ms)
  end
end)

case("hold", function(m)
  local site = param("site", "")
  m:hold_at(lines[site] or site, { hold = param("hold", 70*ms), times = 2 })
end)

case("several", function(m)
  m:hold_at(lines.send)
  m:hold_at(lines["after-read"], { hold = 70*ms })
  m:hold_at(lines["before-read"], { hold = 1*ms })
end)

case("lasting", function(m)
  m:hold_at("*", { share = 0.5, hold = 80*us, lasting = true })
  m:hold_at(lines[param("site", "")], { hold = 70*ms, times = 2, lasting = true })
  m:crash()
  m:restart()
  sleep(10*ms)
  m:lock_sites()
  m:hold_at(lines.send, { hold = 1*ms })
end)

---@return table trigger
local function hold_once(m, point, hold, callback)
  return at(point, { member = m, nth = 1, hold = hold }, callback or function() end)
end

-- The other goroutine increments 50 ms later.
case("release", function(m)
  local site = lines[param("site", "")]
  hold_once(m, "before:site " .. site, 1*hour, function(held, event)
    expect(held == m and event.site == site)
    spawn(function()
      sleep(param("hold", 70*ms))
      expect(m:release(lines.unreached) == 0)
      expect(m:release(site:match "/(.*)") == 1)
      expect(m:release() == 0)
    end)
  end)
end)

-- Main collects garbage after each increment of the other goroutine. Only the held one's registers refer to `next`.
case("collection", function(m)
  for _, comment in ipairs { "before-read", "after-write", "send" } do
    local passes = 0
    local trigger = at("before:site " .. lines[comment], { member = m }, function() passes = passes + 1 end)
    hold_once(m, "before:site " .. lines[comment], 1*s)
    sleep(1100*ms)
    trigger:cancel()
    local before = passes
    sleep(300*ms)
    expect(passes == before and passes >= 9 and passes <= 15, comment)
  end
end)

-- While main waits after its receive, the senders stop too.
case("after", function(m)
  local sends = 0
  at("before:site " .. lines.send, { member = m }, function() sends = sends + 1 end)
  hold_once(m, "after:site " .. lines[param("site", "receive")], 10*s)
  sleep(1*s)
  expect(sends == 3, "one value was received")
  expect(m:release() == 1)
  sleep(1*s)
  expect(sends > 15)
end)

case("restart", function(m)
  local count = 0
  at("site " .. lines.send, { hold = 1*hour }, function() count = count + 1 end)
  sleep(1*s)
  m:crash()
  expect(count == 2 and m:release() == 0)
  m:restart()
  sleep(1*s)
  expect(count == 4 and m:release() == 2)
end)

-- Signals go to the main thread, which may be that of the held goroutine.
case("signal", function(m)
  for _, comment in ipairs { "receive", "send" } do hold_once(m, "site " .. lines[comment], 1*hour) end
  sleep(500*ms)
  m:stop()
  sleep(100*ms)
  expect(not m.alive)
  m:restart()
end)

case("crash", function(m)
  hold_once(m, "site " .. lines.send, 1*s, function() m:crash() end)
  sleep(200*ms)
  expect(not m.alive)
  m:restart()
end)

case("function", function(m)
  local entries = 0
  at("before:func main.repeat", { member = m, hold = 1*hour }, function() entries = entries + 1 end)
  m:crash()
  m:restart()
  m:lock_sites()
  sleep(1*s)
  for _, site in ipairs(m:lock_sites()) do expect(site.name ~= lines.send) end
  expect(entries == 2 and m:release("main.repeat") == 2)
  sleep(300*ms)
  expect(by_name(m:lock_sites())[lines.send])
end)

case("misspelt", function(m) m:release("sever.go:22") end)

case("misuse", function(m)
  hold_once(m, param("point", "site " .. lines.send), 1*s, function() m:release() end)
end)
