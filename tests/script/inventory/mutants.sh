#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test names (slow, unsanitized): PROGRAM CC names
# test write (slow, unsanitized): PROGRAM CC write
# test start (slow, unsanitized): PROGRAM CC start
# test lease (slow, unsanitized): PROGRAM CC lease
# test hole (unsanitized): PROGRAM CC hole
# test vote (unsanitized): PROGRAM CC vote
# mutants.sh PROGRAM COMPILER names|write|start|lease|hole|vote: ten default seeds find a mutant that needs one entry of the inventory.
# first_seeds.sh has the same campaigns on the sound servers.
set -eu
# shellcheck source=tests/script/inventory/common.sh
. "$(dirname "$0")/common.sh"

# finds SEED PATTERN
finds() { gives 1 "$2" fuzz --server driver.lua --seed "$1" --filter 'with a driver' --fail-fast --jobs 1; }

case $3 in
names)
    test_case "a loss that only POSIX allows is a warning, whose line replays it"
    build membership log.c 's/ && fsync(folder) == 0//'
    gives 0 '^warning: .* as POSIX allows' fuzz --server driver.lua --seeds 4 --filter 'snapshots of' --jobs 1
    replay=$(grep -A 1 'as POSIX allows' out | tail -n 1)
    command_gives 1 '^\(history\|durability\): ' sh -c "$replay"

    test_case "it is a violation for a user who asks for strict names"
    gives 1 '^\(history\|durability\): ' fuzz --server driver.lua --seed 2 --filter 'snapshots of' --fail-fast \
        --param strict_names=true
    ;;
write)
    test_case "the result of a write is not checked"
    build leases raft.c 's/check_disk(write(log_fd/(void)(write(log_fd/'
    finds 6 '^\(history\|durability\|lease\|assertion\): '

    test_case "after a failed write, a server may exit whatever it prints"
    build leases raft.c 's/perror("disk error")/puts("giving up")/'
    vary ''
    fails='local m = c:followers()[1]; m:disk { error = { KIND = 1 } }; c:client():put("k", "v"); sleep(E)'
    plays 0 'a write to its disk failed' "$(echo "$fails" | sed s/KIND/write/); m:disk { error = { write = 0 } }"

    test_case "but not after a failed sync, and not with a bad access"
    plays 1 'exited unexpectedly' "$(echo "$fails" | sed s/KIND/sync/)"
    build leases raft.c 's/check_disk(write(log_fd\([^;]*\));/if (!(write(log_fd\1)) *(volatile int *)0 = 0;/'
    plays 1 'exited unexpectedly: signal 11' "$(echo "$fails" | sed s/KIND/write/)"
    ;;
start)
    test_case "a start does not sync what it has read"
    build leases raft.c '/ftruncate(log_fd/{n;d}'
    finds 6 '^\(history\|durability\|lease\): '
    ;;
lease)
    test_case "a put is accepted with a lease that has ended"
    build membership store.c 's/lease != 0 && !find_lease(lease)/false/'
    finds 4 '^lease: '
    ;;
hole)
    test_case "a start does not compare the checksums of its records"
    build leases raft.c 's/ && record.checksum == checksum_of(&record)//'
    finds 2 '^\(history\|durability\|lease\|assertion\): '

    test_case "the tear loses one sector, and keeps the file's size"
    build leases
    vary ''
    plays 0 '1 held' 'local m, cli = c:followers()[1], c:client { endpoints = c:leader() }
        m:crash()
        for i = 1, 8 do expect(cli:put("k" .. i, ("x"):rep(64))) end
        local whole = c:leader():read_file("/data/log"):match(("x"):rep(64) .. ".*")
        m:restart()
        sleep(E / 10)
        local synced_bytes = m.disk_used
        at("before:sync", { member = m, nth = 1 }, function() m:power_off { tear = "sector" } end)
        eventually(function() return not m.alive end)
        local torn = m:read_file("/data/log"):sub(-#whole)
        expect(m.disk_used > synced_bytes + 1*KiB and torn ~= whole)
        expect(torn:find(("\0"):rep(512), 1, true) and not torn:find(("\0"):rep(700), 1, true))'
    ;;
vote)
    test_case "a start forgets the vote, and no turn comes before the repeated elections"
    sh "$root/tests/flaws/raft/prepare.sh"
    set -- fuzz --server driver.lua --fail-fast --jobs 1 --param turns=true --param rounds=0
    gives 1 '^cause: ' "$@" --seed 1 --server-args vote_not_saved
    gives 0 '1 held' "$@" --seeds 6
    ;;
esac
finish
