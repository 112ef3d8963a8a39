#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# options.sh PROGRAM: what repeated options and durations mean, and the commands in CI's reports.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"
cp "$root"/tests/cmd/inputs/*.lua .

test_case "each command that a row names exists"
"$faultline" help | sed -n 's/^  \([a-z][a-z]*\) .*/\1/p' >commands
grep -o '"\([a-z]* \)\{1,\}"' "$root/sim/campaign/options.def" | tr -d '"' | tr ' ' '\n' | sort -u | grep . >named
is "the commands that take options" 19 "$(grep -cxFf commands named)"
is "other names" "" "$(grep -vxFf commands named | xargs)"

test_case "a second description is refused, unless it is the same file"
echo 'return { objectives = { write_gap = 600*ms } }' >tight.lua
echo 'return { cluster = { members = 3 } }' >members.lua
set -- --seeds 1 --jobs 1 --filter 'leader loses'
gives 2 'members.lua: found a second description beside tight.lua' run --cluster tight.lua --cluster members.lua "$@"
gives 1 missed run --cluster tight.lua --cluster ./tight.lua "$@" --junit objective.xml
lacks warning

test_case "CI's reports have the replay line of a missed objective or bound"
has '^  faultline replay .* --seed 1 .* --cluster tight.lua' objective.xml
export GITHUB_ACTIONS=true
gives 1 '^  replay: "faultline replay bound.lua --seed 2 --scenario failover"$' run bound.lua --junit bound.xml --tap
unset GITHUB_ACTIONS
has '^::error .*%0Afaultline replay bound.lua --seed 2 --scenario failover$'
has '^  faultline replay bound.lua --seed 2 --scenario failover$' bound.xml

test_case "a repeated option is refused or adds up, as its row says"
gives 2 '--checks: found a second value' run steps.lua --checks safety --checks liveness
gives 2 '--filter: no scenario matches "none"' run steps.lua --seeds 1 --filter none --filter put
gives 0 '(2 seeds)' run steps.lua --seeds 1 --seeds 2
lacks warning

test_case "a refused command line clears a report that it names after the mistake"
gives 2 'unknown option --sedes' run bound.lua --sedes 1 --junit bound.xml --jobs 0
is "the errors" 1 "$(wc -l <out)"
[ ! -s bound.xml ] || fail "the old report is still there"

if [ "$(uname -m)" = x86_64 ]; then
    test_case "--limit reads durations as --time does"
    mkdir project
    cd project
    for limit in 2m 2min 120; do
        gives 1 'Still running after 120 simulated seconds' test --seeds 1 --limit $limit -- sleep 1000
    done
    gives 0 'passes' test --seeds 1 --limit 1h -- sleep 1000
    gives 2 '--limit: found "2x", expected a duration' test --limit 2x -- true

    test_case "a lost shard of a test gets no command that test would refuse"
    gives 0 passes test --seeds 2 --shard 1/2 --db ../1.db -- true
    gives 3 'shard 2 of 2 is missing.*; run it again$' merge ../1.db -o ../all.db
fi
finish
