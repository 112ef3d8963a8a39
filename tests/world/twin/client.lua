-- The built-in client and etcdctl, which is etcd's Go client, meet the same faults on etcd.

-- etcd 3.4 serves gRPC through an HTTP server, which neither drains connections nor limits pings.
local since_3_5 = system_name():find "^etcd 3%.4%." and function() return function() end end or scenario

local function etcdctl(c, members, within, ...)
  return c:exec({ "etcdctl", "--endpoints", c:endpoints(members), ... }, { within = within })
end

-- Each watches "k" through `members` for `time`. The result lists the values that it has seen.
local watchers = {}

function watchers.built_in(c, members, time)
  local watch, seen, ends = c:client { endpoints = members }:watch("k"), {}, now() + time
  while now() < ends do
    local event = watch:next { within = ends - now() }
    seen[#seen + 1] = event and event.value or nil
  end
  return table.concat(seen, " ")
end

function watchers.etcdctl(c, members, time)
  local seen = {}
  for value in etcdctl(c, members, time, "watch", "k").stdout:gmatch "PUT\nk\n(%w+)" do seen[#seen + 1] = value end
  return table.concat(seen, " ")
end

since_3_5 "both keep a watch on a member that stops, and delay it alike" { seeds = 1,
  run = function(c)
    c:await_healthy()
    local writer, followers, results = c:client { endpoints = c:leader() }, c:followers(), {}
    for i, name in ipairs { "built_in", "etcdctl" } do
      local m = followers[i]
      local seen = spawn(function() return watchers[name](c, { m }, 11*s) end)
      sleep(1*s)
      local began = now()
      m:stop()
      sleep(3*s)
      expect(writer:put("k", "during"))
      eventually(function() return not m.alive end)
      results[name] = { took = now() - began }
      expect(writer:put("k", "after"))
      results[name].seen = seen:await()
      m:restart()
      c:await_healthy()
    end
    expect(results.built_in.seen == "during" and results.etcdctl.seen == "during")
    expect(math.abs(results.built_in.took - results.etcdctl.took) < 300*ms)
  end,
}

scenario "both resume a watch after a crash" { seeds = 1,
  run = function(c)
    c:await_healthy()
    local writer, m, tasks = c:client { endpoints = c:leader() }, c:followers()[1], {}
    for name, watch in pairs(watchers) do tasks[name] = spawn(function() return watch(c, { m }, 9*s) end) end
    sleep(1*s)
    expect(writer:put("k", "before"))
    sleep(500*ms)
    m:crash()
    expect(writer:put("k", "during"))
    sleep(1*s)
    m:restart()
    expect(tasks.built_in:await() == "before during" and tasks.etcdctl:await() == "before during")
  end,
}

scenario "both refuse a request of 3 MiB" { seeds = 1, cluster = { members = 1, max_request = 10*MiB },
  run = function(c)
    c:await_healthy()
    local value = string.rep("x", 3*MiB)
    expect(c:exec({ "etcdctl", "put", "k" }, { input = value }).status == 1)
    expect(c:client():put("k", value) == false)
    expect(c:client():put("k", "small"))
  end,
}

since_3_5 "etcd disconnects both for their pings" { seeds = 1,
  cluster = { members = 1, args = "--grpc-keepalive-min-time=60s" },
  run = function(c)
    c:await_healthy()
    local cli = c:client { keepalive = { every = 10*s, timeout = 5*s } }
    local watch = cli:watch("k")
    local tool = c:exec({ "etcdctl", "--debug", "--keepalive-time=10s", "watch", "k" }, { within = 45*s })
    expect(tool.stderr:find("too_many_pings"))
    expect(cli:put("k", "v"))
    expect(watch:next { within = 1*s }.value == "v")
  end,
}
