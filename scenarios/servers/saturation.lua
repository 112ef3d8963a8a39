-- SPDX-License-Identifier: Apache-2.0
-- etcd's documentation of failure modes warns that when a member fails, its clients reconnect, and the load on the
-- others rises. Three members at 85 % of their capacity leave 127 % for each survivor; at 45 % they have room.
-- A slow processor reaches the same utilisation with fewer requests, which makes the runs cheap.
local KEYS, PHASE = 200, 8*s

---Lists all keys from a member's own copy.
---@param client faultline.client
local function list(client) return client:range("pod/", nil, { prefix = true, serializable = true }) end

---@param c faultline.cluster
---@return number lists what one member can serve in a second
local function measure_capacity(c)
  local client, count, deadline = c:client { endpoints = c:followers()[1] }, 0, now() + PHASE / 2
  for _ = 1, 3 do
    spawn(function()
      while list(client) and now() < deadline do count = count + 1 end
    end)
  end
  sleep(PHASE / 2 + 1*s)
  return count / (PHASE / 2)
end

---Offers lists at a fixed rate. The client sends them to the members that it can reach, in turn.
---@param client faultline.client
---@param rate number
---@return number latency the mean, including that of failures
local function offer(client, rate)
  local count, done, total = math.floor(rate * PHASE), 0, 0
  for _ = 1, count do
    spawn(function()
      local began = now()
      local _, _ = list(client)
      total = total + now() - began
      done = done + 1
    end)
    sleep(1 / rate)
  end
  eventually(function() return done == count end, { within = 1*min })
  return total / count
end

---@param name string
---@param utilisation number of three members
---@param check fun(slowdown: number)
local function lose_follower(name, utilisation, check)
  scenario(name) { needs = { "processes", "revisions" }, seeds = 3, cpu = 0.025, run = function(c)
    c:await_healthy()
    local client = c:client()
    for i = 1, KEYS do expect(client:put("pod/" .. i, ("x"):rep(512))) end
    local rate = #c * utilisation * measure_capacity(c)

    local before = offer(client, rate)
    c:followers()[1]:crash()
    local after = offer(client, rate)

    record("latency_before", before)
    record("latency_after", after)
    check(after / before)
  end }
end

lose_follower("the survivors have room for more clients", 0.45, function(slowdown) expect(slowdown < 3) end)
lose_follower("a failed member's clients saturate the survivors", 0.85, function(slowdown) expect(slowdown > 3) end)
