#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# latencies.sh PROGRAM: failed requests, and those that a closed loop did not send, count in a load's latencies.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

cat >outage.lua <<'END'
local function outage(c, options)
  c:await_healthy()
  options.mix, options.record = { put = 1 }, "latency"
  local load = c:load(options)
  sleep(5*s)
  local down = c:followers()
  for _, m in ipairs(down) do m:pause() end
  sleep(param("outage", 5)*s)
  for _, m in ipairs(down) do m:resume() end
  sleep(5*s)
  load:stop()
  return load
end
return outage
END

test_case "a closed loop has about the quantiles of an open one, unless it is raw"
runs 0 '1 held' 'local l = require "outage"(c, { rate = 100 }) expect(l:latency(0.9) > 3*s and l:latency(0.9) < 7*s)'
runs 0 '1 held' 'local l = require "outage"(c, {}) expect(l:latency(0.9) > 3*s and l:latency(0.9) < 7*s)'
runs 0 '1 held' 'local l = require "outage"(c, { raw = true }) expect(l.p99 < 50*ms)'

test_case "without a stall, the correction changes nothing"
runs 0 '1 held' 'c:await_healthy() local l = c:load { record = "latency" } sleep(2*s) l:stop() sleep(1*s)
    record("served", l.ok)'
gives 0 '' run case.lua --seeds 1 --json r.json
command_gives 0 True python3 -c 'import json
metrics = json.load(open("r.json"))["scenarios"][0]["metrics"]
print(metrics["latency"]["count"] == metrics["served"]["max"])'

test_case "a quick refusal counts with the whole timeout"
runs 0 '1 held' 'c:await_healthy() local l = c:load { rate = 10, value = 2000, mix = { put = 1 }, timeout = 3*s }
    sleep(1*s) expect(l.ok == 0 and l.p50 == 3*s)' 'cluster = { max_request = 1000 },'

test_case "a bound sees the same, and a count is that of the successes"
bound() { echo "expect = { { of = 'latency', $1 } }, seeds = 1,"; }
runs 1 'p99 of latency' 'require "outage"(c, {})' "$(bound 'stat = "p99", max = 50*ms')"
runs 1 'p90 of latency' 'require "outage"(c, { rate = 50, timeout = 200*ms })' "$(bound 'stat = "p90", max = 100*ms')"
runs 0 '1 held' 'require "outage"(c, { rate = 50, timeout = 200*ms })' "$(bound 'stat = "count", min = 400')"
runs 1 'count of latency' 'require "outage"(c, { rate = 50, timeout = 200*ms })' "$(bound 'stat = "count", min = 600')"

test_case "a stored sweep has no time for a request that was not sent"
echo 'experiment "e" { grid = { n = { 1 } }, seeds = 1, figure = { kind = "time", y = "rate of latency" },
    run = function(c, p) require "outage"(c, { clients = p.n }) end }' >sweep.lua
gives 0 '' sweep sweep.lua --tables -o tables
command_gives 0 ',latency,[0-9.]*,$' tail -n 1 tables/e.csv
finish
