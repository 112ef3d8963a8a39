#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# shipped.sh PROGRAM: the shipped drivers on the distribution's servers, with the commands that reproduce their findings.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
ln -s "$root/scenarios" "$root/build" .
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"

download() { flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" "$1"; }

# reproduces SERVER BUG: the catalogue names the bug, and would not name it for another member.
reproduces() {
    echo "case: $2 of $1"
    mkdir -p "copies/$1"
    cp -L "scenarios/servers/$1"/*.lua "copies/$1"
    mv "copies/$1/known_bugs.lua" "copies/$1/shipped_bugs.lua"
    cp "$root/tests/script/catalogue/other_member.lua" "copies/$1/known_bugs.lua"
    gives 1 "known bug $2" run "copies/$1/$2.lua" --server "copies/$1/driver.lua" --fail-fast --jobs 1
}

download redis
gives 1 'acknowledged write lost' run scenarios/servers/failures --filter 'minority side' --server redis --fail-fast --jobs 1
has '^  failover-loss: '
# Without a failover, a lost write is new.
echo 'scenario "stale disk" { seeds = 1, cluster = { members = 1 }, run = function(c)
    c:await_healthy(); local image = c[1]:image(); expect(c:client():put("k", "v"))
    c[1]:crash(); c[1]:restart { image = image } end }' >stale-disk.lua
gives 1 'resembles failover-loss (cause not seen)' run stale-disk.lua --server redis --known scenarios/servers/redis/known.txt

test_case "a scenario and the fuzzer delay the threads of Redis, which is not in Go"
echo 'scenario "delayed sync" { seeds = 1, cluster = { members = 1 }, run = function(c)
    c:await_healthy(); c[1]:lock_sites(); expect(c:client():put("k", 1))
    for _, site in ipairs(c[1]:lock_sites()) do
      if site.name:find("^fdatasync@") then c[1]:hold_at(site.name, { hold = 200*ms }) end
    end
    local began = now(); expect(c:client():put("k", 2)); expect(now() - began >= 200*ms) end }' >delayed.lua
gives 0 'a thread is held for 200 ms at fdatasync@' replay delayed.lua --server redis --seed 1 -v
gives 0 'faults injected: [0-9]* lock_hold' fuzz --server redis --faults lock_hold --param recovery=none --seeds 1

download nats
gives 0 'nondeterminism: none' server nats
if grep -q '^nats 2\.9\.' out; then
    gives 1 'members disagree\|write lost' run scenarios/servers/nats/deposed-leader.lua --server nats --fail-fast --jobs 1
    ! grep -q 'members disagree' out || has '^  deposed-leader: '
else
    gives 0 '1 held' run scenarios/servers/nats/deposed-leader.lua --server nats --seeds 3 --jobs 1
fi

download dqlite
gives 0 '^ok *a survivor is forced' server dqlite
for name in dqlite nats; do
    test_case "$name is judged although it does not serve until the bootstrap is complete"
    gives 0 '4 held' run scenarios/servers/claims/bootstrap.lua --server $name --seeds 1
done
if grep -q '^12' /etc/debian_version; then
    for bug in repeated-write stale-read failed-append first-start no-configuration repeated-join \
        reply-without-leader interrupted-truncation freed-transfer mirrored-term closed-connection stale-addresses; do
        reproduces dqlite $bug
    done
fi

download ovsdb
gives 0 'nondeterminism: none' server ovsdb
if grep -q '^ovsdb 3\.1\.' out; then
    gives 1 'known bug silent-rejection' run scenarios/servers/ovsdb/silent-rejection.lua --server ovsdb --fail-fast --jobs 1
    has 'm4  *candidate in term'
    lacks '^cause: '
    for bug in compaction-while-joining failed-append ignored-snapshot unsynced-start; do
        gives 1 "known bug $bug" run "scenarios/servers/ovsdb/$bug.lua" --server ovsdb --fail-fast --jobs 1
    done

    test_case "a newcomer that has not caught up is no voter"
    gives 0 '1 held' run "$root/tests/servers/drivers/paused_newcomer.lua" --server ovsdb
    lacks 'unlearned'

    test_case "the fuzzer compacts, and the catalogue has what it finds"
    gives 0 '^faults injected: .* compact' fuzz --server ovsdb --known shipped --seeds 1 --param compactions=true -v
fi

download mariadb
reproduces mariadb read-before-sync

for name in dqlite mariadb nats; do
    echo "case: the catalogue of $name does not accept a stale disk"
    gives 1 '^new findings' run stale-disk.lua --server $name --known shipped
done

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    test_case "the slower servers"
    gives 0 'nondeterminism: none' server redis
    gives 1 'known bug undiscovered-replica' run scenarios/servers/redis/undiscovered-replica.lua --server redis --fail-fast
    for name in consul galera hashicorp postgres; do
        download $name
        gives 0 'nondeterminism: none' server $name
    done
    gives 0 '#697' list --bugs --server consul
    gives 0 '^A majority [a-z ]* .* [1-9] of [1-9]$' run scenarios/servers/claims --brief --server hashicorp --seeds 1 --json claims.json
    is "hashicorp's rebuilding of a cluster" held "$(claim_verdict claims.json majority.disaster)"
    is "hashicorp's claims with a result" 24 "$(awk '/^(A|The|Bootstrap:) .* [0-9]+ of [0-9]+$/ { sum += $NF } END { print sum }' out)"
    gives 0 '1 held' run "$root/tests/servers/server/drivers/interrupted_founder.lua" --server galera
    if grep -q '^12' /etc/debian_version; then
        reproduces galera tc-log-header
        reproduces mariadb skipped-sync
    fi
    # Debian 12 has no Valkey.
    if download valkey 2>/dev/null; then gives 0 'nondeterminism: none' server valkey; fi
    download zookeeper
    gives 0 '^ok *leases' server zookeeper
    set -- 0 '1 held'
    ! grep -q '^zookeeper 3\.8\.0' out || set -- 1 'known bug ZOOKEEPER-2332'
    gives "$@" run scenarios/servers/zookeeper/empty-log.lua --server zookeeper
    if [ "$1" = 1 ]; then
        reproduces zookeeper lost-epoch
        gives 1 'known bug interrupted-diff' run scenarios/servers/zookeeper/interrupted-diff.lua --server zookeeper --fail-fast
        gives 1 'known bug unsynced-leader' run scenarios/servers/zookeeper/unsynced-leader.lua --server zookeeper --fail-fast
    fi
    gives 0 '1 held' run scenarios/servers/zookeeper/lost-epoch.lua --server zookeeper --param ordered_names=true
    set -- run scenarios/servers/zookeeper/first-snapshot.lua
    gives 1 'exited unexpectedly' "$@" --server scenarios/servers/zookeeper/unsynced-driver.lua --fail-fast
    gives 0 '1 held' "$@" --server zookeeper --seeds 2
fi
finish
