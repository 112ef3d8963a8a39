-- Delays a scenario until a client has written its `data`, and all members have it.
-- SPDX-License-Identifier: Apache-2.0
local require = ...
local native = require "native"
local run, await_healthy, is_filled = native.run, native.await_healthy, native.is_filled
local sleep = sleep

local PATIENCE, POLL = 600, 0.1 -- In seconds.

---@param c faultline.cluster
---@param point? table
return function(c, point)
  await_healthy(c, { within = PATIENCE })
  while not is_filled() do sleep(POLL) end
  await_healthy(c, { within = PATIENCE })
  return run(c, point)
end
