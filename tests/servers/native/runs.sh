#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# runs.sh PROGRAM: faults take effect on real processes, and results say that they are native.
set -eu
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"
skip_unless_allowed

test_case 'faults'
on_native_etcd 0 '3 held' run faults.lua --jobs 3
has 'a native power loss keeps unsynced data'
has '^native runs: '

test_case 'all reports show the same run'
on_native_etcd 1 'of native time' run cases.lua --scenario fails --db native.db --html native.html --json native.json
has 'mark[0-9a-f]\{8\}' native.html
is 'the number of runs' 1 "$(cat out native.html native.json | grep -o 'mark[0-9a-f]\{16\}' | sort -u | wc -l)"
gives 1 '' report native.db -o stored.html
has 'etcd [0-9.]* (native)' stored.html
lacks 'simulated time' stored.html

test_case 'native and simulated results stay apart'
on_etcd 0 '1 held' run cases.lua --scenario holds --db simulated.db
gives 2 'never merge' merge native.db simulated.db -o merged.db
gives 2 'never merge' merge simulated.db native.db -o merged.db
gives 2 'found simulated runs, expected native' report native.db --against simulated.db
on_etcd 2 'found native runs, expected simulated' run cases.lua --scenario holds --against native.db
on_native_etcd 2 'native' run cases.lua --scenario holds --db simulated.db --resume

test_case 'any scenario can be shown side by side'
on_etcd 0 '1 held' run compared.lua --db first.db
on_native_etcd 0 '1 held' run compared.lua --db second.db
gives 0 '^| median is.*native *| 0 *| 1 *|$' report first.db second.db -o both.html
has '^| verdict *| held *| held *|$'
has '&lt;b&gt;' both.html
lacks 'a <b> in' both.html
finish
