#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# restore_by_hand.sh PROGRAM: a restore with etcd's own tool begins a new history, and nothing else does.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
set -- run "$here/restore_by_hand.lua" --seeds 1 --jobs 1 --program sh --program mv --program cp

test_case "a restored cluster holds"
on_etcd 0 '2 scenarios: 2 held' "$@" --filter holds
has 'restored by hand, which began a new history'

test_case "a loss beside a restore is found"
on_etcd 1 '3 scenarios: 0 held' "$@" --filter violated -v
is "lost writes" 2 "$(grep -c '^durability: acknowledged write lost' out)"
has '^bootstrap: split brain'
finish
