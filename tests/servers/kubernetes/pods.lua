-- SPDX-License-Identifier: Apache-2.0
-- The model of the kubelet, of volumes and of names, on pods.yaml.
local SERVICE = "a-service-whose-name-makes-host-names-long"
local DOMAIN = SERVICE .. ".testing.svc.cluster.local"
local LONGEST_CACHE = 31*s

---@param name string
---@param run fun(t: table)
local function case(name, run)
  scenario(name) { seeds = 2, limit = 1*hour, run = function(c)
    local pods, project = c:compose()
    local t = { c = c, a = pods["web-0"], b = pods["web-1"], state = project.by_name }
    function t.sh(pod, script) return c:exec({ "sh", "-c", script }, { on = pod }).stdout end
    function t.count(pod, file) return #(pod:read_file(file) or "") end
    function t.recover() project.await_recovery(now()) end
    function t.time_until(is_true)
      local began = now()
      eventually(is_true, { within = 400*s, every = 50*ms })
      return now() - began
    end
    run(t)
  end }
end

case("init containers run in turn, from their own images, with the pod's volumes", function(t)
  expect(t.a:read_file("/etc/app.conf") == "from tools\n")
  expect(t.a:read_file("/work/note") == "linked\n")
  expect(not t.a:read_file("/only-in-tools"))
  expect(t.count(t.a, "/data/inits") == 1, "only the init container that has failed runs again")
  expect(t.state["web-1"].started_at > t.state["web-0"].ready_since, "OrderedReady")
  expect(t.a:read_file("/settings/text") == "hello" and t.a:read_file("/settings/bytes") == "\0\255")
  expect(t.sh(t.a, "touch /data/new; stat -c %u:%g /data/new") == "1000:2000\n", "fsGroup")
end)

case("files last as long as their container, pod, node or claim", function(t)
  local function write() t.sh(t.a, "touch /tmp/x /work/x /data/x /data/memory/x; sync") end
  local function left()
    t.recover()
    return t.sh(t.a, "echo $(ls /tmp/x /work/x /data/x /data/memory/x 2>/dev/null)")
  end
  local address = t.sh(t.a, "echo $IP")
  write()
  t.a:crash()
  sleep(20*s)
  expect(not t.a.alive, "a container that the scenario has ended stays down")
  t.a:restart()
  expect(left() == "/data/memory/x /data/x /work/x\n")
  expect(t.sh(t.a, "echo $IP") == address and t.count(t.a, "/data/inits") == 1)
  t.a:power_off()
  t.a:restart()
  expect(left() == "/data/x /work/x\n" and t.count(t.a, "/data/inits") == 2)
  write()
  t.a:delete()
  expect(left() == "/data/x\n" and t.count(t.a, "/data/stops") == 1)
  expect(t.sh(t.a, "echo $IP") ~= address and t.sh(t.a, "echo $IP") == t.sh(t.a, "hostname -i"))
  address = t.sh(t.a, "echo $IP")
  write()
  t.a:node_loss()
  t.a:restart()
  expect(left() == "/data/x\n" and t.count(t.a, "/data/stops") == 1, "a lost node runs no hook")
  expect(t.sh(t.a, "echo $IP") ~= address)
  t.a:volume_loss()
  expect(left() == "\n")
end)

case("names follow the endpoints", function(t)
  local function ping(name) return t.sh(t.a, "ping -c 1 -W 1 " .. name):match "%(([%d.]+)%)" end
  local function address() return t.sh(t.b, "echo $IP"):match "%S+" end
  sleep(1*s)
  expect(t.sh(t.a, "hostname -f") == "web-0." .. DOMAIN .. "\n")
  for _, rest in ipairs { "", ".testing", ".testing.svc", ".testing.svc.cluster.local" } do
    expect(ping("web-1." .. SERVICE .. rest) == address(), "search domains")
  end
  expect(not ping("web-1") and not ping("a2"), "a pod has no other names")
  expect(t.sh(t.a, "nslookup -type=srv _http._tcp." .. DOMAIN):find("8080 web-1." .. DOMAIN, 1, true))
  expect(t.sh(t.a, "nslookup " .. address()):find("web-1." .. DOMAIN, 1, true))
  t.sh(t.b, "rm /tmp/ready")
  sleep(4*s + LONGEST_CACHE)
  expect(not ping("web-1." .. DOMAIN), "a pod that is not ready has no name")
  t.b:delete()
  t.recover()
  sleep(LONGEST_CACHE)
  expect(ping("web-1." .. DOMAIN) == address())
end)

case("readiness changes at its thresholds", function(t)
  local pod = t.state["web-0"]
  t.sh(t.a, "rm /tmp/ready")
  local time = t.time_until(function() return not pod.ready_since end)
  expect(time > 1.9*s and time < 3.1*s)
  t.sh(t.a, "touch /tmp/ready")
  time = t.time_until(function() return pod.ready_since end)
  expect(time > 0.9*s and time < 2.1*s)
end)

case("a liveness probe kills, after the hook, and the back-off doubles", function(t)
  for kills, wait in ipairs { 0, 10*s, 20*s, 40*s } do
    t.sh(t.a, "rm /tmp/alive")
    local time = t.time_until(function() return not t.a.alive end)
    expect(time > 1.9*s and time < 4.2*s)
    time = t.time_until(function() return t.a.alive end)
    expect(time > wait and time < wait + 1.6*s)
    t.time_until(function() return t.state["web-0"].ready_since end)
    expect(t.count(t.a, "/data/stops") == kills)
  end
end)

case("a container that ignores the stop signal is killed after the grace period", function(t)
  t.sh(t.a, "touch /work/deaf")
  t.a:crash()
  t.a:restart()
  t.recover()
  t.a:delete()
  local time = t.time_until(function() return not t.a.alive end)
  expect(time > 3.9*s and time < 4.2*s)
end)

for name, begin in pairs {
  rollout = function(t) t.c:rollout() end,
  eviction = function(t) t.c:evict { t.b, t.a } end,
} do
  case(("a %s replaces one pod at a time"):format(name), function(t)
    begin(t)
    t.time_until(function() return not t.b.alive end)
    expect(t.a.alive)
    t.time_until(function() return not t.a.alive end)
    expect(t.state["web-1"].ready_since)
    t.recover()
    expect(t.count(t.a, "/data/inits") == 2 and t.count(t.b, "/data/inits") == 2)
  end)
end
