-- SPDX-License-Identifier: Apache-2.0
-- m1 leads first, and m2 next, because their election timeouts are the shortest.
local function put(c, m, key, timeout)
  return c:client { endpoints = c[m], timeout = timeout or 1*s }:put(key, unique_value())
end
local function get(c, m, key) return c:client { endpoints = c[m], timeout = 1*s }:get(key) end

local function case(name, members, steps)
  scenario(name) { seeds = 1, cluster = { members = members }, run = function(c)
    sleep(1.5*s)
    expect(put(c, 1, "first"))
    sleep(400*ms)
    steps(c)
  end }
end

case("long old log", 3, function(c)
  c:isolate(c[1])
  for n = 1, 3 do put(c, 1, "junk" .. n, 600*ms) end
  expect(put(c, 2, "key"))
  c:partition({ c[1], c[3] }, { c[2] })
  sleep(2.5*s)
  get(c, 1, "key")
end)

case("two of five", 5, function(c)
  c:partition({ c[1], c[2] }, { c[3], c[4], c[5] })
  put(c, 1, "key")
  sleep(2.5*s)
  get(c, 3, "key")
end)

case("deposed leader", 3, function(c)
  c:isolate(c[1])
  sleep(1.5*s)
  expect(put(c, 2, "key"))
  get(c, 1, "key")
end)
