#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# identity.sh PROGRAM: merge, --resume and verify never mix campaigns or drop a violation.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

run() {
    faultline run --jobs 1 -q "$@" >"$work/said" 2>&1 || [ $? = 1 ] || abort "$(cat "$work/said")"
}
# merges STATUS TEXT FILE FILE: in both orders. Merge sorts its arguments, so the names are swapped.
merges() {
    cp "$3" x.db
    cp "$4" y.db
    cp "$3" z.db
    for other in x.db z.db; do
        exits "$1" faultline merge "$other" y.db -o all.db
        [ -z "$2" ] || says "$2"
    done
}
# edited FILE SQL: leaves a modified copy in edited.db.
edited() {
    cp "$1" edited.db
    sqlite3 edited.db "$2"
}

run param.lua --seeds 4 --db good.db
run param.lua --seeds 4 --db bad.db --param good=0
merges 2 "ran with --param good=0 in one file and without it" good.db bad.db
[ ! -e all.db ] || abort "a refused merge left a file"
old=$root/tests/reports/old/results-8b632b0.db # Seeds 11 and 12 with good=0; has no table `setting`.
merges 2 "good=0" good.db "$old"
merges 1 "(6 runs)" bad.db "$old"
edited good.db "UPDATE run SET verdict = 1 WHERE seed = 2"
merges 2 'seed 2 of "param" has different results' good.db edited.db
edited bad.db "UPDATE run SET verdict = 3, digest = ''"
merges 1 "4 violated" bad.db edited.db
edited good.db "UPDATE run SET digest_again = 'other'"
merges 3 "4 not deterministic" good.db edited.db

# Halves of two campaigns are not one campaign.
run param.lua --seeds 4 --shard 1/2 --db 1.db
run param.lua --seeds 4 --shard 2/2 --db 2.db
merges 0 "" 1.db 2.db
edited 2.db "UPDATE part SET program = 'other'; UPDATE origin SET text = json_set(text, '$.tree', 'changed')"
merges 2 "different builds" 1.db edited.db
run param.lua --seeds 4 --shard 2/2 --db 2.db --param good=1
merges 2 "another campaign" 1.db 2.db
run param.lua --seeds 4 --shard 2/2 --db 2.db --verify
merges 3 "shard 1 of 2 is missing" 1.db 2.db

# More seeds and other scenarios can be added. Each scenario keeps its own replay line.
run param.lua --seeds 3..6 --db more.db --param good=0
merges 1 "(6 runs)" bad.db more.db
cp param.lua other.lua
run other.lua --seeds 1 --db other.db --param good=7
merges 1 "other.lua --seed 1 --scenario param --param good=7" bad.db other.db
says "param.lua --seed 1 --scenario param --param good=0"

echo "-- changed" >>param.lua
run param.lua --seeds 4 --shard 2/2 --db 2.db
merges 2 "the script param.lua differs" 1.db 2.db

# The system under test is identified by its content.
printf 'touch "%s/started"\nexec python3 -B "%s"\n' "$work" "$root/scenarios/cores/tutorial/snapshots.py" >core.sh
run param.lua --seeds 2 --shard 1/2 --db 1.db --core "exec:sh core.sh"
echo "# changed" >>core.sh
run param.lua --seeds 2 --shard 2/2 --db 2.db --core "exec:sh core.sh"
merges 2 "a different build of it" 1.db 2.db
exits 2 faultline run --db 1.db --resume
says "another campaign"

# The Slurm script resumes only an identical command, and restarts after a kill before the first commit.
slurm() {
    PARTS=1 SLURM_ARRAY_TASK_ID=1 sh "$root/scenarios/ci/slurm.sh" "$@"
}
: >part-1.db
exits 0 slurm param.lua --seeds 3 --param good=1
exits 0 slurm param.lua --seeds 3 --param good=1
exits 2 slurm two.lua --seeds 3 --param good=1
exits 2 slurm param.lua --seeds 3
says "was started with --param good=1"

# A bundle cannot choose a program to start or a file to write.
exits 0 faultline sweep experiment.lua -o figures --tables --jobs 1 --core "exec:sh core.sh"
exits 0 faultline bundle figures
rm started
exits 2 faultline verify figures.tar.gz
says "--core 'exec:sh core.sh'"
for option in '"--core=exec:sh core.sh"' '"--json","stray.json"'; do
    sqlite3 figures/results.db "UPDATE origin SET text = json_set(text, '$.command',
        json('[\"faultline\",\"sweep\",\"experiment.lua\",$option]'))"
    rm -f edited.tar.gz
    exits 0 faultline bundle figures -o edited.tar.gz
    exits 2 faultline verify edited.tar.gz
    says "expected only options that select runs"
done
[ ! -e started ] || abort "verify started the bundle's program"
exits 0 faultline verify figures.tar.gz --jobs 1 --core "exec:sh core.sh"
finish
