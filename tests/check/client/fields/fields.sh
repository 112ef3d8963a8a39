#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM BUILD/tests/damage_fields
# fields.sh PROGRAM DAMAGE_FIELDS: each damaged field of etcd's replies is detected, or the manual says what is unchecked.
set -eu
damage_fields=$2
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../../servers/server/common.sh"

test_case "the intact replies hold"
cp "$here/case.lua" "$root/scenarios/swarm/etcd/tour.lua" .
"$damage_fields" "$etcd" case.lua >damages.jsonl 2>out || abort "$(cat out)"

test_case "the manual's table is what the damages show"
python3 "$here/table.py" "$root/sim/check/client/README.md" damages.jsonl >out || fail "$(cat out)"
cat out
finish
