#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# timeouts.sh PROGRAM: a user's timeouts follow etcd's rule, on the core and on etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

describe() { printf 'return {\ncluster = { %s } }\n' "$1" >d.lua; }
# with_timeout SECONDS [OPTIONS]: a scenario that expects this election timeout.
with_timeout() { write_case "c:await_healthy() expect(E == $1)" "${2:-}"; }
# on_both STATUS PATTERN ARGUMENT…
on_both() {
    gives "$@"
    on_etcd "$@"
}
parameter='election = param("election", 1*s)'

test_case "the election timeout is rounded down to whole heartbeats"
describe 'heartbeat = 200*ms, election = 2500*ms'
with_timeout 2.4
on_both 0 '1 held' run case.lua --cluster d.lua
gives 0 '1 held' run --cluster d.lua --seeds 1 --jobs 1 --filter 'leader loses'
printf 'heartbeat-interval: 200\nelection-timeout: 2500\n' >etcd.yml
on_both 0 '1 held' run case.lua --server-config etcd.yml
with_timeout 0.7 "$parameter"
on_both 0 '1 held' run case.lua --param election=750ms

test_case "the limits are five heartbeats and 50 s"
describe 'election = 500*ms'
with_timeout 0.5
gives 0 '1 held' run case.lua --cluster d.lua
describe 'election = 499*ms'
on_both 2 'd.lua:2: .*etcd would refuse to start: .* 499 ms with a heartbeat of 100 ms' run case.lua --cluster d.lua
describe 'election = 50*s'
with_timeout 50
gives 0 '1 held' run case.lua --cluster d.lua
describe 'election = 50.05*s'
on_both 2 'etcd would refuse to start' run case.lua --cluster d.lua

test_case "they apply to each member, and to etcd's file"
describe 'member = { [2] = { election = 200*ms } }'
gives 2 'etcd would refuse to start' run --cluster d.lua
echo 'election-timeout: 300' >etcd.yml
gives 2 'server-config: etcd would refuse to start' run case.lua --server-config etcd.yml

test_case "a parameter replaces the description's value"
describe 'election = 200*ms'
with_timeout 2 "$parameter"
gives 0 '1 held' run case.lua --cluster d.lua --param election=2s
describe ''
gives 2 'param: etcd would refuse to start' run --cluster d.lua --param election=200ms

test_case "a scenario may study any timeouts"
with_timeout 0.2 "$parameter"
gives 0 'warning.*etcd would refuse to start' run case.lua --param election=200ms
with_timeout 0.2 'election = 200*ms'
gives 0 '1 held' run case.lua --cluster d.lua
with_timeout 0.7 'election = 750*ms'
gives 2 'whole ticks' run case.lua
finish
