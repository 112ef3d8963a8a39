#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: the etcd fuzzer's sequences hold on etcd, reach their states, and fail on an etcd that is set up to
# break them. FAULTLINE_DEEP=1 runs all of them.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# sequence STATUS PATTERN NAMES ARGUMENT…
sequence() {
    want=$1 text=$2 names=$3
    shift 3
    for default in members=3 features=none compaction_batch=0; do
        case "$*" in *"--param ${default%=*}="*) ;; *) set -- "$@" --param $default ;; esac
    done
    on_etcd "$want" "$text" fuzz "${fuzzer:-$root/scenarios/swarm/servers.lua}" --seeds 1 --jobs 1 --faults none -v \
        --param duration=0 --param workloads= --param pre_vote=true --param snapshot_entries=5 \
        --param socket_buffer=1048576 --param sync_time=0.003 --param "sequence=$names" "$@"
}

test_case 'sequences reach their states'
sequence 0 '1 run: a restarted voter was asked again' invalid_requests,second_vote,lagging_leader
has '1 run: invalid reads, writes and compactions were refused'
has '1 run: clients used leases while the leader applied late'

test_case 'follow-up requests and a reused address, with lasting holds'
sequence 0 '1 run: a member with an old view reached' follow_ups,reused_address --param lasting_holds=true --known shipped
has "1 run: a reply's lease or revision went to another member"

test_case 'a learner does not keep the store full'
sequence 0 '1 held' full_store --param features=quota --param members=2 --param learners=1

test_case 'a wait for service accepts a space alarm only if the fuzzer has set a quota'
cp -RL "$root/scenarios/swarm" copy
cat >copy/alarm.lua <<'LUA'
local faults = require "faults"
scenario "alarm" { seeds = 1, cluster = { members = 1, quota = 64*KiB }, run = function(c)
  c:await_healthy()
  local client = c:client()
  while client:put("large", ("x"):rep(16*KiB)) do sleep(100*ms) end
  local cluster = { election = 1*s, quota = param("has_quota", true) and 64*KiB or nil }
  faults.begin(c, { cluster = cluster, answers = { within = 3*s } }):await_answer(client)
end }
LUA
on_etcd 0 '1 held' run copy/alarm.lua
on_etcd 1 'did not become true' run copy/alarm.lua --param has_quota=false

# This copy overlooks the user's flags, which therefore act like regressions.
cp -RL "$root/scenarios/swarm" blind
sed -i 's/^function api.has_flag(c, flag)$/& do return false end/' blind/etcd/api.lua
test_case 'a changed default is no finding'
sequence 0 '1 held' invalid_requests --param members=1 --server-args=--max-txn-ops=256
fuzzer=blind/servers.lua
test_case 'a limit that is not enforced'
sequence 1 'etcd refuses too many operations' invalid_requests --param members=1 --server-args=--max-txn-ops=256
test_case 'a limit that is too strict'
sequence 1 'etcd accepts the most operations' invalid_requests --param members=1 --server-args=--max-txn-ops=127
test_case 'an unsafe removal'
sequence 1 'etcd refuses a removal that breaks the quorum' none --param path=restart_from_log --server-args=--strict-reconfig-check=false
fuzzer=

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    sed -n 's/^all\.\([a-z_]*\) = {$/\1/p' "$root"/scenarios/swarm/etcd/sequences/*.lua \
        "$root/scenarios/swarm/programs/sequences.lua" >names
    sed -n 's/^\(  \|all\.\)\([a-z_]*\) = sequence(.*/\2/p' "$root"/scenarios/swarm/etcd/*/aliases.lua >>names
    while read -r name; do
        test_case "$name"
        batch=
        case $name in
        overlapping_maintenance) feature=corruption_checks batch=compaction_batch=2 ;;
        retention) feature=short_log ;;
        over_quota | full_store) feature=quota ;;
        automatic_compaction) feature=auto_compaction ;;
        *) feature=auth ;;
        esac
        if [ $feature = short_log ] && "$etcd" --version | grep -q 'Version: 3\.4\.'; then
            echo "skipped: the sequence $name needs etcd 3.5.14"
            continue
        fi
        sequence 0 ' 0 did not' "$name" --known shipped --param features=$feature ${batch:+--param "$batch"}
    done <names
fi
finish
