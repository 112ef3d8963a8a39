#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# accepted.sh PROGRAM CC: a line in --known removes no check.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/cases/two.lua" .
"$compiler" -w -o two "$here/cases/two.c"
lost='expect: two.lua:4: expected not records[n]: no record is lost'
repeats='expect: two.lua:3: expected not numbers[n]: no number repeats'
set -- two.lua --program ./two --jobs 1 --known known.txt

for first in $(seq $((1 + 3 * ${FAULTLINE_DEEP:-0}))); do
    test_case "from seed $first on, each accepted bug leaves the other, and both leave all trials"
    seeds=$first..$((first + 9))
    echo "$lost" >known.txt
    gives 1 '^expect: .*no number repeats' fuzz "$@" --seeds "$seeds" --fail-fast
    echo "$repeats" >known.txt
    gives 1 '^expect: .*no record is lost' fuzz "$@" --seeds "$seeds" --fail-fast
    echo "$lost" >>known.txt
    gives 0 '(40 runs' fuzz "$@" --seeds "$seeds"
done

test_case "trials are in the scope of their scenario, and of their own name"
scoped() { printf '[scenario: nothing repeats] %s\n[scenario: %s] %s\n' "$lost" "$1" "$repeats" >known.txt; }
for scope in 'nothing repeats, with a crash at a step' 'nothing repeats'; do
    scoped "$scope"
    rm -f runs.db
    gives 0 '(40 runs' fuzz "$@" --seeds 2..11 --db runs.db
    lacks 'matched no finding'
done
gives 0 '' report runs.db --known known.txt -o report.json
scoped nothing
gives 1 'no number repeats' fuzz "$@" --seeds 2..11

test_case "a failure of every seed removes no trial, nor one of --exhaust"
sed -i 's/sleep(20\*s)/sleep(3*s) expect(false, "an old bug")/' two.lua
printf '%s\n' "$lost" 'expect: *an old bug*' >known.txt
gives 1 '^expect: .*no number repeats' run "$@" --exhaust crash --fail-fast
echo "$repeats" >>known.txt
gives 0 'known finding' run "$@" --exhaust crash
gives 0 '(40 runs' fuzz "$@" --seeds 10

test_case "a condition that is never true fails, unless most runs have ended at a known finding"
for failing in 1:1 2:1 3:0; do
    write_case "sometimes('impossible', false) expect(c:seed() > ${failing%:*}, 'an old bug')"
    sed -i 's/seeds = 1/seeds = 4/' case.lua
    gives "${failing#*:}" 'known finding' run case.lua --known known.txt --jobs 1
done
finish
