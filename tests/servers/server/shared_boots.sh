#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM BUILD/tests/copies CC
# shared_boots.sh PROGRAM COPIES COMPILER: seeds that share a boot, and candidates of shrink that share a prefix, give
# the same results with and without checkpoints.
set -eu
copies=$(realpath -e "$2")
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/drivers/memory_driver.lua" .
"$3" -o echo "$here/drivers/echo.c"

cat >boots.lua <<'END'
local loaded = random(1000000)
scenario "boots" {
  seeds = 7, seeds_per_boot = 3,
  run = function(c)
    c:await_healthy()
    record("boot", loaded + now())
    c:end_boot()
    record("draw", random(1000000))
    c:load { rate = 20 }
    sleep(500*ms)
  end,
}
END
query() { sqlite3 "$1.db" "$2" | tr '\n' ' '; }
digests() { query "$1" 'SELECT seed, digest FROM run ORDER BY seed'; }
# campaign NAME ARGUMENT…
campaign() {
    name=$1 && shift
    gives 0 '1 held' run boots.lua --db "$name.db" "$@"
}

campaign model
campaign plain --server memory_driver.lua --jobs 1 --no-checkpoints
for name in model plain; do
    is "the boots of $name" '1,2,3 4,5,6 7 ' \
        "$(query $name "SELECT group_concat(seed) FROM metric WHERE name = 'boot' GROUP BY value ORDER BY min(seed)")"
    is "the draws of $name" '7 ' "$(query $name "SELECT count(DISTINCT value) FROM metric WHERE name = 'draw'")"
done
for jobs in 1 2 5; do
    campaign "jobs$jobs" --server memory_driver.lua --jobs $jobs
    is "the digests with $jobs jobs" "$(digests plain)" "$(digests "jobs$jobs")"
done
campaign odd --server memory_driver.lua --jobs 1 --shard 1/2
campaign even --server memory_driver.lua --jobs 1 --shard 2/2
ends 0 merge odd.db even.db -o merged.db
is "the digests of two shards" "$(digests plain)" "$(digests merged)"
gives 0 "$(sqlite3 plain.db 'SELECT digest FROM run WHERE seed = 5')" \
    replay boots.lua --seed 5 --server memory_driver.lua --trace five.trace
gives 0 'seed 5' trace five.trace

# The counts show that the results above came from copies. A copy that dies costs no result.
python3 "$here/orphans.py" "$copies" memory_driver.lua ./echo boots.lua >out 2>&1 || fail "found an orphan"
has '^status 0'
has '^living copies: 4 made, 7 runs held'
has '^dying copies: 4 made, 7 runs held'

test_case "an accepted finding runs once, and a new one twice"
sed 's/sleep(500\*ms)/sleep(random() * s) expect(false)/' boots.lua >failing.lua
command_gives 0 '^7 known, 0 timelines, 7 runs' "$copies" memory_driver.lua ./echo failing.lua runs
has '^0 known, 7 timelines, 14 runs'

test_case "timelines do not depend on which failures a worker has confirmed"
for jobs in 1 4; do
    gives 1 '1 did not' run failing.lua --server memory_driver.lua --seeds 12 --jobs $jobs --db "failing$jobs.db"
done
is "the seeds with a timeline" '1 2 3 4 5 6 7 8 ' "$(query failing4 'SELECT DISTINCT seed FROM event')"
is "the timelines" "$(query failing1 'SELECT * FROM event')" "$(query failing4 'SELECT * FROM event')"

test_case "the rerun of a hang collects its goroutines in a copy of the worker too"
echo 'scenario "hang" { seeds = 2, seeds_per_boot = 2, limit = 4*s, cluster = { members = 1 }, run = function(c)
  c:await_healthy() c:end_boot() c[1]:disk { stall = 1*hour }
  c:client { timeout = 1*min }:put("k", "v")
end }' >hang.lua
on_etcd 1 '1 did not' run hang.lua --jobs 1 --db copied.db
on_etcd 1 '1 did not' run hang.lua --jobs 1 --db uncopied.db --no-checkpoints
is "the seeds with goroutines" '1 2 ' "$(query copied "SELECT seed FROM stacks WHERE text LIKE '%  goroutine %'")"
is "the stacks" "$(query uncopied 'SELECT * FROM stacks')" "$(query copied 'SELECT * FROM stacks')"

test_case "mistakes, and shrink"
runs 2 'case.lua:1: seeds_per_boot: the run never called c:end_boot' 'sleep(1*s)' 'seeds_per_boot = 2,'
runs 2 'case.lua:1: c:end_boot: the boot has already ended' 'c:end_boot() c:end_boot()'
runs 2 'c:end_boot: cannot be called in a callback' 'at("role:leader", function() c:end_boot() end) sleep(5*s)'
runs 2 'seeds_per_boot' 'c:end_boot()' 'seeds_per_boot = 0,'

# This store forgets the fifth write.
sed 's/^function driver.put(m, key, value, lease)$/local n = 0\n& n = n + 1 if n == 5 then contact(m) return true end/' \
    memory_driver.lua >forgetful_driver.lua
cat >writes.lua <<'END'
scenario "writes" {
  seeds_per_boot = 3,
  run = function(c)
    c:await_healthy()
    c:end_boot()
    local client = c:client()
    for i = 1, 8 do
      client:put("k", i)
      sleep(random() * 100*ms)
      client:get("k")
    end
  end,
}
END
# shrinks NAME ARGUMENT…
shrinks() {
    name=$1 && shift
    ends 1 shrink writes.lua --seed 2 --server forgetful_driver.lua --time 10min -o shrunk.lua "$@"
    mv shrunk.lua "$name.lua"
}
shrinks plain --jobs 1 --no-checkpoints
shrinks shared --jobs 1
cmp plain.lua shared.lua >out || fail "checkpoints changed a shrunk scenario"
gives 1 '^history: ' run shared.lua --seed 2 --server forgetful_driver.lua
"$copies" forgetful_driver.lua ./echo writes.lua shrink >out || fail "shrink made no copy"
finish
