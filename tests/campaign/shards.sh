#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# shards.sh PROGRAM: a campaign in parts comes to the same bytes as one run, whoever numbers the
# parts and however they are dealt; a part that is lost is named, with the command that runs it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot

cat >mixed.lua <<'LUA'
local function run(steps, share)
  return function()
    for _ = 1, steps do sleep(1*us) end
    record("drawn", random(1000))
    expect(random(10) > share, "some fail")
  end
end
scenario "cheap" { seeds = 31, cluster = { members = 1 }, run = run(1, 5) }
scenario "dear" { seeds = 2, cluster = { members = 1 }, run = run(2000, 0) }
scenario "middling" { seeds = 17, cluster = { members = 1 }, run = run(300, 1) }
scenario "dear, too" { seeds = 1, cluster = { members = 1 }, run = run(2000, 0) }
LUA

# reports NAME: all that is written of a results file.
reports() {
    sqlite3 "$1.db" .dump >"$1.sql"
    for kind in json html xml; do
        "$program" report "$1.db" -o "$1.$kind" 2>>said || [ $? = 1 ]
    done
}

# same NAME: as the one run.
same() {
    reports "$1"
    for kind in sql json html xml; do
        cmp one.$kind "$1.$kind" || fail "$1.$kind is not what one run leaves"
    done
}

ends 1 run mixed.lua --db one.db --json direct.json --junit direct.xml --html direct.html
reports one
for kind in json xml html; do
    cmp one.$kind direct.$kind || fail "the $kind of the results file is another one"
done
grep -q 'id="run-script"' one.html || fail "found no diagram of a run in the page of the results file"
# A script that has changed since makes another run, which is none of this campaign's.
cp mixed.lua kept
sed 's/sleep(/sleep(1*us + /' kept >mixed.lua
"$program" report one.db -o later.html 2>/dev/null || [ $? = 1 ]
cp kept mixed.lua
! grep -q 'id="run-script"' later.html || fail "found a diagram of another run in the page of the results file"

# shards NAME COUNT VARIABLE FIRST TEXT [WORD…]: each as the system's variable numbers it; exit 1 and 0.
shards() {
    name=$1 count=$2 variable=$3 number=$4 text=$5
    shift 5
    files=""
    last=$((number + count))
    while [ "$number" -lt "$last" ]; do
        env "$variable=$number" SLURM_ARRAY_TASK_COUNT="$count" SLURM_ARRAY_TASK_MIN=1 SLURM_ARRAY_TASK_MAX="$count" \
            CI_NODE_TOTAL="$count" STRATEGY_JOB_TOTAL="$count" "$program" run mixed.lua --shard "$text" \
            --db "$name-$number.db" "$@" >said 2>&1 || [ $? = 1 ] || fail "$(cat said)"
        files="$files $name-$number.db"
        number=$((number + 1))
    done
    # shellcheck disable=SC2086 # A list.
    ends 1 merge $files -o "$name.db"
}
unset SLURM_ARRAY_TASK_ID JOB_COMPLETION_INDEX CI_NODE_INDEX STRATEGY_JOB_INDEX BUILDKITE_PARALLEL_JOB CIRCLE_NODE_INDEX
shards slurm 3 SLURM_ARRAY_TASK_ID 1 auto
same slurm
shards kubernetes 7 JOB_COMPLETION_INDEX 0 auto/7
same kubernetes
shards gitlab 2 CI_NODE_INDEX 1 auto
same gitlab
shards github 4 STRATEGY_JOB_INDEX 0 auto --costs one.db
same github

# By what they cost: the three dear runs are in three shards, and no shard has much more than another.
for number in 0 1 2 3; do
    sqlite3 github-$number.db "SELECT count(*)
        FROM run JOIN scenario ON id = scenario WHERE name LIKE 'dear%'" >>dear
done
[ "$(grep -c '^1' dear)" = 3 ] || { cat dear; fail "found this, expected a dear run in three of the shards"; }

# A lost shard is named, and so is the command that runs it; then all is there.
ends 1 merge slurm-1.db slurm-3.db -o most.db
says 'not judged: shard 2 of 3 is missing: seeds 2 5 8'
again=$(sed -n 's/.*; run it again: [^ ]*faultline //p' said)
[ "$again" = "run mixed.lua --shard 2/3 --db again-2.db" ] || fail "found \"$again\", expected the command for shard 2"
# shellcheck disable=SC2086 # The words of a command.
ends 1 $again
ends 1 merge most.db again-2.db -o found.db
same found

# The job array's own script: a task that is run again goes on with its part.
mkdir array
cd array
cp ../mixed.lua .
ln -s "$(realpath -e "$program")" faultline
for task in 1 2 2 3; do
    env PATH="$PWD:$PATH" PARTS=3 SLURM_ARRAY_TASK_ID=$task sh "$here/../../scenarios/ci/slurm.sh" mixed.lua >../said 2>&1 ||
        { cat ../said; fail "found status $? of task $task, expected 0"; }
done
status=0
./faultline merge part-*.db -o ../array.db >../said 2>&1 || status=$?
[ "$status" = 1 ] || { cat ../said; fail "found status $status of the array's merge, expected 1"; }
cd ..
same array

test_case "the recipes for Slurm and Kubernetes run a sweep"
mkdir recipes recipes/merged
cd recipes
cp "$here/failover.lua" .
pod=$(perl -MYAML::XS=LoadFile -e 'print((LoadFile(shift))[1]{spec}{template}{spec}{containers}[0]{command}[2])' \
    "$here/../../scenarios/ci/kubernetes.yml" | sed 's|auto/64|auto/2|')
env PATH="$work/array:$PATH" JOB_COMPLETION_INDEX=0 sh -c "$pod" sh sweep failover.lua >out || fail "the pod"
env PATH="$work/array:$PATH" PARTS=2 SLURM_ARRAY_TASK_ID=2 sh "$here/../../scenarios/ci/slurm.sh" sweep failover.lua >out ||
    fail "the task"
ends 0 merge part-*.db -o merged/results.db
for folder in merged one; do ends 0 sweep failover.lua -o $folder; done
[ ! -e merged/earlier ] || fail "the merged runs were not used"
cmp merged/failover.svg one/failover.svg || fail "the figures differ"
cd ..
test_case ""

# What says nothing, or too little, is no shard.
ends 2 run mixed.lua --shard auto
says "found none of SLURM_ARRAY_TASK_ID"
export JOB_COMPLETION_INDEX=3
ends 2 run mixed.lua --shard auto
says "expected auto/N"
ends 2 run mixed.lua --shard auto/3
says "found JOB_COMPLETION_INDEX=3, expected a number from 0 to 2"
export SLURM_ARRAY_TASK_ID=2 SLURM_ARRAY_TASK_COUNT=1 SLURM_ARRAY_TASK_MIN=2 SLURM_ARRAY_TASK_MAX=2
ends 2 run mixed.lua --shard auto
says "found 1 task from 2 to 2 in Slurm's array, expected --array=1-N"
ends 2 run mixed.lua --costs nothing.db
says "--costs nothing.db: found no such file"
finish
