#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# regressions.sh PROGRAM: --max-regression fails on a significant change for the worse, and on nothing else.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

cat >metrics.lua <<'END'
local slow, rate, leak = param("slow", 1.0), param("rate", 1.0), param("leak", 0)
scenario "a <server>" { seeds = 8, cluster = { members = 1 }, run = function()
  record("failover_time", slow * (1 + random()))
  record("writes_per_second", rate * 100, { better = "higher" })
  record("threads_gained", leak, { better = "lower" })
  for i = 1, 20 do record("noise" .. i, 1 / (1.001 - random()), { better = "lower" }) end
  local level = random() -- Many values, but only one independent draw.
  for _ = 1, 50 do record("latency", level) end
end }
END
ends 0 run metrics.lua --db base.db --jobs 1

# compares STATUS PATTERN [OPTION…]
compares() { gives "$@" --against base.db --max-regression 20 --jobs 1; }

test_case "a threefold time fails in every report"
compares 1 'regressed  *a <server>: failover_time' run metrics.lua --seeds 11..18 --param slow=3 \
    --db slow.db --json r.json --junit r.xml --html r.html
has '^ "status": 1' r.json
is "regressions in the JSON report" 1 "$(grep -c '"result": "regressed"' r.json)"
is "failures in the JUnit report" 1 "$(xmllint --xpath 'count(//failure)' r.xml)"
has 'regressed  *a &lt;server&gt;: failover_time' r.html
compares 1 '^not ok 2' run metrics.lua --param slow=3 --tap
ends 1 report slow.db --against base.db --max-regression 20%
ends 1 merge slow.db -o merged.db --against base.db --max-regression 20

test_case "no limit, a wide limit and an improvement pass"
ends 0 report slow.db --against base.db
ends 0 report slow.db --against base.db --max-regression 400
ends 0 report base.db --against slow.db --max-regression 20

test_case "a rate regresses when it falls by more than the limit"
compares 0 '^0 of 25' run metrics.lua --param rate=2
compares 0 '^0 of 25' run metrics.lua --param rate=0.8
compares 1 'regressed .* writes_per_second' run metrics.lua --param rate=0.79

test_case "any significant growth from zero regresses"
compares 1 'regressed .* threads_gained' run metrics.lua --param leak=1

test_case "only the name of a duration gives a direction"
echo 'scenario "n" { seeds = 8, run = function() record(param("name", ""), param("value", 1)) end }' >named.lua
for pair in Throughput:3 failed_writes_per_second:3 served_after:1; do
    ends 0 run named.lua --param "name=${pair%:*}" --db named.db --jobs 1
    ends "${pair#*:}" run named.lua --param "name=${pair%:*}" --param value=2 --against named.db --max-regression 20
done

test_case "a comparison that cannot fail is not judged"
compares 3 'in 7 runs or more' run metrics.lua --param slow=3 --seeds 2
sed 's/a <server>/another/' metrics.lua >another.lua
compares 3 'in one campaign' run another.lua

test_case "a scenario is found again in another folder"
mkdir moved
cp metrics.lua moved
compares 1 'regressed .* failover_time' run moved --param slow=3

test_case "unchanged code on other seeds passes 19 times in 20, even without a margin"
alarms=0
for round in $(seq 40); do
    "$faultline" run metrics.lua --seeds "${round}01..${round}08" --jobs 1 --db next.db --against base.db \
        --max-regression 0 >out 2>&1 || alarms=$((alarms + 1))
    mv next.db base.db
done
[ "$alarms" -le 2 ] || fail "$alarms false alarms in 40 comparisons"

test_case "bad options are refused"
gives 2 'needs a results file' run metrics.lua --max-regression 20
for text in -1 nan 0x10 10,5 ''; do
    gives 2 'a percentage' run metrics.lua --against base.db --max-regression "$text"
done
finish
