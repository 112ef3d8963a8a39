-- SPDX-License-Identifier: Apache-2.0
-- What the signs of health have in common. Each other module of this folder returns a function that makes its sign.
local require = ...
local native = require "native"
local max, offers = math.max, offers
local signs = {}

---@class client.run: check.run
---@field app faultline.application
---@field sign client.sign
---@field unhealthy? number the longest time so far; nil before the row's fault
---@field started? number when the program last started
---@field fault_began? number
---@field usual? share.usual
---@field share? number the lowest so far
---@field has_accepted_loss? boolean
---@field use_gap? number the longest time between two uses of the store, if the healthy program uses it regularly
---@field replies_per_success? number
---@field works_without_store? boolean
---@field recovery? client.demand that of the last repair

---@class client.sign
---@field symptom string of an unhealthy program, after its name
---@field problem string if it is unhealthy without a fault
---@field patterns? string[] of its lines
---@field listen fun(app: faultline.application)
---@field await fun(): boolean waits for health while the store serves, and counts the time without it
---@field measure fun(): number? returns the period of a program that has just started, or nil if it is not healthy
---@field forget? fun() the program has restarted
---@field is_missing? fun(): boolean? looks at the store once
---
---A worker or a registration has these:
---@field meter? share.meter
---@field loss? string like `symptom`, for a program that does only part of its work
---@field measure_work? fun(): share.usual
---@field successes? fun(): integer, number how many there were, and the time of the last
---@field describe_failures? fun(since: number): string
---
---A watcher has these:
---@field has_shown? fun(): boolean whether the program shows the latest value
---@field change? fun() gives the program something new to see
---@field delete? fun()
---@field await_any_change? fun(): boolean changes the value until the program shows one
---@field has_regressed? fun(): boolean it has returned to an older value since the last `take_regression`
---@field take_regression? fun(): client.regression?
---@field keep? fun(count: integer) waits for as long as the program takes to show that many changes
---@field reads_at_start? boolean `measure` has seen it show a value that was older than its process

---@type fun(run: client.run, since: number, till: number)
function signs.count_unhealthy(run, since, till)
  if run.unhealthy then run.unhealthy = max(run.unhealthy, till - max(since, run.fault_began)) end
end

---@type fun(run: client.run, option: string)
function signs.require_keys(run, option)
  if type(run.options[option]) == "string" and (#run.c == 0 or not offers "registers") then
    native.refuse(option .. ": a key needs a --server with get and put; for another store, pass a function")
  end
end

return signs
