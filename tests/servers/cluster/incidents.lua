-- A cluster for truth.py to observe. It injects the faults that `faults` lists, with calm times between them, and then
-- prints each member's /metrics page.
local size, far, slow = param("size", 3), param("far", 0), param("slow", 0)
local rtt = { within = 1*ms, between = 1*ms }
for number = 1, far > 0 and size or 0 do
  if number ~= far then rtt[("m%d-m%d"):format(number, far)] = 40*ms end
end

local function down(members, fault, seconds)
  for _, m in ipairs(members) do m[fault](m) end
  sleep(seconds)
  for _, m in ipairs(members) do m:restart() end
end

local function majority(c)
  return { table.unpack(shuffle(c:members()), 1, size // 2 + 1) }
end

local function cut(c, member, seconds)
  c:isolate(member)
  sleep(seconds)
  c:heal()
end

local faults = {
  ["follower-crash"] = function(c, seconds) down({ (choose(c:followers())) }, "crash", seconds) end,
  ["follower-power"] = function(c, seconds) down({ (choose(c:followers())) }, "power_off", seconds) end,
  ["leader-crash"] = function(c, seconds) down({ c:await_leader() }, "crash", seconds) end,
  ["leader-power"] = function(c, seconds) down({ c:await_leader() }, "power_off", seconds) end,
  ["majority-crash"] = function(c, seconds) down(majority(c), "crash", seconds) end,
  ["majority-power"] = function(c, seconds) down(majority(c), "power_off", seconds) end,
  ["partition-leader"] = function(c, seconds) cut(c, c:await_leader(), seconds) end,
  ["partition-follower"] = function(c, seconds) cut(c, choose(c:followers()), seconds) end,
  ["planned-transfer"] = function(c) c:move_leader((choose(c:followers()))) end,
  ["planned-stop"] = function(c, seconds) down({ (choose(c:members())) }, "stop", seconds) end,
  ["leader-stall"] = function(c)
    local leader = c:await_leader()
    leader:disk { stall = 3 * E }
    c:client { endpoints = leader, timeout = 4 * E }:put("k", "stalled")
  end,
  ["leader-pause"] = function(c, seconds)
    local leader = c:await_leader()
    leader:pause()
    sleep(seconds)
    leader:resume()
  end,
}

local is_late = param("late", false)

scenario "incidents" {
  cluster = { members = size, heartbeat = param("beat", 100*ms), election = 10 * param("beat", 100*ms),
              pre_vote = param("pre", true), start = is_late and "none" or nil },
  network = { tcp = true, rtt = far > 0 and rtt or 1*ms },
  disk = { sync = 3*ms, member = slow > 0 and { [slow] = { sync = 24*ms } } or nil },
  limit = 1*hour,
  run = function(c)
    if is_late then
      print("fault bootstrap-late")
      c:bootstrap { only = { c[1] } }
      sleep(15 * E)
      for number = 2, size do c:start(c[number]) end
    end
    c:await_healthy()
    local client = c:client()
    for number = 1, 40 do client:put("k", number) end

    for name, seconds in param("faults", ""):gmatch "([%a-]+):(%d+)" do
      sleep(40*s)
      print("fault " .. name)
      faults[name](c, tonumber(seconds))
      c:await_healthy { within = 2*min }
    end
    sleep(param("rest", 35*s))
    client:compact(2) -- As Kubernetes does every five minutes. Without a line, no log shows that time has passed.
    sleep(1*s)

    for _, m in ipairs(c:members()) do
      for line in c:http("GET", ("http://%s:2379/metrics"):format(m.name)).body:gmatch "[^\n]+" do
        local is_wanted = line:find "^etcd_disk_wal" or line:find "^etcd_network" or line:find "^etcd_server_[ilq]"
          or line:find "^etcd_mvcc_db"
        if is_wanted then print("page " .. m.name .. " " .. line) end
      end
    end
  end,
}
