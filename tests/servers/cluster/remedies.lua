-- Each scenario writes data, causes a problem, and carries out the remedy that --cluster prints for it. At each mark,
-- remedies.py gives the logs to --cluster, which must print the mark's text.
local operated = require "operated"

local function with_data(c, size, ...)
  local cluster = operated.new(c, size)
  cluster:start_all(...)
  cluster:await_writes()
  return cluster
end

local function expect_cured(cluster)
  cluster:expect_whole()
  sleep(15*s)
  print("mark cured")
end

scenario "setting" { run = function(c)
  local cluster = with_data(c, 3)
  cluster:start(3, "--listen-peer-urls=http://a3:2380")
  sleep(3*s)
  expect(not cluster:write(3) and cluster:write(1))
  print("mark Correct that setting, and restart the member if it still has its data folder.")

  cluster:start(3)
  expect_cured(cluster)
end }

-- The member's machine no longer has the address of its listener, and its peers must use another URL.
scenario "address" { run = function(c)
  local cluster = with_data(c, 3)
  cluster:start(3, "--listen-peer-urls=http://192.0.2.3:2380")
  sleep(3*s)
  expect(not cluster:write(3) and cluster:write(1))
  print("mark run etcdctl member update ID --peer-urls=URL, correct the member's own URLs, and restart it.")

  local id = assert(cluster:etcdctl(1, "member", "list")):match "(%x+), started, n3"
  local moved = ("http://%s:2390"):format(cluster.apps[3].address)
  assert(cluster:etcdctl(1, "member", "update", id, "--peer-urls=" .. moved))
  cluster:start(3, "--listen-peer-urls=" .. moved, "--initial-advertise-peer-urls=" .. moved)
  expect_cured(cluster)
end }

scenario "quota" { run = function(c)
  local cluster = with_data(c, 3, "--quota-backend-bytes=65536")
  eventually(function() return not cluster:write(1, ("x"):rep(16000)) end, { within = 30*s, every = 200*ms })
  expect(not cluster:write(2))
  print("mark Raise quota-backend-bytes, restart one member at a time, and run etcdctl alarm disarm.")

  for number = 1, 3 do
    cluster:start(number, "--quota-backend-bytes=16777216")
    sleep(3*s)
  end
  assert(cluster:etcdctl(1, "alarm", "disarm"))
  expect_cured(cluster)
end }

-- No log shows such a setting, so settings.sh checks that its remedy is printed for a configuration.
scenario "hazard" { run = function(c)
  local cluster = with_data(c, 3, "--unsafe-no-fsync")
  for number = 1, 3 do
    cluster:start(number)
    cluster:await_writes()
  end
  expect_cured(cluster)
end }

-- The table of two members advises a third.
scenario "third" { run = function(c)
  local cluster = with_data(c, 2)
  sleep(6*s) -- Until then, etcd refuses to change its membership.
  assert(cluster:etcdctl(1, "member", "add", "n3", "--peer-urls=http://a3:2380"))
  cluster.size = 3
  cluster:start(3, "--initial-cluster-state=existing")
  cluster:await_writes()

  cluster:stop(1)
  eventually(function() return cluster:write(2) end, { within = 10*s, every = 1*s })
  cluster:start(1)
  expect_cured(cluster)
end }

-- No remedy is printed for a lost majority. The two commands must show the survivor's data.
scenario "inspection" { run = function(c)
  local cluster = with_data(c, 3)
  sleep(1*s)
  local revision = ('"Revision" : %d\n'):format(#cluster.written + 1)
  for number = 2, 3 do
    cluster.apps[number]:crash()
    cluster.apps[number]:wipe()
  end
  sleep(15*s)
  print("mark etcdctl endpoint status -w fields --endpoints=URL")
  expect(assert(cluster:etcdctl(1, "endpoint", "status", "-w", "fields")):find(revision, 1, true))

  cluster:stop(1)
  print("mark etcdutl snapshot status -w fields COPY/member/snap/db")
  local copy = { ["/data/db"] = assert(cluster.apps[1]:read_file("/data/etcd/member/snap/db")) }
  local tool = c:app { param("tool", "etcdctl"), "snapshot", "status", "-w", "fields", "/data/db", files = copy,
                       may_exit = true }
  expect(tonumber((tool:await '"Revision" : (%d+)')) == #cluster.written + 1)
end }

-- What an operator must not be told: two members without data found the cluster again, and the third joins them.
scenario "refounding" { run = function(c)
  local cluster = with_data(c, 3)
  sleep(15*s)
  for number = 1, 3 do cluster.apps[number]:crash() end
  for number = 2, 3 do
    cluster.apps[number]:wipe()
    cluster:start(number)
  end
  eventually(function() return cluster:write(2) end, { within = 30*s, every = 1*s })
  for _ = 1, 6 do cluster:write(2) end
  cluster:start(1)
  sleep(5*s)
  print("mark older data is on n1")
end }
