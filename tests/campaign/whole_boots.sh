#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# whole_boots.sh PROGRAM: shards take whole boots, and `merge` knows which seeds each kind of shard has.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cat >boots.lua <<'LUA'
local function run(c) c:end_boot() c[1]:pause() sleep(1*ms) end
scenario "four" { seeds = 16, seeds_per_boot = 4, cluster = { members = 1 }, run = run }
scenario "three" { seeds = 7, seeds_per_boot = 3, cluster = { members = 1 }, run = run }
LUA
runs_in() { for file; do sqlite3 "$file" 'SELECT scenario, seed, digest FROM runs'; done | sort; }
seeds_in() { sqlite3 "$1" "SELECT group_concat(seed, ' ') FROM runs WHERE scenario = '$2'"; }

# divides SHARDS ARGUMENT…: each seed runs once and each boot in one shard, and the merged file is that of one campaign.
divides() {
    count=$1 && shift
    test_case "$count shards of $*"
    rm -f ./*.db
    gives 0 held "$@" boots.lua --jobs 1 --db whole.db
    for shard in $(seq "$count"); do
        gives 0 held "$@" boots.lua --jobs 1 --shard "$shard/$count" --db "part$shard.db"
        sqlite3 "part$shard.db" "SELECT DISTINCT scenario, (seed + 11) / iif(scenario = 'four', 4, 3) FROM runs"
    done >boots
    is 'the boots in two shards' '' "$(sort boots | uniq -d)"

    sqlite3 part1.db 'DELETE FROM run WHERE seed % 2 = 0'
    gives 0 held "$1" --resume --db part1.db
    is 'the runs' "$(runs_in whole.db)" "$(runs_in part*.db)"
    gives 0 ' held, 0 did not (.* runs)$' merge part*.db -o merged.db
    is 'the stored plan' "$(sqlite3 whole.db 'SELECT * FROM range')" "$(sqlite3 merged.db 'SELECT * FROM range')"

    missing=$(seeds_in part2.db four)
    rm part2.db
    gives 3 "shard 2 of $count is missing: seeds $missing of \"four\"" merge part*.db -o gap.db
}
for seeds in 1..12 2..17 4..10; do
    divides 2 run --seeds $seeds
    divides 3 fuzz --seeds $seeds
done
divides 3 run --seeds 3..22 --time 1h --scenario four

test_case "with fewer boots than shards, shards take single seeds"
gives 0 held run boots.lua --shard 1/4 --db few.db
is 'four boots' '1 2 3 4' "$(seeds_in few.db four)"
is 'three boots' '1 5' "$(seeds_in few.db three)"

test_case "the shards of 0.10.0, which took single seeds"
for shard in 1 2; do gzip -dc "$root/tests/campaign/old/shard$shard-ce755a9b.db.gz" >old$shard.db; done
"$faultline" merge old1.db old2.db -o old.db
is 'the runs' 23 "$(runs_in old.db | wc -l)"
gives 3 'seeds 2 4 6 8 10 12 14 16 of "four"' merge old1.db -o half.db

test_case "a shard of each kind is no whole campaign, even if the builds are taken for the same"
sed -i 's/ sleep(1\*ms)//' boots.lua # The script of the old shards, whose pause has no effect.
gives 0 held run boots.lua --shard 2/2 --db new2.db
gives 2 'different builds' merge old1.db new2.db -o mixed.db
sqlite3 old1.db "ATTACH 'new2.db' AS new; UPDATE main.part SET program = (SELECT program FROM new.part);
    DELETE FROM main.run WHERE (scenario, seed) IN (SELECT scenario, seed FROM new.run)"
gives 3 'is missing: seeds 2 4 10 12 of "four"' merge old1.db new2.db -o mixed.db
finish
