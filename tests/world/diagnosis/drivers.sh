#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# drivers.sh PROGRAM COMPILER: diagnoses on a driver's server, which shows less than etcd does.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
CC=$2 sh "$root/tests/flaws/leases/prepare.sh"

# write_case BODY
write_case() { printf 'scenario "x" { seeds = 1, run = function(c) c:await_healthy()\n%s end }\n' "$1" >case.lua; }

test_case "a lost quorum"
write_case 'local cli = c:client { endpoints = c[1], timeout = 2*s }
  c[2]:crash()
  c[3]:pause()
  expect(cli:put("k", "v"))'
gives 1 '1 of 3 voters is available to it, and 2 are needed$' run case.lua --server driver.lua
has 'm2 crashed at line 3$'
has 'm3 was paused at line 4$'
lacks 'knows no leader'

test_case "a key that vanishes with its former lease, whichever checker notices"
write_case 'local cli = c:client()
  expect(cli:put("k", "1", { lease = cli:grant(3*s) }))
  expect(cli:put("k", "2"))
  sleep(8*s)'
gives 1 '^lease: key deleted after it left its lease' run case.lua --server driver.lua --server-args=--stays-attached
has '"k" once had lease 1, and vanished when that ended'
gives 1 '^durability: acknowledged write lost' run case.lua --server driver.lua --server-args=--stays-attached --checks=-lease
has '"k" once had lease 1, and vanished when that ended'

test_case "a lease that a deposed leader has renewed"
gives 1 'm2 still acted at .* as the leader, although m3 led$' run plain.lua --scenario cut-off --server driver.lua \
    --server-args=--deposed-renews
has 'm2 was cut off at line'
finish
