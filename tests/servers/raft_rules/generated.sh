#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# generated.sh PROGRAM: however a sound server spells Raft, the rules say nothing about it, and they name a planted mistake.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/common.sh"
cp "$here/generated.py" "$here/rivals.lua" .
echo 'return { start = "./generated.py {id} {count}", put = ":7000 PUT {key} {value}", get = ":7000 GET {key}" }' >driver.lua
declare_raft driver.lua

# The learner may decline a dialect, but not these: one with snapshots, and one whose rejections are a kind of their own.
for dialect in 20 46; do
    test_case "dialect $dialect: $(./generated.py 0 3 $dialect)"
    gives 0 '^  raft  *over ' run rivals.lua --server raft.lua --server-args $dialect
done
gives 1 '^cause: m., leader of term .*acknowledged the write' run rivals.lua --server raft.lua --server-args "46 early_reply"

test_case "a log that is too long in the first boot is not taken for another numbering"
gives 1 'which no message had brought it' run rivals.lua --server raft.lua --server-args "46 repeats_entry"
lacks '^cause: .*acknowledged entry'

first=$((${FAULTLINE_LAW_SEED:-1} % 1000000 * 1000))
count=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || count=100
for dialect in $(seq $first $((first + count - 1))); do
    test_case "dialect $dialect: $(./generated.py 0 3 "$dialect")"
    "$faultline" run rivals.lua --server driver.lua --server-args "$dialect" >out 2>&1 || true
    has '^  \(held\|violated\) '
    lacks 'broke a rule\|^cause: \|^also broken'
done
finish
