#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# shortfalls.sh PROGRAM CC: each check that a user can demand gets no data, and half of it.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
build_kv .
tested=''

# demand NAME: begins the cases of a name of demands.txt.
demand() {
    test_case "$1"
    tested="$tested $1"
}

# scenario OPTIONS BODY: four seeds, in which `none` is false, and `half` true for two.
scenario() {
    printf "scenario 'case' { seeds = 4, strict = param('strict', true), %s run = function(c)
        local none, half, cli = c:seed() == 0, c:seed() %% 2 == 0, c:client()
        c:await_healthy(); expect(cli:put('k', 'v')); %s end }\n" "$1" "$2" >case.lua
}

# In the other half of the seeds, a request fails.
if_served='expect(cli:compact(1)); if half or cli:compact(999) then record("a_time", 0.5) end'

# bound ROW BODY
bound() { scenario "expect = { $1 }," "$2"; }

demand expect
bound '{ stat = "max", of = "a_time", max = 1 }' 'if none then record("a_time", 0.5) end'
gives 2 '' run case.lua
optional='{ stat = "max", of = "a_time", max = 1 }, { stat = "count", of = "a_time", min = 0 }'
bound "$optional" 'if none then record("a_time", 0.5) end'
gives 0 'too few runs to tell: .*no value' run case.lua
bound "$optional" 'if half then record("a_time", 2) end'
gives 1 'max of a_time' run case.lua
bound '{ stat = "max", of = "a_time", max = 1 }' "$if_served"
gives 3 'only 2 of 4 runs have a value' run case.lua --json r.json --junit r.xml
has '"covered": 2' r.json
has '<error message="expect max of a_time: only 2 of 4' r.xml
gives 3 'only 2 of 4 runs have a value' run case.lua --param strict=false
for shard in 1 2; do gives 0 '' run case.lua --shard $shard/2 --db $shard.db; done
gives 3 'only 2 of 4 runs' merge 1.db 2.db -o all.db

test_case "a bound on the count says that values may be missing"
bound '{ stat = "max", of = "a_time", max = 1 }, { stat = "count", of = "a_time", min = 2 }' "$if_served"
gives 0 '' run case.lua

# The worst value is the largest for a maximum, and the smallest for a minimum.
for row in '0:stat = "p50", max = 1' '3:stat = "p75", max = 1' '0:stat = "p75", min = 0.1' '3:stat = "p50", min = 0.1' \
    '0:stat = "min", max = 1' '3:stat = "min", min = 0.1' '0:stat = "max", min = 0.1' '3:stat = "mean", max = 1'; do
    test_case "with half of the values, { ${row#*:} } gives status ${row%%:*}"
    bound "{ of = 'a_time', ${row#*:} }" "$if_served"
    gives "${row%%:*}" '' run case.lua
done

test_case "a maximum for the count says nothing about missing values"
bound '{ stat = "max", of = "a_time", max = 1 }, { stat = "count", of = "a_time", max = 9 }' "$if_served"
gives 3 '' run case.lua

test_case "a gap that outlasts its measurement has no known length"
bound '{ stat = "max", of = "write_gap", max = 60 }' 'c:measure_failure(function() c[1]:crash() c[2]:crash() sleep(1) end)'
gives 3 'only 0 of 1 gaps had ended' run case.lua --seeds 1

test_case "failed requests cannot break a minimum"
bound '{ stat = "min", of = "latency", min = 1*us }' \
    'c:load { rate = 20, timeout = 0.2, record = "latency" } sleep(1) c[1]:crash() c[2]:crash() sleep(1)'
gives 0 '' run case.lua

test_case "the divisor of a ratio is demanded too"
cat >ratio.lua <<'LUA'
experiment "ratio" { seeds = 4, grid = { n = { 1, 2 } },
  expect = { { of = "a_time", stat = "mean", where = { n = 2 }, over = { n = 1 }, max = 2 } },
  run = function(c, p) c:await_healthy() expect(c:client():compact(1))
    if p.n == 2 or c:seed() % 2 == 0 or c:client():compact(999) then record("a_time", 1) end end }
LUA
gives 3 'only 2 of 4 runs have a value' sweep ratio.lua --tables -o ratio

test_case "a named checker that the scenario disables has examined nothing"
scenario 'checks = { lease = false },' 'cli:grant(2) sleep(5)'
gives 3 'checks lease: ' run case.lua --checks lease,history

test_case "a renamed scenario takes its metrics from the gate"
for name in kept old; do echo "scenario '$name' { seeds = 6, run = function() record('a_time', 1) end }"; done >pair.lua
gives 0 '' run pair.lua --db pair.db
gives 0 '' run pair.lua --against pair.db --max-regression 10 --filter kept
sed -i s/old/new/ pair.lua
gives 3 'a_time of "old", which the baseline has' run pair.lua --against pair.db --max-regression 10

test_case "requests that newly fail are a regression"
load='c:await_healthy(); if param("cut", false) then c:isolate(c:followers()[1]) end
  c:load { clients = 3, pinned = true, rate = 30, timeout = 1*s, mix = { put = 1 }, record = "latency" }; sleep(10*s)'
write_case "$load"
gives 0 '' run case.lua --seeds 6 --db whole.db
gives 1 'regressed.* latency' run case.lua --seeds 6 --param cut=true --db cut.db \
    --against whole.db --max-regression 20
gives 0 '' run case.lua --seeds 7..12 --against whole.db --max-regression 20
gives 0 '' run case.lua --seeds 7..12 --param cut=true --against cut.db --max-regression 20

test_case "durability alone notices a lost write whose revision a later write takes"
write_case 'c:await_healthy(); for _, m in ipairs(c:members()) do m:disk { lie = param("lie", true) } end
  expect(c:client():put("k", "v"))
  for _, m in ipairs(c:members()) do m:power_off() end
  for _, m in ipairs(c:members()) do m:restart() end'
gives 1 '^durability: acknowledged write lost' run case.lua --checks durability
gives 0 '' run case.lua --checks durability --param lie=false

test_case "a claim's false result is a mistake, but not its failed request"
options='claims = { "leader.elected" },'
write_case 'c:await_healthy(); claim("leader.elected", function() return now() < 0 end)' "$options"
gives 2 "case.lua:2: the claim's function returned false" run case.lua
write_case 'c:await_healthy(); claim("leader.elected", function() return c:client():compact(999) end)' \
    "$options intends = { 'failed_requests' },"
gives 0 '' run case.lua

test_case "a background task must see its condition once"
write_case 'spawn({ background = true }, function() eventually(function() return now() > 9*s end) end); sleep(5*s)'
gives 2 'case.lua:2: eventually: run returned before' run case.lua
write_case 'spawn({ background = true }, function()
  for n = 1, 9 do eventually(function() return now() > n * 3*s end) end end); sleep(5*s)'
gives 0 '' run case.lua

test_case "a load's failed or stuck requests break a bound, but not one that is just in flight"
load='local load = c:load { rate = 200, timeout = 1*s, record = "latency" }; sleep(1)'
bound '{ stat = "max", of = "latency", max = 100*ms }' "$load"
gives 0 '' run case.lua
pause='for _, m in ipairs(c:members()) do m:pause() end'
bound '{ stat = "max", of = "latency", max = 100*ms }' "$load; $pause; sleep(1.5); load:stop(); sleep(1.5)"
gives 1 'max of latency: found 1,' run case.lua
bound '{ stat = "max", of = "latency", max = 100*ms }' "$load; $pause; sleep(0.5)"
gives 1 'max of latency: found 0\.5' run case.lua

test_case "a negative duration meets no maximum, but a margin may be negative"
bound '{ stat = "max", of = "a_time", max = 1 }' 'record("a_time", half and -1 or 0.5)'
gives 3 '2 of 4 durations are negative' run case.lua
bound '{ stat = "max", of = "a_time", min = -2, max = 1 }, { of = "a_margin", max = 1 }' \
    'record("a_time", -1); record("a_margin", -1, { unit = "s" })'
gives 0 '' run case.lua

demand --max-regression
scenario '' 'if param("share", 1) == 1 or param("share", 1) == 0.5 and half then record("a_time", 1) end
    if param("new", false) then record("b_time", 1) end'
gives 0 '' run case.lua --seeds 20 --db base.db
gives 3 'a_time .* is in only 0 of 20 runs' run case.lua --seeds 20 --param share=0 --against base.db --max-regression 20
gives 3 'a_time .* is in only 10 of 20 runs' run case.lua --seeds 20 --param share=0.5 --against base.db --max-regression 20
gives 0 '' run case.lua --seeds 20 --param new=true --against base.db --max-regression 20

demand --checks
scenario '' 'if none then expect(cli:grant(5)) end'
gives 3 'checks lease: .* 0 of 4 runs' run case.lua --checks lease
gives 3 'checks lease: .* 0 of 4 runs' run case.lua --checks lease --param strict=false
scenario 'intends = { "skipped_assertion" },' 'if half then expect(cli:put("l", "v", { lease = cli:grant(2) })); sleep(5) end'
gives 0 held run case.lua --checks lease
lacks '^warning: --checks'

# The remaining demands are for at least one use, so half of the runs meet them.
demand arms
scenario 'arms = { "crash" }, intends = { "idle_fault" },' 'if none then c[1]:crash() end'
gives 1 '' run case.lua
scenario 'arms = { "crash" },' 'if half then c[1]:crash() end'
gives 0 '' run case.lua

demand shows
scenario 'shows = { "expect" },' 'expect(not none)'
gives 1 '' run case.lua
scenario 'shows = { "expect" },' 'expect(not half)'
gives 0 '' run case.lua

demand failure_mode
measure='c:measure_failure(function() local m = c:followers()[1]; m:crash(); sleep(1); m:restart() end)'
scenario 'failure_mode = "follower",' "if none then $measure end"
gives 3 '' run case.lua
scenario 'failure_mode = "follower",' "if half then $measure end"
gives 0 '2 of 4' run case.lua --brief

demand --param
scenario '' 'if none then param("size", 1) end'
gives 2 '' run case.lua --param size=2
scenario '' 'if half then param("size", 1) end'
gives 0 '' run case.lua --param size=2

demand --claim
scenario '' ''
gives 2 '' run case.lua --claim leader.elected
scenario 'claims = { "leader.elected" },' 'if half then not_applicable("an even seed") end'
gives 0 '2 do not apply' run case.lua --claim leader.elected

# application SEEDS: the first so many of four seeds start a program.
application() { echo "scenario 'case' { seeds = 4, run = function(c) if c:seed() <= $1 then c:app { './kv' }; sleep(30) end end }" >case.lua; }

demand --faults
application 0
gives 2 '' run case.lua --faults crash --program ./kv
application 2
gives 0 'faults injected: .* crash' run case.lua --faults crash --program ./kv

demand --plant
application 0
gives 3 '' run case.lua --plant exit --program ./kv
application 2
gives 0 'exit: 2 planted, 2 detected' run case.lua --plant exit --program ./kv

demand --base-binary
scenario '' 'if none then observe("get", "k", "v") end'
gives 2 '' run case.lua --server kv_driver.lua --base-binary ./kv
scenario '' 'if half then observe("get", "k", "v") end'
gives 0 'observations compared with the base: 2' run case.lua --server kv_driver.lua --base-binary ./kv

demand --exhaust
scenario '' 'c:explore(c[1])'
gives 3 'not judged' run case.lua --exhaust reset --seeds 1
scenario '' 'c:explore(c[1]); local _ = cli:put("k", "w")'
gives 0 '' run case.lua --exhaust crash --seeds 1 --shard 1/2 --db half.db
gives 3 'not judged' merge half.db -o merged.db

demand --verify
scenario '' 'if not none then not_applicable("no seed") end'
gives 3 '' run case.lua --verify
scenario '' 'if half then not_applicable("an even seed") end'
gives 0 '2 do not apply' run case.lua --verify

demand --until-sure
experiment() {
    echo "experiment 'case' { seeds = 4, grid = { n = { 1 } }, expect = { { stat = 'max', of = 'a', max = 1 } },
        run = function(c) c:await_healthy(); if $1 then record('a', 0.5) end end }" >case.lua
}
experiment 'c:seed() == 0'
gives 2 '' sweep case.lua -o none --until-sure 8
experiment 'c:client():compact(1) and c:seed() % 2 == 0 or c:client():compact(999)'
gives 3 'runs have a value' sweep case.lua -o half --until-sure 8

demand --cluster
echo 'return { objectives = { write_gap = 60*s } }' >cluster.lua
scenario '' "if none then $measure end"
gives 0 'objectives of --cluster that no run checked: .*write_gap' run case.lua --cluster cluster.lua
scenario 'failure_mode = "follower",' "expect(cli:compact(1)); if half or cli:compact(999) then $measure end"
gives 3 'only 2 of 4 runs have a value' run case.lua --cluster cluster.lua

test_case "what was not tested does not count as held"
scenario 'failure_mode = "follower",' "$measure; not_tested('snapshots', 'there was no compaction')"
gives 0 '^1 scenario: 0 held, 0 did not, 1 not tested (4 runs)' run case.lua --json r.json --junit r.xml
has '"not_tested": true' r.json
has '"verdict": "held"' r.json
has 'skipped="1"' r.xml
gives 0 '4 of 4 runs left the subject not tested' run case.lua --brief
gives 0 '# SKIP not tested' run case.lua --tap
scenario '' "if half then not_tested('snapshots', 'there was no compaction') end"
gives 0 '^1 scenario: 1 held' run case.lua

test_case "a known finding that ends each run has the assertions after it named"
echo 'expect: *the known bug' >known.txt
scenario '' 'expect(none, "the known bug")
    expect(cli:get("k") == "w")'
gives 0 '^assertions that no run reached, after a known finding: case.lua:4$' run case.lua --known known.txt
scenario '' 'expect(half, "the known bug")
    expect(cli:get("k") == "v")'
gives 0 held run case.lua --known known.txt
lacks 'no run reached'

test_case "demands.txt has every option and field, and each demand has its cases"
{
    sed -n 's/^OPTION([A-Z_]*, "\([^"]*\)".*/\1/p' "$root/sim/campaign/options.def"
    sed -n 's/^API_OPTION(\(scenario\|experiment\), \([a-z_]*\).*/\2/p' "$root/sim/script/api.def"
} | sort -u >declared
listed() { sed -n "s/^$1 //p" "$here/demands.txt" | tr ' ' '\n' | sort; }
is "the names" "$(cat declared)" "$(listed '[a-z][a-z]*')"
is "the demands" "$(listed demands)" "$(echo "$tested" | xargs -n 1 | sort)"
finish
