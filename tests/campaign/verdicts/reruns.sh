#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# reruns.sh PROGRAM CC: only a completed run refutes a difference, and the comparison's exemptions are narrow.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

build_kv base
build_kv new 's/%79s %79s"/%79s %64s"/'
build_kv slow 's/^    sync_path(".new");/    nanosleep(\&(struct timespec){.tv_nsec = 700000000}, NULL); &/'
cp base/kv .
echo 'local d = require "kv_driver"; d.guarantees = { "progress" }; return d' >d.lua

# compares STATUS PATTERN BODY [ARGUMENT…]: pick(a, b) is a on the base. `is_first` is false under the other timings.
compares() {
    want=$1 text=$2
    write_case "c:await_healthy()
        local cli = c:client { timeout = 1*s }
        expect(cli:put('probe', ('x'):rep(70)))
        note('at ' .. now())
        local is_first = tostring(now()) == '${moment:-}'
        local is_base = #cli:get('probe') == 70
        local function pick(a, b) if is_base then return a else return b end end
        $3"
    shift 3
    gives "$want" "$text" "${command:-run}" case.lua --seed 1 --server d.lua --server-binary new/kv --base-binary base/kv "$@"
}

command=replay
compares 0 'note: at ' 'observe("get", "", 1)' -v
moment=$(sed -n 's/.*note: at //p' out | head -n 1)
command=run
echo 'assertion: *' >crashes.txt
echo 'expect: the builds differ: add: *' >divergence.txt

test_case "a crash of the new build in the confirmation is a finding"
crashing='if not is_base and not is_first then cli:get("abort") end'
compares 1 'exited unexpectedly: signal 6.*the new build failed at .* under another timing' \
    "$crashing; observe('get', '', pick(1, 2))"

test_case "a known crash refutes nothing"
compares 3 'unconfirmed.*the builds differ: get' "$crashing; observe('get', '', pick(1, 2))" --known crashes.txt
compares 3 'unconfirmed.*the builds differ: get' \
    "if is_base and not is_first then cli:get('abort') end; observe('get', '', pick(is_first and 1 or 3, 2))" --known crashes.txt

test_case "a difference is confirmed by the timings that came far enough, and the crash is named too"
compares 1 'the builds differ: get' \
    'if not is_base and not is_first and now() * 1e9 // 1 % 4 < 1 then cli:get("abort") end; observe("get", "", pick(1, 2))'
has 'a further new finding: assertion: .*signal 6'

test_case "a crash of the base in the confirmation leaves the difference open"
compares 3 'too few runs under other timings' 'if is_base and not is_first then cli:get("abort") end; observe("get", "", pick(1, 2))'
has 'the builds differ: get'

test_case "a run that came far enough refutes"
compares 0 'other timings did not confirm' 'observe("get", "", pick(1, is_first and 2 or 1))'

# The first step diverges, and the second then does this.
after_divergence() {
    echo "local has_added
        if begin_step(1) then has_added = true; observe('add', '', pick(1, 2), { effect = pick(1, 2) }) end
        if begin_step(2) then if not has_added then $1 end; observe('get', '', 1) end"
}
test_case "a crash of the new build after an accepted divergence is a finding"
compares 1 'signal 6.*with --param only_steps=2' "$(after_divergence 'if not is_base then cli:get("abort") end')" --known divergence.txt

test_case "so is an assertion that fails only there, and an error leaves the run not judged"
compares 1 'expected is_base' "$(after_divergence 'expect(is_base)')" --known divergence.txt
compares 3 'could not be compared.*too new' "$(after_divergence 'if not is_base then error("too new") end')" --known divergence.txt

test_case "an assertion that needs the omitted step fails on both builds, and is no finding"
compares 0 'the comparison ended where' "$(after_divergence 'expect(has_added)')" --known divergence.txt

test_case "a tolerance grows only with another field's difference in the same direction"
resources() { echo "observe('use', '', pick({ tasks = 50, files = 20 }, { tasks = $1, files = $2 }), { tolerance = { tasks = { 8, files = 2 }, files = 16 } })"; }
compares 0 held "$(resources 58 20)"
compares 1 'use: tasks' "$(resources 59 20)"
compares 0 held "$(resources 68 25)"
compares 1 'use: tasks' "$(resources 69 25)"
compares 1 'use: tasks' "$(resources 59 15)"
compares 2 'tolerance: expected' 'observe("use", "", 1, { tolerance = { tasks = { 8, 2 } } })'

test_case "a fuzzed scenario needs a fault, unless only_steps has left them out"
command=fuzz
compares 3 'no fault took effect' 'observe("get", "", 1)'
compares 0 '1 held' 'if begin_step(1) then c[1]:crash(); c[1]:restart() end; if begin_step(2) then observe("get", "", 1) end' \
    --param only_steps=2

set -- --server kv_driver.lua --base-binary base/kv --jobs 1 --param steps=12 --fail-fast
test_case "a driver's comparison sends long values, and does not blame a limit that both builds have"
gives 1 'the builds differ: get: result' fuzz "$@" --seeds 10 --server-binary new/kv
gives 0 '1 held' fuzz "$@" --seeds 4 --server-binary base/kv --param long_values=true

test_case "it also compares latencies"
gives 1 'the builds differ: put: latency' fuzz "$@" --seeds 1 --server-binary slow/kv
finish
