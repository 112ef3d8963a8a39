-- SPDX-License-Identifier: Apache-2.0
local function case(name, run)
  scenario(name) { seeds = 1, cluster = { members = 1 }, run = run }
end

local function write(c)
  local client = c:client()
  eventually(function() return client:put("k", "v") end, { within = 60*s })
  sleep(2*s) -- The server's start keeps a host busy, which would put a failure right after it in doubt.
  return client
end

case("holds", write)

-- The lease's id comes from the wall clock, so it identifies one run.
case("fails", function(c)
  local client = write(c)
  local lease = assert(client:grant(60*s))
  assert(client:put("run", "mark" .. lease.id))
  expect(client:get("k") == nil, "the key is absent")
end)

case("fails only in the simulation", function(c)
  write(c)
  expect(offers("native"), "the run is native")
end)

case("fails differently", function(c)
  write(c)
  expect(offers("native"), "the run is native")
  expect(not offers("native"), "the run is simulated")
end)

case("fails after a clock jump", function(c)
  c[1]:clock { jump = 5*s }
  expect(write(c):get("k") == nil, "the key is absent")
end)
