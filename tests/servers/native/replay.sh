#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# replay.sh PROGRAM: replay --native counts the runs with the simulated failure, and report compares both kinds.
set -eu
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"
skip_unless_allowed

test_case 'a confirmed failure, whose files show one run'
on_native_etcd 1 '^confirmed: the same failure in [1-5] of 5 native runs' replay cases.lua --scenario fails --seed 1 -v \
    --html run.html --export run.svg
is 'the number of runs' 1 "$(cat out run.html | grep -o 'mark[0-9a-f]\{16\}' | sort -u | wc -l)"
has 'native time' run.svg

test_case 'no native failure'
on_native_etcd 0 '^not confirmed: the same failure in 0 of 5' replay cases.lua --scenario 'fails only in the simulation' --seed 1

test_case 'another failure confirms nothing'
on_native_etcd 3 '^native .*violated: .*the run is simulated' replay cases.lua --scenario 'fails differently' --seed 1
has '^not confirmed: the same failure in 0 of 5'

test_case 'a failure that needs the simulation'
on_native_etcd 3 '^not confirmed: the scenario does not apply' replay cases.lua --scenario 'fails after a clock jump' --seed 1

test_case 'the values of a snapshot stay hidden in a recording'
on_etcd 0 held replay "$root/tests/world/data/save.lua" --seed 1 --disks disks
cp "$(find disks -name snapshot.db)" .
on_native_etcd 1 'get "key1" .*<private>' run private.lua --html private.html
lacks SECRET
lacks SECRET private.html

test_case 'a measured failure side by side'
set -- run "$root/scenarios/servers/claims/modes.lua" --filter 'a follower crashes' --seeds 1 --known shipped
on_etcd 0 '' "$@" --db simulated.db
on_native_etcd 0 '' "$@" --db native.db
gives 0 'etcd [0-9.]* .*etcd [0-9.]* (native)' report simulated.db native.db
has '^| median recovery.*time *| [0-9.]* m\?s *| [0-9.]* m\?s *|$'
finish
