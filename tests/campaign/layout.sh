#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# layout.sh PROGRAM: the console's default layout, remedies, and the units of metrics.
# shellcheck disable=SC2030,SC2031 # Subshells keep each variable to its case.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"

fits() { [ "$(fold -w 100 out | wc -l)" -le "$1" ] || fail "more than $1 lines"; }
commands() { sed -n 's/^[a-z A-Z]*: *[^ ]*faultline \(.*last.*\)$/\1/p' out | paste -sd ,; }
scenario() { echo "scenario '$1' { ${3:-} run = function(c) $2 end }"; }
crash='c:await_leader():crash()'

test_case "a pass says what was tested, and ends with its verdict"
scenario holds "$crash" >holds.lua
gives 0 '^faults injected: 2 crash$' run holds.lua --seeds 2
is "the first line" "holds.lua on the built-in core, as written" "$(head -n 1 out)"
is "the last line" "1 scenario: 1 held, 0 did not (2 runs)" "$(tail -n 1 out)"
lacks 'checkers:\|no fault'
has "^checked: Raft's safety.* and recovery$"
lacks 'leases'
gives 0 ', with random faults$' fuzz --seeds 1
is "the last line" "4 scenarios: 4 held, 0 did not (4 runs)" "$(tail -n 1 out)"
lacks 'CPU-hour\|coverage:\|rare states'
sed -i '/faults not injected:/d' out # Its length depends on what the seed draws.
fits 15

test_case "the line of what was checked follows the evidence"
leased="local cli = c:client() expect(cli:put('k', 'v', { lease = cli:grant(2) })) sleep(6) expect(cli:get('k') == nil) $crash"
scenario leased "$leased" >leased.lua
gives 0 '^checked: .*linearizability.*leases' run leased.lua --seeds 1
gives 0 '^checked: .*durability' run leased.lua --seeds 1 --checks -lease
lacks '^checked: .*leases'

test_case "an exemption names its member and its consequence"
scenario failing "c:await_healthy() c:client():put('k', 'u') c[2]:disk { error = { sync = 1 } } c:client():put('k', 'v') sleep(1)" >failing.lua
gives 0 '^  m2 exited, which is allowed: its disk returned an error' run failing.lua --seeds 1
lacks 'excused\|exempted'
gives 0 '^  a process exited 2 times, which is allowed: .*first: m2 in seed 1)$' run failing.lua --seeds 2
scenario abandoned "c:await_healthy() c:client():put('k', 'v') c[2]:crash() c[2]:wipe()" >abandoned.lua
gives 0 '^  could not fully check durability and equal replicas: .*first: m2 in seed 1)$' run abandoned.lua --seeds 1

test_case "many scenarios that hold are only counted"
for i in 1 2 3 4 5 6 7; do scenario "number $i" "$crash sometimes('never', false)"; done >many.lua
gives 0 '^7 scenarios: 7 held' run many.lua --seeds 1
has '^too few runs to tell: some requirements of 7 scenarios'
fits 6
gives 0 '^  held  *number 7' run many.lua --seeds 1 -v

test_case "what weakens a check stays"
gives 0 '1 disabled: history' run holds.lua --seeds 1 --checks -history
runs 0 '^warning: not shown that' 'expect(not c:client():put("k", string.rep("x", 2*MiB)))'

test_case "a pass without a fault says so"
runs 0 '^held, but no fault was injected; .*c:nemesis' 'expect(c:client():put("k", "v"))'

test_case "a failure has four short commands, which work"
{ scenario first "$crash record('took', 1) expect(false)"; scenario second "$crash"; } >fails.lua
gives 1 '^expect: fails.lua:1' run fails.lua --seeds 2 --fail-fast --jobs 1 --junit r.xml
is "the commands" "replay last,replay last --html run.html,explain last,shrink last" "$(commands)"
lacks '--seed\|^  not run\|new findings\|metric'
fits 30
has 'faultline replay fails.lua --seed 1' r.xml
gives 1 '^scenario "first", seed 1' replay last
is "the commands" "replay last --html run.html,explain last,shrink last" "$(commands)"
gives 1 'Which faults were needed' explain last --runs 2
is "the commands" "replay last,replay last --html run.html,shrink last" "$(commands)"
gives 1 'already is the regression test' shrink last --jobs 1

test_case "a run that differs from the last failure is not called that"
gives 1 ' replay fails.lua --seed 2' replay last --seed 2
is "the commands" "" "$(commands)"

test_case "-v has the portable line and the details"
gives 1 ' replay fails.lua --seed 1 --scenario first$' run fails.lua --seeds 1 -v
has '^checkers: '
has '^new findings'
is "the commands" "" "$(commands)"

test_case "CI adds the portable line to the default layout, and nothing else"
gives 1 ' replay last$' run fails.lua --seeds 1
mv out default
command_gives 1 ' replay fails.lua --seed 1 --scenario first$' env CI=true "$faultline" run fails.lua --seeds 1
sed '/^replay it with$/,+1d' out | cmp - default || fail "the layouts differ"

test_case "a failure that cannot be stored has the portable line"
(export XDG_CACHE_HOME="$work/holds.lua" && gives 1 ' replay fails.lua --seed 1' run fails.lua --seeds 1)

test_case "-v explains each step of a member's start"
gives 0 ' start-up step "ids": has computed the ids of the cluster and its members$' replay holds.lua --seed 1 -v
has ' starts to time leases, as leader of term [0-9]*$'
sed -n '/step_kinds.KIND_MAX. = /,/^}/p' "$root/sim/world/point.c" | grep -o '"[a-z]*"' | tr -d '"' | sort >steps
has '^raft$' steps
is "the explained steps" "$(cat steps)" "$(sed -n 's/.*{?text=\([a-z]*\)}: .*/\1/p' "$root/sim/world/trace/events.def" | sort)"

test_case "a CI log says what a pass has checked"
(
    export CI=true
    gives 0 "^checked: Raft's safety" run holds.lua --seeds 1
    gives 0 "^checked: Raft's safety" run --brief --seeds 1
    gives 1 '^replay it with' run fails.lua --seeds 1
    lacks '^checked: '
)

test_case "of several failures, one is last, and a repeated one has a line"
{
    scenario unjudged 'c:client():put("k", string.rep("x", 2*MiB))'
    echo 'local function same() expect(false, "the same") end'
    scenario a 'same()'
    scenario b 'same()'
    scenario c 'expect(false, "another")'
} >several.lua
gives 1 'expect, as above, in seed 1' run several.lua --seeds 1
is "the commands" "replay last,replay last --html run.html,explain last,shrink last" "$(commands)"
has ' replay several.lua --seed 1 --scenario unjudged$'
has ' replay several.lua --seed 1 --scenario c$'
lacks '^scenario "b"'
gives 1 '^scenario "a"' replay last

test_case "a missed objective has its answer, the table and one next step"
echo 'return { objectives = { write_gap = 600*ms } }' >tight.lua
gives 1 ' sweep --cluster tight.lua' run --cluster tight.lua --seeds 1 --filter 'leader loses'
lacks 'expect max of\| replay \|metric'
fits 30

test_case "too few runs are no verdict"
runs 0 'too few runs to tell: sometimes' "$crash sometimes('never', false)"
lacks 'not judged'

test_case "the end of a slowdown does not read like a fault"
scenario slow 'c:await_leader() c[1]:slow(10, "lessor") sleep(1*s) c[1]:slow(1, "lessor") expect(not c[1].alive)' >slow.lua
gives 1 'm1  *a slowdown ends$' run slow.lua --seeds 1
lacks '1\.000 times'

test_case "each reason for not judged has a remedy"
# remedy SECTION ARGUMENT…
remedy() {
    section=$1
    shift
    gives 3 "what to do: .*; see faultline help verdicts#$section\$" "$@"
}
remedy the-cluster-did-not-serve run several.lua --scenario unjudged --seeds 1 --db r.db
remedy the-cluster-did-not-serve merge r.db -o merged.db
scenario point 'at("before:sync", { nth = 100000 }, function(m) m:crash() end) c:await_leader()' >point.lua
gives 3 '^ *see faultline help verdicts#an-input-was-not-used$' run point.lua --seeds 1
has 'correct its point or options'
scenario endless 'while true do sleep(0) end' >endless.lua
remedy the-run-took-too-long run endless.lua --seeds 1 --seed-time 200ms
scenario wiped 'c:await_healthy() local m = c:followers()[1] m:crash() m:wipe() m:restart() sleep(5*s)' >wiped.lua
remedy a-member-refused-to-start run wiped.lua --seeds 1
has 'what to do: .*c:replace_member'
scenario idle 'c:await_leader()' >idle.lua
remedy no-fault-took-effect fuzz idle.lua --seeds 1
scenario foreign '' "needs = { 'processes' }," >foreign.lua
remedy nothing-was-checked run foreign.lua --seeds 1
has 'what to do: try --server etcd'
is "the last line" "not judged: no scenario applies to this target" "$(tail -n 1 out)"

test_case "a fuzzer's own counts appear only with -v"
scenario counts "$crash record('skipped_faults', 1)" 'tags = { "swarm" },' >counts.lua
gives 0 'skipped_faults' run counts.lua --seeds 1 -v
gives 0 ' 1 held' run counts.lua --seeds 1
lacks 'skipped_faults'

test_case "record takes a unit, which a results file keeps"
scenario units "record('keys_after_restart', 1500, { unit = 'keys' }) record('wait', 0.25, { unit = 's' })
    record('items_after', 7, { unit = '' }) record('left_after', 1500, 'a further result')" >units.lua
gives 0 'keys_after_restart .* 1500 keys$' run units.lua --seeds 1 --db units.db --json r.json
has 'wait .* 250 ms$'
has 'items_after .* 7$'
has 'left_after .* 1500 s$'
has '"unit": "keys"' r.json
ends 0 report units.db -o page.html
has '<td>1500 keys</td>' page.html
runs 2 'unit: found "<b>", expected up to 15 letters' "record('x', 1, { unit = '<b>' })"
runs 2 'expected "s" as before' "record('x', 1, { unit = 's' }) record('x', 1, { unit = 'keys' })"
runs 2 'found both directions' "record('x', 1, { better = 'higher' }) record('x', 1, { better = 'lower' })"
runs 2 'better: found .*more' "record('x', 1, { better = 'more' })"

test_case "and a direction, which --max-regression follows"
scenario score "record('score', param('score', 100) + random(), { better = param('better', 'higher') })" \
    'seeds = 12, cluster = { members = 1 },' >score.lua
ends 0 run score.lua --db base.db
gives 1 'regressed  *score: score' run score.lua --against base.db --max-regression 20 --param score=50
is "the last line" "violated: a metric regressed by more than --max-regression allows" "$(tail -n 1 out)"
ends 0 run score.lua --against base.db --max-regression 20 --param score=200
ends 1 run score.lua --against base.db --max-regression 20 --param score=200 --param better=lower
finish
