-- SPDX-License-Identifier: Apache-2.0
-- Applications beside a driver. Every scenario holds.
local function case(name, run) scenario(name) { seeds = 1, run = run } end

local function ticks(app)
  local seen = { count = 0 }
  app:on("^tick (%d+) at (%d+)", function(_, _, wall)
    seen.count, seen.time, seen.wall = seen.count + 1, now(), tonumber(wall)
  end)
  return seen
end

local function is_silent(seen)
  local before = seen.count
  sleep(1*s)
  return seen.count == before
end

case("name, directory, environment and files", function(c)
  local a = c:app { "app", "describe", "/etc/note", cwd = "/data", env = { NAME = 7, HOME = false },
    files = { ["/etc/note"] = "first" } }
  -- These lines come at one instant, and none is lost between the waits.
  expect(a:await("^host (.*)") == "a1" and a.name == "a1" and a.address == "10.0.16.1")
  expect(a:await("^directory (.*)") == "/data")
  expect(a:await("^variables (.*)") == "7 homeless")
  expect(a:await("^file (.*)") == "first")
  a:crash()
  a:restart { files = { ["/etc/note"] = "second" } }
  expect(a:await("^variables (.*)") == "7 homeless")
  expect(a:await("^file (.*)") == "second")
  expect(c:app { "/mounted/app", "describe", "/etc/note" }:await("^file (.*)") == "missing")
  expect(c:endpoints() == "m1,m2,m3" and c:endpoints(c[2]) == "m2")
end)

case("lines arrive at their time, callbacks first", function(c)
  local a = c:app { "app", "tick" }
  local seen = ticks(a)
  local number = a:await("^tick (3)")
  local began = now()
  expect(number == "3" and seen.count == 3 and seen.time == began)
  a:await("^tick 4")
  expect(math.abs(now() - began - 100*ms) < 1*ms)
end)

case("a callback may inject faults and wait", function(c)
  local a, resumed = c:app { "app", "tick" }, nil
  a:on("^tick 1 ", function(self)
    self:pause()
    sleep(2*s)
    self:resume()
    resumed = now()
  end)
  a:await("^tick 2")
  expect(resumed and now() >= 2*s)
end)

case("process faults", function(c)
  local a = c:app { "app", "tick" }
  local seen = ticks(a)
  a:await("^tick")
  a:pause()
  expect(a.paused and a.alive and is_silent(seen))
  a:resume()
  a:await("^tick 2")
  for _, fault in ipairs { "crash", "power_off", "stop" } do
    a[fault](a)
    expect(is_silent(seen) and not a.alive and a.status == (fault == "stop" and 143 or 137))
    expect(a.exit == ({ crash = "crashed", power_off = "powered off", stop = "stopped" })[fault])
    a:restart()
    expect(a:await("^tick (%d+)") == "1" and a.exit == nil and a.status == nil)
  end
  a:signal("HUP")
  eventually(function() return a.status == 129 end)
end)

case("an exit that is allowed", function(c)
  local a = c:app { "app", "exit", "3", "no newline", may_exit = true }
  a:await("^no newline$")
  eventually(function() return not a.alive end)
  expect(a.status == 3)
end)

case("clock faults", function(c)
  local a = c:app { "app", "tick" }
  local seen = ticks(a)
  a:await("^tick")
  local wall, count = seen.wall, seen.count
  a:clock { jump = 1000*s, drift = -0.5 }
  sleep(2*s)
  expect(seen.wall - wall >= 1000 and math.abs(seen.count - count - 10) <= 1)
end)

case("disk faults", function(c)
  local a = c:app { "app", "count", "/data/n", "sync" }
  local function count_after(fault, options)
    a[fault](a)
    a:restart(options)
    return tonumber((a:await("^count (%d+)")))
  end
  a:await("^count 0")
  local image = a:image()
  expect(count_after("power_off") == 1)
  expect(count_after("crash") == 2)
  expect(count_after("crash", { image = image }) == 1)
  a:disk { stall = 3*s }
  local began = now()
  expect(count_after("crash") == 2 and now() - began >= 3*s)
  a:crash()
  expect(count_after("wipe") == 0)
  a:crash()
  a:disk { file = "/n", remove = true }
  a:restart()
  expect(a:await("^count (%d+)") == "0")
  a:crash()
  a:wipe()
  a:disk { error = { sync = 1 } }
  a:restart()
  eventually(function() return a.status == 1 end) -- The error excuses the exit.
end)

scenario "a power loss drops unsynced data" {
  seeds = 8,
  run = function(c)
    local a = c:app { "app", "count", "/data/n" }
    a:await("^count 0")
    a:power_off()
    a:restart()
    sometimes("the write is lost", a:await("^count (%d+)") == "0")
  end,
}

case("links between applications", function(c)
  local caller = c:app { "app", "dial", "a2" } -- It does not exist yet.
  caller:await("^silent")
  local server = c:app { "app", "serve" }
  for _, fault in ipairs {
    function() c:cut(caller, server) end,
    function() c:isolate("a2") end,
    function() c:partition({ caller, c[1] }, { server }) end,
    function() c:hold(server, caller) end,
  } do
    caller:await("^reached")
    fault()
    caller:await("^silent")
    c:heal()
  end
  c:link(caller, server, { latency = 1*s })
  caller:await("^silent")
  c:link(caller, server, { latency = 1*ms })
  caller:await("^reached")
  server:crash()
  caller:await("^refused")
  server:power_off()
  caller:await("^silent")
  c:hold(caller, server) -- The run ends with frames on the link.
  sleep(1*s)
end)

case("HTTP", function(c)
  local echo = c:app { "app", "serve" }
  local chunked = c:app { "app", "serve", 'HTTP/1.1 503 No\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{"a":\r\n'
    .. "4\r\n[1]}\r\n0\r\n\r\n" }
  c:app { "app", "serve", "SSH-2.0\n" }
  c:app { "app", "serve", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nshort" }
  sleep(100*ms)
  local response = c:http("POST", "http://a1/path?q=1", { json = { n = 1 }, headers = { ["X-B"] = 2 } })
  expect(response.status == 200 and response.headers["x-a"] == "1, 2" and response.json == nil)
  expect(response.body == "POST /path?q=1 HTTP/1.1\r\nConnection: close\r\nHost: a1\r\nContent-Length: 7\r\n"
    .. 'Content-Type: application/json\r\nX-B: 2\r\n\r\n{"n":1}')
  response = c:http("GET", "http://" .. chunked.address .. ":80", { on = echo })
  expect(response.status == 503 and response.json.a[1] == 1)

  local function failure(url, options)
    local _, err = c:http("GET", url, options)
    return err.code .. (err.unknown and "?" or "")
  end
  expect(failure("http://a3") == "malformed response?")
  expect(failure("http://a4") == "connection closed?")
  expect(failure("http://a1:81") == "connection refused")
  c:isolate(echo)
  expect(c:http("GET", "http://a1"), "the operator still reaches it")
  expect(failure("http://a1", { on = chunked, timeout = 1*s }) == "timeout")
  echo:pause()
  expect(failure("http://a1") == "timeout?")
  spawn(function() chunked:power_off() end)
  expect(failure("http://a1", { on = chunked }))
end)

case("c:exec runs the applications' programs, and pauses with its client", function(c)
  local a = c:app { "app", "idle", files = { ["/tmp/note"] = "here" } }
  expect(c:exec({ "app", "describe", "/tmp/note" }, { on = a, within = 1*s }).stdout:find("file here"))
  local cli = c:client()
  spawn(function() sleep(250*ms); cli:pause() end)
  local _, count = c:exec({ "app", "tick" }, { on = cli, within = 2*s }).stdout:gsub("tick", "")
  expect(count == 3)
end)

case("the nemesis hits only what it is given", function(c)
  local hit, spared, starts = c:app { "app", "tick" }, c:app { "app", "tick" }, 0
  hit:on("^tick 1 ", function() starts = starts + 1 end)
  c:nemesis { on = { { hit } }, kinds = { "crash", "stop", "power_off" }, every = 1*s, heal_after = 0.5, during = 5*s }
  always(function() return spared.alive and c[1].alive and c[2].alive and c[3].alive end, { during = 6*s })
  expect(starts == 5)
  c:nemesis { on = { c, hit }, every = 200*ms, heal_after = 300*ms, during = 10*s }
end)
