#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test rows: PROGRAM rows
# test options (slow): PROGRAM options
# fuzzer.sh PROGRAM rows|options: an author's fuzzer, and the options of the core's default fuzzers.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# fuzzes STATUS PATTERN FIELDS [ARGUMENT…]
fuzzes() {
    echo "fuzzer 'own' { $3 }" >own.lua
    wanted=$1 text=$2
    shift 3
    gives "$wanted" "$text" fuzz own.lua --jobs 1 "$@"
}

rows() {
    put='put = function(run, m) run.count = run.count + 1; run.client(m):put("k", tostring(run.count)) end'
    setup='setup = function(run) run.count = 0 end'

    test_case "steps run under faults, and an invariant fails by an assertion or its result"
    fuzzes 0 '^faults injected: ' "$setup, steps = { $put }" --seeds 4
    fuzzes 1 'run.count < 5' "$setup, steps = { $put }, invariants = { few = function(run) expect(run.count < 5) end }" --seed 1
    fuzzes 1 'few writes' "$setup, steps = { $put }, invariants = { ['few writes'] = function(run) return run.count < 5 end }" --seed 1

    test_case "a result of nil fails, as it does in expect"
    fuzzes 1 'a typo' "$setup, steps = { $put }, invariants = { ['a typo'] = function(run) return run.cuont end }" --seed 1

    test_case "an invariant that neither asserts nor returns anything is not judged, even beside one that does"
    sound='sound = function(run) expect(run.count >= 0) end'
    fuzzes 3 'the invariant "idle" of "own" checked nothing' "$setup, steps = { $put }, invariants = { $sound, idle = function() end }" --seeds 2
    lacks 'invariant "sound"'
    fuzzes 0 '1 held' "$setup, steps = { $put }, invariants = { late = function(run) if run.count > 3 then return true end end }" --seeds 2

    test_case "an invariant that the target cannot check is named, and alone it is no pass"
    unmet="unmet = { needs = 'processes', check = error }"
    fuzzes 0 'the invariant "unmet" was not checked: it needs processes' "$setup, steps = { $put }, invariants = { $sound, $unmet }" --seeds 2
    fuzzes 3 'lacks what each invariant needs' "$setup, steps = { $put }, invariants = { $unmet }" --seeds 2

    test_case "--faults replaces the drawn kinds, and the report names the others"
    fuzzes 0 '^faults injected: [0-9]* pause$' "$setup, steps = { $put }" --seeds 2 --faults pause
    has '^not tried: crash, .*(pass --faults)'

    test_case "a kind that other seeds draw needs only more seeds"
    fuzzes 0 '^not tried: [^;]*(run more seeds); slow, ' "$setup, steps = { $put }" --seeds 1
    lacks '; .*\(pause\|stop\|isolate\|partition\|crash\),.*(pass --faults)'

    test_case "seeds take each value of an option, and a parameter pins it"
    five="$setup, options = { members = { 3, 5 } }, steps = { $put }, invariants = { small = function(run) expect(#run.c == 3) end }"
    fuzzes 1 '2 seeds, 1 violated' "$five" --seeds 2
    fuzzes 0 '1 held' "$five" --seeds 2 --param members=3

    test_case "a case takes half of the seeds"
    cases="$setup, steps = { $put }, cases = { broken = function(run) run.c:leader():crash(); expect(run.count > 0) end }"
    fuzzes 1 '4 seeds, 2 violated' "$cases" --seeds 4
    fuzzes 0 'not tried: .*case broken' "$cases" --seeds 2 --param case=random
    fuzzes 2 'expected one of random, broken' "$cases" --param case=brokn

    test_case "each case has a turn before any has a second, from any first seed"
    four='cases = { a = function(run) run.c[1]:crash() end, b = function() end, c = function() end, d = function() end }'
    for first in 1 2 7 100 7777; do
        fuzzes 0 '4 seeds' "$four" --seeds "$first..$((first + 3))" -v
        is "cases from seed $first" 4 "$(grep -c ' 1 run: the case' out)"
    done

    test_case "a step's repair comes later"
    mute='mute = function(run) local began = now() return function() run.has_repaired = now() > began end end'
    fuzzes 1 'never repaired' "$setup, steps = { $mute }, invariants = { ['never repaired'] = function(run) return not run.has_repaired end }" --seed 1

    test_case "a compaction is a fault, if the run has asked for one"
    fuzzes 0 '^faults injected: [0-9]* compact' "$setup, steps = { $put }" --seeds 2 --faults compact

    test_case "a step that the target cannot run is not tried"
    fuzzes 0 'not tried: .*step never' "$setup, steps = { $put, never = { needs = 'processes', act = error } }" --seeds 2

    test_case "a wrong row is refused with its place"
    fuzzes 2 'own.lua:1: fuzzer: steps.a: found "wieght"' 'steps = { a = { wieght = 2, act = print } }'
    fuzzes 2 'own.lua:1: fuzzer: steps.a.weight' 'steps = { a = { weight = 0, act = print } }'
    fuzzes 2 'own.lua:1: fuzzer: options.members' "options = { members = 3 }, steps = { $put }"
    fuzzes 2 'at least one step or case' "$setup"
    fuzzes 2 'own.lua:1: fuzzer: found "invariant", expected one of: .*invariants' "steps = { $put }, invariant = {}"
    fuzzes 2 'the result of the invariant "count": found 0' "$setup, steps = { $put }, invariants = { count = function() return 0 end }" --seed 1
    fuzzes 2 'own.lua:1: .*with a dot' 'steps = { a = function(run, m) run:client(m) end }' --seed 1
}

options() {
    test_case "an option that no fuzzer draws changes the runs of each"
    gives 0 '4 held' fuzz --seed 1 --jobs 1 --db usual.db
    gives 0 '4 held' fuzz --seed 1 --jobs 1 --db variant.db --param tick=5ms
    is "runs that are the same" 0 "$(sqlite3 usual.db "ATTACH 'variant.db' AS other;
        SELECT count(*) FROM run WHERE digest IN (SELECT digest FROM other.run)")"

    test_case "a wrong value is refused"
    gives 2 'expected true or false' fuzz --seed 1 --param lease_fencing=perhaps
}

"$2"
finish
