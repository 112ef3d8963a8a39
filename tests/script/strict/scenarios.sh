#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# scenarios.sh PROGRAM: a scenario's own checks can fail, and correct scenarios pass.
set -eu
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp -r "$here/cases/." .

# both FILE LENIENT STRICT TEXT [STRICT-FILE]: the statuses with `strict = false`, and as written.
both() {
    sed '/^scenario /s/{/{ strict = false,/' "$1" >lenient.lua
    ends "$2" run lenient.lua --seeds 2 --jobs 1 -q
    ends_saying "$3" "$4" run "${5:-$1}" --seeds 2 --jobs 1
    if [ "$3" = 0 ] && [ "${4%%:*}" != warning ]; then lacks '^[^ ]*:[0-9]*: warning' said; fi
}

sed -n 's/ | /|/g; s/^== //p' "$here/mistakes.txt" | while IFS='|' read -r name statuses text options; do
    test_case "$name"
    {
        echo "scenario 'case' { $options run = function(c)"
        echo "local leader, cli = c:await_leader(), c:client() cli:put('k', 'v')"
        awk -v heading="== $name |" '/^== / { is_case = index($0, heading) == 1; next } is_case' "$here/mistakes.txt"
        echo "end }"
    } >case.lua
    # The strict scenario runs twice in one file, where neither copy may excuse the other.
    sed "1s/'case'/'again'/" case.lua | cat case.lua - >twice.lua
    mkdir -p twice
    mv twice.lua twice/case.lua
    both case.lua "${statuses% *}" "${statuses#* }" "$text" twice/case.lua
done

while read -r name plain strict text; do
    test_case "$name"
    both "$name.lua" "$plain" "$strict" "$text"
done <<'END'
late-success 1 1 found it true after 5
load-outage 1 1 load.unknown = 200
silent-deadline 1 1 timeout
misspelt-field 0 2 unknown field "success"
misspelt-role 0 2 did you mean "leader"
expect-two-values 0 2 compare it
returns-false 0 2 run returned false
undefined-variable 0 2 "old" is not defined
when-never-true 3 2 unknown role "master"
count-as-condition 0 2 even 0 is true
failed-read-as-absence 0 2 the read failed
unrelated-assertion 3 3 no_quorum
idle-stall 3 3 idle_fault
plain-assert 0 0 warning: not shown that one cluster served
cut-as-last-statement 3 3 changed nothing
cut-of-dead-member 3 3 changed nothing
load-in-outage 3 3 no request of a load succeeded
END

test_case "the leader can be replaced"
ends 0 run replace-leader.lua --seeds 5
gives 0 'voters  *5  *3  *3' run replace-leader-unasserted.lua --seeds 5

test_case "a broken bound fails with any number of seeds, and its worst seed replays as failing"
for stat in median p99 mean max; do
    ends 1 run gate.lua --seeds 2 --param stat=$stat -q --junit j.xml --db gate.db
    has '<failure' j.xml
    seed=$(sed -n 's/.*worst: seed //p' said)
    says "replay gate.lua --seed $seed"
    ends_saying 1 "expected $stat of write_gap to be at most 3" replay gate.lua --seed "$seed" --param stat=$stat
done
ends_saying 1 "worst: seed $seed" merge gate.db -o merged.db
sed 's/max = 3/max = 30/' gate.lua >wide.lua
ends 0 run wide.lua --seeds 2
ends 0 replay wide.lua --seed 1

test_case "an estimate fails once chance cannot explain it"
sed 's/max = 3/near = 3/' gate.lua >estimate.lua
ends_saying 0 'too few runs to tell: ' run estimate.lua --seeds 1
ends_saying 1 'expect median of write_gap' run estimate.lua --seeds 10
# The worst run shows the gap, but cannot miss an estimate by itself.
eval "ends_saying 0 'writes resume after' $(sed -n 's/.* \(replay estimate.lua\)/\1/p' said)"

test_case "the runs decide whether a metric is recorded"
ends_saying 2 'did you mean "write_gap"' run gate.lua --seeds 1 --param of=write_gap_s -q
ends 0 sweep tuning.lua --seeds 1 --tables -o figures
sed s/write_gap/write_gaps/ tuning.lua >misspelt.lua
ends_saying 2 'did you mean "write_gap"' sweep misspelt.lua --seeds 1

test_case "a ratio fails once chance cannot explain it"
ends_saying 0 '1 undecided' sweep "$here/cases/ratio.lua"
ends_saying 1 'relative to' sweep "$here/cases/ratio.lua" --seeds 30
ends 0 sweep "$here/cases/ratio.lua" --param max=100

test_case "every call with within has a deadline"
cp "$here/deadlines.lua" .
# lock_check and client_check need programs, so tests/script/lock_check tests their deadlines.
grep -v '(lock_check,\|(client_check,' "$here/../../../sim/script/api.def" >api.def
sed -nE 's/^[A-Z_]+\([a-z_]+, "([a-z_:]+)[({][^"]*within=.*/\1/p' api.def >calls
has c:add_member calls
while read -r call; do has "^case(\"$call\"" deadlines.lua; done <calls
sed -n 's/^API_OPTION(\([a-z_]*\), within, "duration".*/\1/p' api.def |
    sed 's/^member_/m:/; s/^application_/a:/' | while read -r call; do has "^case(\".*$call\"" deadlines.lua; done
ends_saying 1 ' 0 held, 12 did not' run deadlines.lua --seeds 1
is "violations" 12 "$(grep -c '^  violated' said)"
sed 's/^  scenario(name) {/& strict = false,/' deadlines.lua >lenient.lua
ends_saying 1 ' 0 held, 12 did not' run lenient.lua --seeds 1
ends_saying 0 ' 12 held' run deadlines.lua --seeds 1 --param within=60

test_case "a first guess runs after one message"
ends 0 run first-guesses/4-partition.lua --seeds 2
while IFS='|' read -r name advice correction; do
    ends_saying 2 "$advice" run "first-guesses/$name.lua" --seeds 1
    sed "$correction" "first-guesses/$name.lua" >corrected.lua
    ends 0 run corrected.lua --seeds 1
done <<'END'
1-follower|did you mean "crash"|s/kill/crash/g
3-majority|did you mean c:members()|s/c\.members/c:members()/
5-bootstrap|"none"|s/start = false/start = "none"/
7-fencing|sleep(d) and cli:resume()|s/a:pause(10.s)/a:pause() sleep(10*s) a:resume()/
8-slowdisk|m:disk{sync = d}|s/slow_disk(200.ms)/disk { sync = 100*ms }/
END
ends_saying 2 'election = 1000*ms' run first-guesses/2-leader.lua

test_case "a request to a dead member is explained and shrunk"
ends 1 run dead-endpoint.lua --seeds 30
has '^why: get .* got no reply from \(m.\) .*; \1 lost power at line 7$' said
seed=$(sed -n 's/^scenario .*, seed //p' said | head -n 1)
ends 1 shrink dead-endpoint.lua --seed "$seed" -o small.lua
ends 1 run small.lua --seed "$seed"
finish
