-- SPDX-License-Identifier: Apache-2.0
-- An application restarts as the scenario ends, while a fault is in force. A severe fault keeps a correct one from
-- starting, and must excuse it. A mild one must not excuse a broken one.

local function links(setting)
  return {
    ["a link"] = function(c, a, amount) c:link(a, c[1], { [setting] = amount }) end,
    ["the network"] = function(c, _, amount) c:network { [setting] = amount } end,
  }
end

local function disk(setting)
  return { ["the disk"] = function(_, a, amount) a:disk { [setting] = amount } end }
end

local ROWS = {
  -- name, severe amount, mild amount, places
  { "loss", 1, 0.001, links "loss" },
  { "latency", 10*s, 40*ms, links "latency" },
  { "bad_link", 1, 0.001, links "corrupt" },
  { "bad_link", 200, 1*GiB, links "bandwidth" },
  { "mtu", 600, nil, links "mtu" },
  { "disk_slow", 5*s, 5*ms, disk "sync" },
  { "disk_bandwidth", 8*KiB, 1*GiB, disk "bandwidth" },
  { "disk_stall", 5*s, 100*ms, disk "stall" },
  { "pause", true, nil, { ["the store"] = function(c) c[1]:pause() end } },
  { "isolate", true, nil, { ["the application"] = function(c, a) c:isolate(a) end } },
  { "delay", true, nil, { ["a link"] = function(c, a) c:hold(c[1], a) end } },
  { "port_cut", true, nil, { ["a link"] = function(c, a) c:cut(a, c[1], { port = 2379 }) end } },
  { "skew", nil, 1*hour, { ["the application"] = function(_, a, amount) a:clock { skew = amount } end } },
  { "bad_link", nil, 0.5, links "duplicate" },
}

local function define(tag, name, amount, inject)
  local options = { seeds = 1, tags = { tag }, cluster = { members = 1 }, intends = { "idle_fault" } }
  function options.run(c)
    c:await_healthy()
    local a = c:app { "needs_store.py", tag == "mild" and "broken" or nil, env = { HOSTS = c:endpoints() } }
    sleep(3*s)
    inject(c, a, amount)
    a:crash()
    a:restart()
  end
  scenario(("%s: %s"):format(tag, name))(options)
end

for number, row in ipairs(ROWS) do
  for place, inject in pairs(row[4]) do
    local name = ("%d, %s of %s"):format(number, row[1], place)
    if row[2] then define("severe", name, row[2], inject) end
    if row[3] then define("mild", name, row[3], inject) end
  end
end
