#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# differential.sh PROGRAM: the model and real etcd reply alike to the same random operations.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

seeds=2
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=20
for seed in $(seq $seeds); do
    set -- 0 'reply.*watch20' replay "$here/differential.lua" --seed "$seed" -v \
        --param members=$((seed % 5 == 0 ? 3 : 1))
    gives "$@"
    sed -n 's/.* note .*reply//p' out >model
    has watch20 model
    on_etcd "$@"
    sed -n 's/.* note .*reply//p' out >real
    diff model real >out || fail "seed $seed: the model (<) and etcd (>) differ"
done
on_etcd 0 ' 1 held' run "$root/tests/core/regressions/scale.lua" --scenario 'one large value on thin links' --seeds 1
finish
