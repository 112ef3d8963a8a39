#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# fuzzer.sh PROGRAM COMPILER: the default fuzzer finds Raft's textbook mistakes, and passes unusual sound servers.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=100

test_case "a forgotten vote, a stale vote and figure 8 do not pass together"
on 'stream vote_not_saved stale_vote figure8' 1 'world  *turn: ' fuzz --seed 1 --fail-fast --jobs 1

test_case "a stuck quorum is found before it heals, and a follower's wrong state is read"
on 'rpc candidate_never_retries' 1 '^progress: ' fuzz --seed 2 --fail-fast --jobs 1 --param turns=true --param members=3
on 'rpc commit_to_log_end' 1 '^history: \|^durability: ' fuzz --seed 1 --fail-fast --jobs 1 --param turns=true

test_case "some seeds have five members, which shows a mistake in counting"
on 'stream minority_commits' 1 '^cause: .* with 2 of 5 copies' fuzz --fail-fast --jobs 1 --seed 9

test_case "from any first seed, one of the three boots before the snapshots has five members"
cp -RL "$root/scenarios/swarm" draws
sed -i '/^scenario "swarm: server with a driver"/,$d' draws/drivers.lua
echo 'scenario "draws" { run = function() record("size", members) end, checks = { progress = false } }' >>draws/drivers.lua
on stream 0 '1 held' run draws/drivers.lua --seeds 16 --jobs 1 --db draws.db
sqlite3 draws.db "SELECT CAST(value AS INTEGER) FROM metric WHERE name = 'size' ORDER BY seed" | tr -d '\n' >sizes
has '^[05]\{16\}$' sizes
lacks 000 sizes

test_case "an earlier leader returns among five, with what it knew of its followers"
for mistake in 'rpc match_not_reset' 'stream stale_reply'; do
    on "$mistake" 1 '^history: \|^durability: ' fuzz --seed 1 --fail-fast --jobs 1 --param members=5 --param turns=true
done

test_case "five members need an open size, and a boot"
echo 'local count = default_members(5)
scenario "size" { seeds = 1, run = function() expect(count == param("count", 0)) end }' >size.lua
printf '%s\n' '#!/bin/sh' '[ "$''2" = 3 ] && exec raftkv "$@"' >three.sh
chmod +x three.sh
while IFS='|' read -r count change; do
    variant sized "$change"
    on stream 0 '1 held' run size.lua --param "count=$count"
done <<'DRIVERS'
5|driver.start, driver.env = "./raftkv {id} {count}", { PEERS = "<others,{name}>" }
3|driver.start = "./raftkv {id} 3"
3|driver.cluster = { members = 3 }
3|driver.start, driver.programs = "./three.sh {id} {count}", { "./raftkv" }
DRIVERS
driver=

test_case "every write of a sequence's burst reaches the server"
on 'stream verbose' 0 '^held' replay swarm/drivers.lua --seed 1 -v --param sequence=longer_log_older_term \
    --param bootstrap_faults=false --param workloads=inserts --param duration=0
sent=$(grep -o 'invoke  *put "sequence[0-9][0-9]*' out | sort -u | wc -l)
[ "$sent" -ge 20 ] || fail "found $sent writes"
is 'received writes' "$sent" "$(grep -o 'request PUT sequence[0-9][0-9]*' out | sort -u | wc -l)"

test_case "only a flood of messages slows the links, which neither fails a sound server nor excuses a stuck one"
set -- replay swarm/drivers.lua --seed 1 -v --param sequence=paused_leader --param duration=1 --param latency=0.0002 --param thread_delay=0
on 'stream floods' 0 "slows the members' links" "$@"
on stream 0 '^held' "$@"
lacks "slows the members' links"
cp -R "$root/scenarios/swarm/programs" "$root/scenarios/swarm/toolkit.lua" .
script 'require "programs.livelock" (c, function() sleep(5*E) c:turn { a, pivot } c:turn { b, pivot } end)' 'network = { latency = 0.1*ms },'
on 'stream floods' 0 "slows the members' links" replay case.lua --seed 1 -v
on 'stream floods next_not_lowered' 1 '^progress: .* serves no write' replay case.lua --seed 1 -v
has "slows the members' links"

test_case "a small buffer limits the delay, but only until the flood has lasted"
slowed() { grep -c " note: the fuzzer slows the members' links" out; }
script 'require "programs.livelock" (c, function() sleep(param("wait", 1) * E) end, 1*KiB)' 'network = { latency = 0.01*ms },'
on 'stream floods' 0 "slows the members' links" replay case.lua --seed 1 -v
is "the delays of a short flood" 1 "$(slowed)"
on 'stream floods' 0 "slows the members' links" replay case.lua --seed 1 -v --param wait=30
is "the delays of a lasting flood" 2 "$(slowed)"

test_case "sound servers hold: with a lease, with a vote that is saved by renaming, and without a disk"
set -- fuzz --param turns=true --param length=short --seeds $seeds --jobs 1
on 'stream lease' 0 '1 held' "$@"
on 'rpc lease renames silent' 0 '1 held' "$@" --param members=5
driver=memory.lua
on rpc 0 '1 held' "$@"
finish
