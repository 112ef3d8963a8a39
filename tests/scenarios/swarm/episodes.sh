#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# episodes.sh PROGRAM: episodes share etcd's default campaign, interrupt an operation at its own steps, and say so.
# FAULTLINE_DEEP=1 runs every operation, searches for bugs of 3.4.23, and reduces a failure.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# fuzz STATUS PATTERN ARGUMENT…
fuzz() {
    want=$1 text=$2
    shift 2
    on_etcd "$want" "$text" fuzz --jobs 1 --known shipped "$@"
}

test_case "the default campaign has both fuzzers, and their own parameters choose one"
fuzz 0 ' swarm: episodes ' --seeds 1 --param members=1
has ' swarm: server processes '
fuzz 0 ' swarm: episodes ' --seeds 1 --param members=1 --param operation=defrag --param episodes=1 \
    --param meanwhile=read --param interruption=hold
lacks 'server processes'
fuzz 0 ' swarm: server processes ' --seeds 1 --param members=1 --faults none --param duration=0 --param features=none
lacks 'swarm: episodes'
fuzz 2 'found --param features too' --param operation=write --param features=auth
fuzz 2 'found "nonsense", expected one of' --param meanwhile=write,nonsense
fuzz 3 'operation=transfer was skipped' --seeds 1 --param operation=transfer --param members=1

test_case "a hold ends with the other operation, or when that is blocked"
on_etcd 0 'note: episode 1: defrag on m1 is held at [a-z/_]*\.go:[0-9]*; meanwhile: write$' replay swarm/episodes.lua \
    --seed 1 -v --known shipped --param members=1 --param operation=defrag --param meanwhile=write \
    --param interruption=hold --param episodes=6 --param thread_delay=0
has 'is released after [0-9.]* ms$'
has 'is released after [1-9][0-9][0-9] ms$'
lacks 'is released after [0-9.]* s$'

test_case "an endless backup does not hold up a campaign"
cp "$here/endless_backup.lua" "$root/scenarios/servers/etcd/common.lua" .
on_etcd 0 'the backup \(is complete\|has failed: unavailable\)' replay endless_backup.lua --seed 1 -v

test_case "an episode that kills takes the dimensions"
fuzz 0 '1 run: a sync failed' --seeds 1 --param members=1 --param operation=write --param interruption=kill --param episodes=3 \
    --param ordered_names=true --param errors=true --param repetition=twice --param size=2 -v
is 'other dimensions that took effect' 2 "$(grep -c '1 run: .*transition' out)"

test_case "an injected compaction is a fault"
write_case 'c:await_healthy() expect(c:client():put("k", "v")) c:inject("compact", { on = c:leader() }) sleep(1*s)'
on_etcd 0 '^faults injected: 1 compact' fuzz case.lua --seeds 1

# This copy fails in a hold of its third episode, whichever episodes precede it.
cp -RL "$root/scenarios/swarm" .
sed -i 's/^    m:release(step.site.name)$/    expect(not title:find "^episode 3:", "planted")\n&/' \
    swarm/etcd/episodes/episode.lua
set -- --param members=1 --param operation=defrag --param meanwhile=read --param interruption=hold --param episodes=4

test_case "a timeline names the operation, its site and what ran meanwhile"
on_etcd 1 'world  *note: episode 3: defrag on m1 is held at [a-z/_]*\.go:[0-9]*; meanwhile: read$' \
    run swarm/episodes.lua --seeds 4 --fail-fast --jobs 1 --known shipped "$@"
seed=$(sed -n 's/^scenario ".*", seed //p' out | head -n 1)

test_case "a scope for the fuzzer of earlier releases covers episodes"
sed -n 's/^  \(\[scenario: swarm: server processes] expect: \)/\1/p' out >known.txt
on_etcd 0 '1 known' run swarm/episodes.lua --seed "$seed" --known known.txt "$@"

if [ "${FAULTLINE_DEEP:-}" != 1 ]; then
    finish
    exit
fi

test_case "shrink keeps one episode"
on_etcd 1 'planted' shrink swarm/episodes.lua --seed "$seed" --known shipped -o small.lua "$@"
has 'keep = { 5, 6 }' small.lua

sed -n 's/^all\.\([a-z_]*\) = .*/\1/p' "$root"/scenarios/swarm/etcd/episodes/*.lua >names
while read -r name; do
    test_case "$name"
    fuzz 0 ' interruptions  *[0-9]* *[0-9]* *[0-9]* *[0-9]* *[0-9]* *[1-9]' --seeds 2 --param "operation=$name" -v
done <names

if "$etcd" --version | grep -q 'Version: 3\.4\.23$'; then
    test_case "episodes find bugs between two operations"
    fuzz 0 '^  #17780: ' --seeds 40 --param members=1 --param operation=compact --param interruption=kill \
        --param compaction_batch=2
    fuzz 0 '^  #17529: ' --seeds 80 --param members=1 --param operation=write
    fuzz 0 '^  #20271: ' --seeds 24 --param operation=install_snapshot --param meanwhile=defrag \
        --param interruption=hold
fi
finish
