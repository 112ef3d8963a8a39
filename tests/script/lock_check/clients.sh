#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# clients.sh PROGRAM: each flaw of service.py fails its row on etcd, and the sound program holds there.
set -eu
# shellcheck source=tests/script/lock_check/service.sh
. "$(dirname "$0")/service.sh"
small='cluster = { members = 1 }, outage = 12'

serves 1 'no recovery' watch forgetful 'the program is cut off' "$small"
serves 1 'no recovery' watch resuming 'the store restarts' "$small"
serves 0 held watch trusting 'the store restarts' "$small" # Our own cut must not drop a crashed store's reset.
serves 1 'no recovery' watch gapped 'the program starts first' "$small"
has 'a change while the reply to request 1 of its start was late'
serves 0 held watch sound 'the program starts first' "$small"
serves 1 'no recovery' watch regapped 'the program is cut off' "$small"
has 'a change while the reply to request 1 of its reconnection was late'
serves 0 held watch sound 'the program is cut off' "$small"
serves 1 'no recovery' register deaf 'the program is cut off' "$small"
serves 0 ' [6-9]\.[0-9] s  *0 s  *0  *\(9[0-9]\|100\) %  held' register sound 'the program is cut off' "$small"
serves 1 'no recovery' work hasty "the store's bootstrap fails" "$small"
serves 1 'no recovery' work timid 'the store restarts' 'cluster = { members = 1 }, outage = 30'
has 'accepted connections, but did not answer'
serves 1 'no recovery' work brittle 'the store restarts' 'cluster = { members = 1 }, outage = 30'
has 'accepted connections, and then reset them'
serves 1 'no failover' lock first 'the store loses a follower' "'2'"
serves 1 'no failover' work first 'the store is partitioned'

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    serves 0 held lock sound 'the store loses'
    serves 1 'no failover' register first 'the store loses'
    serves 1 'no failover' watch patient 'the store loses'
    serves 1 'no recovery' work weary 'the store restarts' "$small"
    serves 1 'no recovery' work hasty 'the program starts first' "$small"
    serves 1 'no recovery' watch reading 'the program is cut off' "$small"
    has 'after the next change'
    serves 3 'not judged' register eternal 'the program is cut off' "$small"
    has 'the key outlived the program'

    within=100 # The check must wait for the key of a killed program to expire.
    serves 1 'no recovery' register deaf 'the program is cut off' "'90', cluster = { members = 1 }"
    has 'outage = 18[0-9] s'
    within=20
    for role in register watch work; do
        serves 0 held $role sound the
    done
    within=60
    serves 0 held watch changes the
fi
finish
