-- SPDX-License-Identifier: Apache-2.0
-- Whether a program uses its store. A sign of health that goes on without the store cannot tell: a cache serves on, but
-- so does a worker that has given up. Only the cache returns to the store.
local require = ...
local native = require "native"
local programs = require "lock_check.programs"
local max, now, sleep, spawn = math.max, now, sleep, spawn
local store_use = {}

local POLL, FEWEST_USES, SHORTEST_HISTORY = 1, 3, 30

---@class client.use the replies that a healthy program has got
---@field since number
---@field count integer the seconds with a reply
---@field last number
---@field longest_gap number
---@field is_over? boolean

---Watches until the result's `is_over` is set.
---@type fun(app: faultline.application): client.use
function store_use.watch(app)
  local use, replies = { since = now(), count = 0, last = now(), longest_gap = 0 }, 0
  spawn(function()
    while not use.is_over do
      local total = native.exchanges(app)
      if total > replies then
        use.count, use.last, use.longest_gap = use.count + 1, now(), max(use.longest_gap, now() - use.last)
      end
      replies = total
      sleep(POLL)
    end
  end)
  return use
end

---A program that only reads at its start, or fills a cache, is not regular.
---@type fun(use: client.use): boolean
local function is_regular(use)
  return use.count >= FEWEST_USES and now() - use.last <= use.longest_gap + POLL
end

---Ends the watch, at the latest after `limit`. Returns the longest time between two uses, if they are regular.
---@type fun(use: client.use, limit: number): number?
function store_use.conclude(use, limit)
  local is_busy = now() - use.last <= POLL and use.count >= FEWEST_USES
  while now() < use.since + limit and not (is_regular(use) and (is_busy or now() >= use.since + SHORTEST_HISTORY)) do
    sleep(POLL)
  end

  use.is_over = true
  if is_regular(use) then return use.longest_gap end
end

---One reply can be that to a request from before the fault, so it takes two.
---@type fun(run: client.run, limit: number): boolean
function store_use.await(run, limit)
  for _ = 1, 2 do
    local since = now()
    if not programs.wait(run, function() return select(3, native.exchanges(run.app)) > since end, limit) then
      return false
    end
  end
  return true
end

---@type fun(app: faultline.application): boolean
function store_use.has_tried(app) return select(2, native.exchanges(app)) > 0 end

return store_use
